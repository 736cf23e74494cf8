// Package proc supervises child processes. It starts each in a new process group, pauses,
// resumes and kills that group, keeps its output, and reports how it ended.
//
// The system's own reports prove each pause and kill. No child, descendant or temporary
// directory outlives this program, even after SIGKILL; see [Reaper].
package proc

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
)

// Dead is the state of a process that has ended.
const Dead = "dead"

// Options say how a child is started.
type Options struct {
	Piped       bool    // connect In and Out; otherwise stdout goes to Log too, and stdin is empty
	SharesGroup bool    // stay in this program's process group; required without [HasGroups]
	Log         *Log    // receives stderr; default: a zero Log
	Reaper      *Reaper // kills the group if this program is killed; may be nil
	Memory      int64   // resident bytes above which the child is killed, on Linux; 0: no limit
	Pinged      bool    // give it the socket for [AnswerPings]; requires [HasGroups]
}

// Child is a process that this program has started. It is safe for concurrent use.
type Child struct {
	In  io.WriteCloser // its standard input, if piped
	Out *Output        // its standard output, if piped

	cmd  *exec.Cmd
	mark string // the environment entry that identifies its descendants; see marked
	o    Options
	done chan struct{} // closed once the process has been waited for

	pings   *pingSocket // nil unless Options.Pinged
	paused  pauseClock
	threads threadWatch

	signals sync.Mutex   // serializes signals
	pauses  atomic.Int32 // not resumed yet, or about to begin
	killed  atomic.Bool
	grown   atomic.Bool // beyond Options.Memory
	strays  []int       // set before done is closed
}

// linger is how long a dead child's output is still read if a descendant holds the pipe open.
const linger = 500 * time.Millisecond

// Start starts cmd, whose standard streams and attributes must be unset. The end of ctx kills it.
func Start(ctx context.Context, cmd *exec.Cmd, o Options) (_ *Child, err error) {
	o.Log = cmp.Or(o.Log, &Log{})
	c := &Child{cmd: cmd, mark: "SIMRUN_FAMILY=" + rand.Text(), o: o, done: make(chan struct{})}
	cmd.Env = append(cmd.Environ(), c.mark)
	if cmd.SysProcAttr, err = attributes(o.SharesGroup); err != nil {
		return nil, err
	}
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = o.Log, o.Log, linger
	if o.Pinged {
		ours, theirs, err := socketPair()
		if err != nil {
			return nil, err
		}
		defer theirs.Close()
		cmd.Env, cmd.ExtraFiles = append(cmd.Env, pingsEnv+"=1"), []*os.File{theirs}
		c.pings = &pingSocket{file: ours}
		go c.pings.awaitFirstAnswer()
	}
	if o.Piped {
		if c.In, err = cmd.StdinPipe(); err != nil {
			return nil, err
		}
		ours, theirs, err := os.Pipe()
		if err != nil {
			return nil, err
		}
		defer theirs.Close()
		c.Out, cmd.Stdout = &Output{file: ours}, theirs
	}
	started := make(chan error)
	go c.run(ctx, started)
	if err := <-started; err != nil {
		if o.Piped {
			_ = c.Out.Close()
		}
		return nil, err
	}
	return c, nil
}

// run starts the process and waits for it, on one thread: Linux kills the
// process when the thread that started it ends, so that thread must stay.
func (c *Child) run(ctx context.Context, started chan<- error) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if c.pings != nil {
		defer c.pings.file.Close()
	}
	if err := c.cmd.Start(); err != nil {
		started <- err
		return
	}
	forget := c.o.Reaper.Process(c.Pid(), c.mark)
	defer context.AfterFunc(ctx, c.End)()
	started <- nil
	if c.o.Memory > 0 {
		go c.limitMemory()
	}
	_ = c.cmd.Wait() // its result is in cmd.ProcessState
	c.threads.close()
	c.sweep()
	forget()
	if c.Out != nil {
		_ = c.Out.file.SetReadDeadline(time.Now()) // see Output
	}
	close(c.done)
}

// limitMemory kills the process once it has grown too large.
func (c *Child) limitMemory() {
	for ; c.Ended() == nil; time.Sleep(limits.MemoryPoll) {
		if memoryOf(c.Pid()) > c.o.Memory {
			c.grown.Store(true)
			c.End()
		}
	}
}

// sweep kills the descendants that the process left behind.
func (c *Child) sweep() {
	group := c.Pid()
	if c.o.SharesGroup {
		group = 0
	}
	strays, left := killAll(group, c.mark)
	c.strays = strays
	for nap := time.Millisecond; left && nap < linger; nap *= 2 {
		time.Sleep(nap) // only direct children can be waited for
		_, left = killAll(group, c.mark)
	}
	// A killed process loses its environment, and so its mark, before it has ended.
	const patience = 5 * time.Second
	for nap := time.Millisecond; slices.ContainsFunc(strays, alive) && nap < patience; nap *= 2 {
		time.Sleep(nap)
	}
}

// Output reads a child's stdout until the pipe closes, but at most half a second longer than the
// child lives. It is not safe for concurrent use.
type Output struct {
	file  *os.File
	ended bool // the child has ended
}

func (o *Output) Read(b []byte) (int, error) {
	n, err := o.file.Read(b)
	if errors.Is(err, os.ErrDeadlineExceeded) && !o.ended {
		o.ended = true
		_ = o.file.SetReadDeadline(time.Now().Add(linger))
		n, err = o.file.Read(b)
	}
	return n, err
}

// Close closes this program's end.
func (o *Output) Close() error { return o.file.Close() }

// Pid is the identifier of the process, and of its group unless it shares one.
func (c *Child) Pid() int { return c.cmd.Process.Pid }

// Log returns the log of the child's output.
func (c *Child) Log() *Log { return c.o.Log }

// Done is closed once the process has ended and been waited for.
func (c *Child) Done() <-chan struct{} { return c.done }

// Strays waits for the process to end. It returns the descendants that had left the group and
// were then killed. It finds them only on Linux.
func (c *Child) Strays() []int {
	<-c.done
	return c.strays
}

// Ended returns the [ExitError] of a process that has ended, or nil.
func (c *Child) Ended() error {
	select {
	case <-c.done:
		return c.Exit()
	default:
		return nil
	}
}

// Exit waits for the process to end, and returns its status.
func (c *Child) Exit() *ExitError {
	<-c.done
	e := &ExitError{Pid: c.Pid(), Status: c.cmd.ProcessState.String(), Code: c.cmd.ProcessState.ExitCode(), Log: c.o.Log.String()}
	if w, ok := c.cmd.ProcessState.Sys().(syscall.WaitStatus); ok && w.Signaled() {
		e.Signal, e.Status = w.Signal(), fmt.Sprintf("killed by signal %d", int(w.Signal()))
	}
	// A process may have ended by itself just before it was to be killed.
	e.Killed = c.killed.Load() && e.Signal == syscall.SIGKILL
	if e.Killed && c.grown.Load() {
		e.Grown = c.o.Memory
		e.Status = fmt.Sprintf("killed as it used more than %d MiB of memory", c.o.Memory>>20)
	}
	return e
}

// State returns the system's letter for the state of the process, such as "S"
// (asleep), "R" (running), "T" (stopped) or "Z" (zombie); or [Dead].
func (c *Child) State() string {
	s, err := statOf(c.Pid())
	if err != nil || c.Ended() != nil {
		return Dead
	}
	return s.state
}
