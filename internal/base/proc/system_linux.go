package proc

import "syscall"

// dieWithParent makes the system kill the process when the thread that started it ends.
func dieWithParent(a *syscall.SysProcAttr) { a.Pdeathsig = syscall.SIGKILL }

func statOf(pid int) (stat, error) { return parseStat(readProc(pid, "stat")) }

// threadsOf lists the living threads of a group's processes.
func threadsOf(group int) (threads []stat, _ error) {
	for _, pid := range idsIn("/proc") {
		if s, err := statOf(pid); err == nil && s.group == group && !s.dead() {
			threads = append(threads, tasksOf(pid)...)
		}
	}
	return threads, nil
}
