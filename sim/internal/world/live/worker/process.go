// Package worker implements both sides of docs/worker-protocol.md. A [Process] is simrun's handle
// on a worker in any language, and [Main] is the worker for registered Go locks.
//
// simrun drives the sections and judges them. The worker owns the lock and simulates the work. A
// request returns an error if the worker dies, breaks the protocol or falls silent. A failure of the
// lock comes as an [Answer].
package worker

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/proc"
)

// Requests fail with these errors, [ErrProtocol] or [proc.ErrDied]. Only ErrRefused leaves the
// process usable.
var (
	ErrRefused = errors.New("worker refused to start")
	ErrSilent  = errors.New("worker did not answer")
	ErrStays   = errors.New("worker did not exit")
	ErrAbsent  = errors.New("each client is a process that must reach the same call of the test again")
)

// Options bound how long the harness waits.
type Options struct {
	// Bound is the time allowed for an answer, on top of the requested work or wait. Pauses do not
	// count. Default 30 s.
	Bound time.Duration
	// Grace is how long Close lets the process end by itself. Default 1 s.
	Grace time.Duration
	// Threads is how many requests the worker may have to do at once, one per thread. Default 1.
	Threads int
	// Reaper kills the process's group if this program is killed. It may be nil.
	Reaper *proc.Reaper
}

// Process is a worker process. It embeds its first thread. Close and the methods of Child may be
// called during a request.
type Process struct {
	*proc.Child
	*Thread
	// Declared is set once [Process.Start] has succeeded. It applies to any key.
	Declared *Declaration
	opts     Options

	threads   []*Thread
	greeted   chan struct{} // closed once the protocol has begun
	closing   chan struct{} // closed once nobody will receive lines
	reading   sync.WaitGroup
	closeOnce sync.Once

	mu    sync.Mutex
	id    int64             // of the last request
	asked map[int64]*Thread // by the id of a request that has no answer yet
}

// Thread is one thread of a worker. Its requests wait for each other.
type Thread struct {
	process *Process
	number  int             // from 0
	lines   chan outputLine // what the worker prints in answer; closed at its end
	turn    chan struct{}   // a semaphore: held by the request in flight
	err     error           // fails all later requests; guarded by turn
}

// Of returns a thread of the worker, from 0.
func (p *Process) Of(thread int) *Thread { return p.threads[thread] }

// outputLine is one line of a worker, or the beginning of one that is too long.
type outputLine struct {
	text []byte
	long bool
	more bool // the same read brought more than this line
}

// Start starts a worker in a new process group, and kills it when ctx ends. It fails with
// [ErrCommand] or [proc.ErrUnsupported].
func Start(ctx context.Context, c Command, o Options) (*Process, error) {
	o.Bound = cmp.Or(o.Bound, 30*time.Second)
	o.Grace = cmp.Or(o.Grace, time.Second)
	log := &proc.Log{Head: limits.Stack} // later chatter must not push the first traceback out
	child, err := c.launch(ctx, proc.Options{Piped: true, Reaper: o.Reaper, Log: log})
	if err != nil {
		return nil, err
	}
	p := &Process{Child: child, opts: o, greeted: make(chan struct{}), closing: make(chan struct{}), asked: map[int64]*Thread{}}
	for i := range max(o.Threads, 1) {
		p.threads = append(p.threads, &Thread{process: p, number: i, lines: make(chan outputLine), turn: make(chan struct{}, 1)})
	}
	p.Thread = p.threads[0]
	p.reading.Go(func() { p.read(c.Test) })
	return p, nil
}

// Ready waits until a test's worker has reached its call. It fails with [ErrAbsent].
func (p *Process) Ready() error {
	over, stop := p.timeout(p.opts.Bound)
	defer stop()
	select {
	case <-p.greeted:
		return nil
	case <-over:
	case <-p.Done():
	}
	p.Close()
	return fmt.Errorf("%w. One did not, and printed:\n%s", ErrAbsent, p.Log())
}

// awaitGreeting logs the lines before the greeting, and reports whether it came.
func (p *Process) awaitGreeting(lines *bufio.Reader) bool {
	for {
		text, err := lines.ReadSlice('\n')
		if string(text) == greeting {
			return true
		}
		_, _ = p.Log().Write(text)
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return false
		}
	}
}

// read passes lines on until the process closes its output.
func (p *Process) read(greets bool) {
	defer func() { _ = p.Out.Close() }()
	defer func() {
		for _, t := range p.threads {
			close(t.lines)
		}
	}()
	lines := bufio.NewReaderSize(p.Out, limits.Answer)
	if greets && !p.awaitGreeting(lines) {
		return
	}
	close(p.greeted)
	for {
		text, err := lines.ReadSlice('\n')
		long := errors.Is(err, bufio.ErrBufferFull)
		if err != nil && !long {
			return
		}
		more := len(p.threads) == 1 && lines.Buffered() > 0
		select {
		case p.addressee(text).lines <- outputLine{bytes.Clone(text), long, more}:
		case <-p.closing:
			return
		}
		if long {
			return
		}
	}
}

// addressee returns the thread that a line answers. A line that answers no request goes to any
// waiting thread, which then reports the broken protocol.
func (p *Process) addressee(line []byte) *Thread {
	var a struct{ ID int64 }
	_ = json.Unmarshal(line, &a) // the thread itself reads it strictly
	p.mu.Lock()
	defer p.mu.Unlock()
	if t, ok := p.asked[a.ID]; ok {
		delete(p.asked, a.ID)
		return t
	}
	for _, t := range p.asked {
		return t
	}
	return p.Thread
}

// timeout returns a channel that is closed once the process has had d to run. Pauses and the wait
// for a core do not count.
func (p *Process) timeout(d time.Duration) (over <-chan struct{}, stop func()) {
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		defer stop()
		period := max(d/20, time.Millisecond)
		ticks, watch := time.Tick(period), p.Stopwatch()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticks:
			}
			if !p.Paused() && watch.Tick(period) >= d {
				return
			}
		}
	}()
	return ctx.Done(), stop
}

// ends waits for the process to end by itself, for at most the grace.
func (p *Process) ends() bool {
	over, stop := p.timeout(p.opts.Grace)
	defer stop()
	select {
	case <-p.Done():
		return true
	case <-over:
		return false
	}
}

// died returns the error for a process that has closed its output.
func (p *Process) died() error {
	alive := !p.ends()
	p.End()
	e := p.Exit()
	if alive {
		e.Killed, e.Signal = false, 0 // it failed before it was killed
		e.Status = "closed its output and went on"
	}
	return fmt.Errorf("worker died: %w", e)
}

// Crashed returns the error of a process that has ended with a failure, or nil.
func (p *Process) Crashed() error {
	select {
	case <-p.Done():
		if p.Exit().Code != 0 {
			return p.died()
		}
	default:
	}
	return nil
}

// Close closes the process's input, and kills the process after the grace period. It waits for the
// process and for the reader of its output.
func (p *Process) Close() {
	p.closeOnce.Do(func() {
		_ = p.In.Close()
		if !p.Paused() {
			p.ends()
		}
		p.End()
		close(p.closing)
	})
	p.reading.Wait()
	<-p.Done()
}
