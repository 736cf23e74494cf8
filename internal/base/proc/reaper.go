package proc

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"
)

// ReaperVerb is the hidden argument that makes a binary a reaper.
const ReaperVerb = "__simrun-reaper"

// Reaper is a small process that outlives this program. It then kills the remaining children and
// removes the temporary directories. The methods of a nil *Reaper do nothing.
type Reaper struct {
	cmd *exec.Cmd

	mu     sync.Mutex
	pipe   io.WriteCloser
	err    error // the first failure
	closed bool
}

// duty is a line to the reaper. It names something to clean up or, with Done, to forget.
type duty struct {
	Process int    `json:"process,omitempty"`
	Born    string `json:"born,omitempty"` // see bornOf
	Mark    string `json:"mark,omitempty"` // see marked
	Dir     string `json:"dir,omitempty"`
	Done    bool   `json:"done,omitempty"`
}

// Any program that starts children can be their reaper, also a test whose main we do not write.
func init() {
	if slices.Equal(os.Args[min(1, len(os.Args)):], []string{ReaperVerb}) {
		runReaper()
	}
}

// StartReaper starts this program again, as a reaper.
func StartReaper() (*Reaper, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("start reaper: %w", err)
	}
	cmd := exec.Command(program, ReaperVerb)
	cmd.SysProcAttr = ownSession()
	pipe, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, fmt.Errorf("start reaper: %w", err)
	}
	return &Reaper{cmd: cmd, pipe: pipe}, nil
}

// Process registers the group that pid leads, and all processes with the mark in their
// environment. Call forget once the process has been waited for.
func (r *Reaper) Process(pid int, mark string) (forget func()) {
	return r.register(duty{Process: pid, Born: bornOf(pid), Mark: mark})
}

// Dir registers a directory by its absolute path. Call forget after removing it.
func (r *Reaper) Dir(path string) (forget func()) { return r.register(duty{Dir: path}) }

func (r *Reaper) register(d duty) (forget func()) {
	if r == nil {
		return func() {}
	}
	r.send(d)
	return sync.OnceFunc(func() {
		d.Done = true
		r.send(d)
	})
}

func (r *Reaper) send(d duty) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err := json.NewEncoder(r.pipe).Encode(d); err != nil && r.err == nil {
		r.err = fmt.Errorf("%w: %w", ErrReaper, err)
	}
}

// Close makes the reaper clean up now, and waits for it. It also reports an earlier failure.
func (r *Reaper) Close() error {
	if r == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return nil
	}
	r.closed = true
	if err := errors.Join(r.err, r.pipe.Close(), r.cmd.Wait()); err != nil {
		return fmt.Errorf("close reaper: %w", err)
	}
	return nil
}

// Hangup is SIGHUP, which package syscall does not define on every system.
const Hangup = syscall.Signal(1)

// runReaper reads duties until stdin closes, cleans up and exits.
func runReaper() {
	// These signals often go to all processes at once, and the reaper must end last.
	signal.Ignore(syscall.SIGINT, syscall.SIGTERM, Hangup)
	cleanUp(readDuties(os.Stdin))
	os.Exit(0)
}

// cleanUp ignores errors, because nobody is left to read them.
func cleanUp(duties []duty) {
	deadline := time.Now().Add(2 * time.Second)
	for left := true; left && time.Now().Before(deadline); time.Sleep(5 * time.Millisecond) {
		left = false
		for _, d := range duties {
			left = d.kill() || left
		}
	}
	for _, d := range duties {
		if removable(d.Dir) {
			_ = os.RemoveAll(d.Dir)
		}
	}
}

// readDuties returns the duties that were not forgotten, in order. The last line
// is incomplete if the owner was killed while it wrote it.
func readDuties(r io.Reader) []duty {
	var left []duty
	lines := json.NewDecoder(r)
	for {
		var d duty
		if lines.Decode(&d) != nil {
			return left
		}
		if !d.Done {
			left = append(left, d)
			continue
		}
		d.Done = false
		if i := slices.Index(left, d); i >= 0 {
			left = slices.Delete(left, i, i+1)
		}
	}
}

// kill kills the duty's processes, and reports whether it found any. It spares the group if
// another process has got the pid.
func (d duty) kill() bool {
	group := d.Process
	if now := bornOf(group); now != "" && now != d.Born {
		group = 0
	}
	_, left := killAll(group, d.Mark)
	return left
}

// removable allows only paths below the temporary directory, in case a duty is malformed.
func removable(dir string) bool {
	tmp, err := filepath.Abs(os.TempDir())
	if err != nil {
		return false
	}
	in, err := filepath.Rel(tmp, dir) // an error if dir is relative
	return err == nil && in != "." && filepath.IsLocal(in)
}

// bornOf returns the start time of a process, or "" if that is unknown.
func bornOf(pid int) string {
	s, _ := statOf(pid)
	return s.born
}
