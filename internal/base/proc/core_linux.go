package proc

import (
	"strconv"

	"golang.org/x/sys/unix"
)

// allowed has the cores that this process may use.
var allowed = func() (cores []int) {
	var set unix.CPUSet
	_ = unix.SchedGetaffinity(0, &set) // without cores, nothing is pinned
	for core := 0; len(cores) < set.Count(); core++ {
		if set.IsSet(core) {
			cores = append(cores, core)
		}
	}
	return cores
}()

// Pin keeps a process's threads on the nth core that this process could use at its start. It only
// saves time, so it ignores failures.
func Pin(pid, nth int) {
	if nth >= len(allowed) {
		return
	}
	var set unix.CPUSet
	set.Set(allowed[nth])
	confine(pid, set)
}

func confine(pid int, set unix.CPUSet) {
	var present unix.CPUSet
	if unix.SchedGetaffinity(pid, &present) == nil && present == set { // its other threads have inherited that
		return
	}
	for _, thread := range idsIn("/proc/" + strconv.Itoa(pid) + "/task") {
		_ = unix.SchedSetaffinity(thread, &set)
	}
}

// Accompany lets a process use the same cores as the caller.
func Accompany(pid int) {
	var set unix.CPUSet
	if unix.SchedGetaffinity(0, &set) == nil {
		confine(pid, set)
	}
}
