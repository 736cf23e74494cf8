package proc

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file reads the /proc file system of Linux. On other systems it finds nothing.

// stat is what the system reports about a process or a thread.
type stat struct {
	pid     int
	thread  int
	state   string // one letter; see [Child.State]
	group   int
	born    string // the start time, which tells apart processes with the same pid; may be empty
	cpu     time.Duration
	threads int // of its process
}

// dead reports whether a process is a zombie, or about to be one.
func (s stat) dead() bool { return s.state == "Z" || s.state == "X" }

// alive reports whether pid runs. A zombie does not.
func alive(pid int) bool {
	s, err := statOf(pid)
	return err == nil && !s.dead()
}

// parseStat parses /proc/<pid>/stat; see proc(5). It counts fields from the last
// parenthesis, since the name before it may contain spaces and parentheses:
// state, parent, group, and so on.
func parseStat(text string) (stat, error) {
	const utime, stime, threads, starttime = 11, 12, 17, 19
	const clockTick = 10 * time.Millisecond // their unit, USER_HZ
	fields := strings.Fields(text[strings.LastIndexByte(text, ')')+1:])
	if len(fields) < 3 || len(fields[0]) != 1 {
		return stat{}, fmt.Errorf("no state in %.80q", text)
	}
	group, err := strconv.Atoi(fields[2])
	if err != nil {
		return stat{}, fmt.Errorf("no group in %.80q", text)
	}
	s := stat{state: fields[0], group: group}
	if len(fields) > starttime {
		s.threads, _ = strconv.Atoi(fields[threads])
		s.born = fields[starttime]
		user, _ := strconv.Atoi(fields[utime])
		system, _ := strconv.Atoi(fields[stime])
		s.cpu = time.Duration(user+system) * clockTick
	}
	return s, nil
}

// readProc returns a file in the directory of a process. The result is empty if the process has
// ended or belongs to another user.
func readProc(pid int, name string) string {
	data, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, name))
	return string(data)
}

// idsIn lists the processes or threads in a directory.
func idsIn(dir string) (ids []int) {
	entries, _ := os.ReadDir(dir) // the process may have ended
	for _, e := range entries {
		if id, err := strconv.Atoi(e.Name()); err == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

// tasksOf lists the living threads of a process.
func tasksOf(pid int) (threads []stat) {
	for _, id := range idsIn(fmt.Sprintf("/proc/%d/task", pid)) {
		if s, err := parseStat(readProc(pid, fmt.Sprintf("task/%d/stat", id))); err == nil && !s.dead() {
			s.pid, s.thread = pid, id
			threads = append(threads, s)
		}
	}
	return threads
}

// marked lists the processes that started with an entry NAME=value in their environment. All
// descendants of a process inherit the entry, even if they leave its group.
func marked(entry string) []int {
	return slices.DeleteFunc(idsIn("/proc"), func(pid int) bool {
		return entry == "" || !slices.Contains(strings.Split(readProc(pid, "environ"), "\x00"), entry)
	})
}

// memoryOf returns the resident size of a process in bytes, or 0 if that is unknown.
func memoryOf(pid int) int64 {
	var size, resident int64
	_, _ = fmt.Sscan(readProc(pid, "statm"), &size, &resident)
	return resident * int64(os.Getpagesize())
}

// cpuOf returns the CPU time of a process, or 0 if that is unknown.
func cpuOf(pid int) time.Duration {
	whole, _ := parseStat(readProc(pid, "stat"))
	return whole.cpu
}

// usageOf returns the CPU time of a process, and whether any thread runs or waits for a core.
func usageOf(pid int) (cpu time.Duration, runnable bool) {
	return cpuOf(pid), slices.ContainsFunc(tasksOf(pid), func(s stat) bool { return s.state == "R" })
}

// Parent returns the command line and the folder of this process's parent.
func Parent() (args []string, dir string) {
	dir, _ = os.Readlink(fmt.Sprintf("/proc/%d/cwd", os.Getppid())) // empty if it is another user's
	return strings.Split(readProc(os.Getppid(), "cmdline"), "\x00"), dir
}
