//go:build unix && !linux

package proc

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"syscall"
)

// dieWithParent does nothing here: the end of its input ends a child, and the
// system wakes a stopped group whose parent has ended.
func dieWithParent(*syscall.SysProcAttr) {}

// processes asks ps for the living processes. It lists no threads.
func processes() ([]stat, error) {
	out, err := exec.Command("ps", "-A", "-o", "pid=", "-o", "pgid=", "-o", "state=").Output()
	if err != nil {
		return nil, fmt.Errorf("asking ps for the processes: %w", err)
	}
	var all []stat
	for line := range strings.Lines(string(out)) {
		var t stat
		if n, _ := fmt.Sscanf(line, "%d %d %1s", &t.pid, &t.group, &t.state); n == 3 && !t.dead() {
			t.thread = t.pid
			all = append(all, t)
		}
	}
	return all, nil
}

func statOf(pid int) (stat, error) {
	all, err := processes()
	for _, t := range all {
		if t.pid == pid {
			return t, nil
		}
	}
	return stat{}, fmt.Errorf("no process %d: %w", pid, err)
}

func threadsOf(group int) ([]stat, error) {
	all, err := processes()
	return slices.DeleteFunc(all, func(s stat) bool { return s.group != group }), err
}
