package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

// client is one worker process.
type client struct {
	*engine.Life
	place int // among the clients
	proc  *worker.Process
	plain bool // the worker speaks only version 1 of the protocol
	isGo  bool // the worker is this program, so its exit status distinguishes an exit from a panic
}

// failed records that the worker died, broke the protocol or did not answer.
func (c *client) failed(thread int, what string, err error) {
	if !c.Alive() || errors.Is(err, context.Canceled) {
		return
	}
	a, class, code := c.Actors[thread], classOf(err), check.FindingCode("")
	if exit, ok := errors.AsType[*proc.ExitError](err); ok && class == "died" && c.isGo && exit.IsGoExit() {
		code = check.Exit
	}
	a.Emit(history.Event{
		Kind: history.Finding, Detail: class, Code: string(code), Call: history.CallOf(what),
		Text: fmt.Sprintf("%s of client %s: %v\n\n%s", what, a.Name, err, c.proc.Log()),
	})
	c.Crash()
}

// classOf is the class of the finding for an error of a worker.
func classOf(err error) string {
	exit, _ := errors.AsType[*proc.ExitError](err)
	switch {
	case errors.Is(err, worker.ErrSilent):
		return "blocked"
	case exit != nil && exit.Grown > 0:
		return check.Memory
	case exit != nil && exit.Outside():
		return check.Killed
	case errors.Is(err, proc.ErrDied):
		return "died"
	case errors.Is(err, worker.ErrRefused):
		return "refused"
	default:
		return "rubbish"
	}
}

// driver is the [engine.Driver] of a thread whose lock runs in a worker process.
type driver struct {
	c      *client
	thread int
	clock  *engine.Clock
	ctx    context.Context
	over   <-chan struct{} // closed when the run ends
	cause  string          // why the lease is lost, once the worker has said so
	holds  bool            // the thread holds a lease
	silent bool            // that lease reveals a loss only through Held

	recorder *engine.Recorder
	granted  func() // runs after each Acquire that succeeds
	paced    bool   // the pause after a refusal is longer by extraPause
	refused  bool   // the thread has not paused since its last refusal
}

// extraPause keeps the waiters of many runs from overloading the machine.
const extraPause = 100 * time.Millisecond

// ask sends a request. If the worker fails, ask records a finding and kills the client.
func (d *driver) ask(r worker.Request) worker.Answer {
	a, err := d.c.proc.Of(d.thread).Ask(d.ctx, r)
	if err != nil {
		d.c.failed(d.thread, r.Do, err)
		return worker.Answer{Error: errclass.Other}
	}
	return a
}

// askExtended is ask for a request that version 1 of the protocol lacks.
func (d *driver) askExtended(r worker.Request) worker.Answer {
	if d.c.plain {
		return worker.Answer{Error: errclass.Unsupported}
	}
	return d.ask(r)
}

// millis converts a duration of the run to real milliseconds.
func (d *driver) millis(t time.Duration) int64 {
	return d.clock.Real(t).Round(time.Millisecond).Milliseconds()
}

func (d *driver) Acquire(t engine.Try) (fence int64, class string) {
	r := worker.Request{Do: worker.DoAcquire, WaitMS: d.millis(t.Wait), Once: t.Once}
	switch {
	case d.c.plain && d.holds:
		return 0, errclass.NotAcquired
	case d.c.plain && t.Once:
		return 0, errclass.Unsupported
	case !d.c.plain && t.Ends > 0:
		// The scale does not speed messages up, so a context that is meant to end while a
		// message is in flight must not be scaled down.
		ends := max(d.clock.Real(t.Ends), min(slower*t.Ends, roundTrip))
		r.EndsUS, r.Cancelled = max(1, ends.Microseconds()), t.Cancelled
	}
	d.cause = ""
	a := d.ask(r)
	d.refused = !a.OK && !d.holds
	if a.OK {
		d.holds, d.silent = true, a.Silent
		d.granted()
	}
	return a.Fence, a.Error
}

const (
	slower    = 5                     // a live message takes this many times as long as a virtual one
	roundTrip = 50 * time.Millisecond // more than a command and its reply take on a busy machine
)

func (d *driver) Occupy(t time.Duration) {
	d.askExtended(worker.Request{Do: worker.DoOccupy, MS: max(1, d.millis(t))})
}

func (d *driver) Release(cancelled bool, ends time.Duration) (class string) {
	r := worker.Request{Do: worker.DoRelease}
	if !d.c.plain {
		r.Cancelled, r.EndsUS = cancelled, (d.clock.Real(ends) + time.Microsecond - 1).Microseconds()
	}
	d.cause, d.holds = "", false
	a := d.ask(r)
	d.recorder.LocateRelease(d.c.Actors[d.thread].Name, stack.ParseSender(a.Stack))
	return a.Error
}

func (d *driver) ReleaseAgain() (class string) {
	return d.askExtended(worker.Request{Do: worker.DoRelease, Again: true}).Error
}

func (d *driver) Extend(t time.Duration) (class string) {
	return d.askExtended(worker.Request{Do: worker.DoExtend, MS: max(1, d.millis(t))}).Error
}

func (d *driver) Held() (held bool, class string) {
	a := d.askExtended(worker.Request{Do: worker.DoHeld})
	if a.Lost == errclass.NotHeld {
		return false, ""
	}
	return a.OK, cmp.Or(a.Lost, a.Error)
}

// Lost asks the worker, unless an earlier answer has reported the loss.
func (d *driver) Lost() (cause string, lost bool) {
	if d.cause == "" {
		d.cause = d.ask(worker.Request{Do: worker.DoCheck}).Lost
	}
	return d.cause, d.cause != ""
}

// Work repeats the part of the work that fell into a hang, because the worker does not know of the hang.
func (d *driver) Work(t time.Duration) {
	for rest := d.clock.Real(t); ; {
		hang, answered, left := d.c.Hang.Stopped(), make(chan struct{}), make(chan time.Duration, 1)
		go func() { left <- d.c.Spend(d.thread, rest, answered, d.over) }()
		a := d.ask(worker.Request{Do: worker.DoWork, MS: rest.Round(time.Millisecond).Milliseconds()})
		close(answered)
		rest, d.cause = <-left, cmp.Or(a.Lost, d.cause)
		d.c.Stop.Pass()
		d.c.Hang.Pass()
		hasEnded := d.cause != "" || a.Error != "" || !d.c.Alive() || engine.Closed(d.over)
		if hasEnded || !engine.Closed(hang) || rest < time.Millisecond {
			return
		}
	}
}

func (d *driver) Spend(t time.Duration) {
	t = d.clock.Real(t)
	if d.paced && d.refused {
		t += extraPause
	}
	d.refused = false
	d.c.Spend(d.thread, t, nil, d.over)
}

func (d *driver) Send()        { d.ask(worker.Request{Do: worker.DoSend}) }
func (d *driver) Close()       { d.askExtended(worker.Request{Do: worker.DoClose}) }
func (d *driver) Silent() bool { return d.silent }
