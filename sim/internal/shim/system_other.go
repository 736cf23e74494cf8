//go:build !linux

package shim

import (
	"os/exec"
	"syscall"
)

// startOffline starts a program. Only Linux can take its network away.
func startOffline(cmd *exec.Cmd) (offline bool, err error) { return false, cmd.Start() }

func readSoon(int, []byte) (int, error) { return 0, syscall.EINTR }

func writeSoon(int, []byte) (written int) { return 0 }
