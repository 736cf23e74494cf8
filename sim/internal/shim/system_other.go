//go:build !linux

package shim

import (
	"os/exec"
	"syscall"
)

// startConfined starts a program. Only Linux can take its network and its files away.
func startConfined(cmd *exec.Cmd, _ Files) (offline bool, err error) { return false, cmd.Start() }

func readSoon(int, []byte) (int, error) { return 0, syscall.EINTR }

func writeSoon(int, []byte) (written int) { return 0 }
