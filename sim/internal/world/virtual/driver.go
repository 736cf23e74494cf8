package virtual

import (
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// releaseTimeout bounds a Release. It must not end at the same instant as one of
// go-redis's tries, which take up to 5 s each: no seed decides which comes first.
const releaseTimeout = 10*time.Second + 7*time.Millisecond

// driver is the [engine.Driver] of a thread whose lock runs in the bubble.
type driver struct {
	engine.Holder
	clients lockers.Clients // Holder.Clients, with its type
	p       *process
	thread  int             // from 0
	stop    <-chan struct{} // closed when the run must end
	actor   *engine.Actor
	world   *world
	closed  chan struct{} // closed when Close has returned; nil unless the thread has called it

	goroutine atomic.Pointer[string] // its number in a dump
	returned  atomic.Bool            // an Acquire has returned
	bypassed  atomic.Bool            // a call has failed at the unreachable address
}

// beforeCall is the holder's Began hook.
func (d *driver) beforeCall(call string) (end func()) {
	if d.actor.IsNeighbour() {
		call = history.InNeighbour
	}
	return d.world.BeginCall(d.actor.Name, call)
}

// afterCall is the holder's Returned hook.
func (d *driver) afterCall(call string, err error) {
	inOrder.wait(context.Background(), lane{returns, d.p.Name}, func() rank { return rank{words: []string{d.actor.Name}} })
	if call == "Acquire" {
		d.returned.Store(true)
		if err == nil {
			d.world.noteGrant()
		} else if lockers.WrapsWork(d.Lock) && !d.actor.IsNeighbour() {
			d.world.Escaped(d.actor.Name, err, d.world.Traits)
		}
	}
	if call == "Release" && err != nil {
		d.locateReleaseError(err)
	}
	// An interpreter reaches the simulated Redis at that address, so its ordinary errors quote it.
	if err != nil && strings.Contains(err.Error(), unreachable) && !lockers.IsForeign(d.Lock) {
		d.bypassed.Store(true)
		d.world.End() // the rest of the run would show nothing
	}
}

// CloseClients is [engine.Holder.CloseClients], and tells the pools.
func (d *driver) CloseClients() {
	for _, l := range d.p.pools[:len(d.clients)] {
		l.closed.Store(true)
	}
	d.Holder.CloseClients()
}

// run plays the thread's sections. If the lock panics or ends the goroutine, run records a finding
// and crashes the client. A panic in simrun's code is not recovered, so the lock is not blamed for
// it.
func (d *driver) run() {
	d.goroutine.Store(new(stack.CurrentID()))
	returned := false
	defer func() {
		if returned || d.Calling() == "" || !d.NoLease && panickedInSimrun() {
			return
		}
		d.actor.Emit(history.Event{
			Kind: history.Finding, Detail: "panic", Call: history.CallOf(d.Calling()),
			Text: panicked(d.Calling(), "the client's goroutine", recover()),
		})
		d.p.crash()
	}()
	d.actor.Run()
	d.awaitClose()
	returned = true
}

// panicked describes why a call into the lock did not return. recovered is nil after
// runtime.Goexit. The message is cut to leave room for the stack.
func panicked(call, goroutine string, recovered any) string {
	what := "runtime.Goexit in " + call + " ended " + goroutine
	if recovered != nil {
		what = limits.Cut(fmt.Sprintf("panic in %s: %v", call, recovered), limits.Message)
	}
	return what + "\n\n" + string(debug.Stack())
}

// panickedInSimrun reports whether simrun's own code is panicking. Call it in a deferred function.
func panickedInSimrun() bool {
	g := stack.Goroutine{Frames: stack.Frames(string(debug.Stack()))}
	panics := slices.ContainsFunc(g.Frames, func(f stack.Frame) bool { return f.Func == "panic" })
	return panics && g.Culprit().Owner() == stack.Simrun
}

// alone stretches t so that it ends in a nanosecond without other events. No message uses its slots
// if there are at most 31 client-server pairs, or more than 64. Neighbouring clients use different
// rows, because the deadlines of afterContext take the next slot.
func (d *driver) alone(t time.Duration) time.Duration {
	row, place := rowOfSlots(d.p.scenario), int64(d.p.place)
	return memnet.Stretch(t, row-2-place%32+row*((2*int64(d.thread)+place%2)%(memnet.Slots/row)))
}

func (d *driver) Work(t time.Duration) {
	d.p.SpendAndPlan(d.thread, d.apart(t), d.Loss(), d.stop, d.world.Rests)
}

func (d *driver) Spend(t time.Duration) { d.p.Spend(d.thread, d.apart(t), nil, d.stop) }

// Send has nothing to wait for: the gate alone decides whether a simulated process runs.
func (d *driver) Send() {}

// apart is alone for scenarios with context timeouts. There each abandoned command costs a
// connection, and hundreds of connections use most of the slots.
func (d *driver) apart(t time.Duration) time.Duration {
	if !d.p.scenario.Client.ContextTimeouts {
		return t
	}
	return d.alone(t)
}
