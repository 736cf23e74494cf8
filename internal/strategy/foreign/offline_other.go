//go:build !linux

package foreign

import "os/exec"

// startOffline starts a program. Only Linux can take its network away.
func startOffline(cmd *exec.Cmd) (offline bool, err error) { return false, cmd.Start() }
