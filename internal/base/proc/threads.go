package proc

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"
)

// threadWatch reads the states of a process's threads many times a second. Opening their files costs more than
// reading them, so it keeps them open.
type threadWatch struct {
	mu     sync.Mutex
	files  []*os.File // the main thread's is the first
	closed bool
}

// isHeldUp reports whether a thread waits for a core or a disk, or is stopped. A running one counts too.
//
// A signal stops all threads, so the main one stands for the others unless the machine is short of cores or waits
// for a disk.
func (w *threadWatch) isHeldUp(pid int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return false
	}
	if len(w.files) == 0 {
		w.open(pid)
	}
	var buffer [1024]byte
	for i, isFresh := 0, false; i < len(w.files); i++ {
		line := reread(w.files[i], buffer[:])
		if state := bytes.LastIndexByte(line, ')') + 2; state < len(line) && bytes.ContainsAny(line[state:state+1], "RDT") {
			return true
		}
		if i == 0 && isMachineCalm() {
			break
		}
		if isStale := len(line) == 0 || i == 0 && threadsIn(line) != len(w.files); isStale && !isFresh {
			w.open(pid)
			i, isFresh = 0, true
		}
	}
	return false
}

func threadsIn(line []byte) int {
	s, _ := parseStat(string(line)) // 0 after an error
	return s.threads
}

func (w *threadWatch) open(pid int) {
	w.closeFiles()
	for _, id := range idsIn(fmt.Sprintf("/proc/%d/task", pid)) {
		f, err := os.Open(fmt.Sprintf("/proc/%d/task/%d/stat", pid, id))
		switch {
		case err != nil: // the thread has ended
		case id == pid:
			w.files = append([]*os.File{f}, w.files...)
		default:
			w.files = append(w.files, f)
		}
	}
}

func (w *threadWatch) closeFiles() {
	for _, f := range w.files {
		_ = f.Close()
	}
	w.files = nil
}

func (w *threadWatch) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.closeFiles()
	w.closed = true
}

// reread returns the present content of a file in /proc, or nothing after an error.
func reread(f *os.File, buffer []byte) []byte {
	n, _ := f.ReadAt(buffer, 0)
	return buffer[:n]
}

// machine caches the answer of [isMachineCalm], because all workers are looked at together.
var machine struct {
	sync.Mutex
	read   time.Time
	isCalm bool
}

// isMachineCalm reports whether each thread that can run has a core, and none waits for a disk.
func isMachineCalm() bool {
	machine.Lock()
	defer machine.Unlock()
	if time.Since(machine.read) > pollInterval {
		text, _ := os.ReadFile("/proc/stat") // without it, the machine counts as busy
		_, counts, _ := bytes.Cut(text, []byte("\nprocs_running "))
		var running, blocked int
		_, _ = fmt.Sscanf(string(counts), "%d\nprocs_blocked %d", &running, &blocked)
		machine.read, machine.isCalm = time.Now(), running > 0 && running <= runtime.NumCPU() && blocked == 0
	}
	return machine.isCalm
}
