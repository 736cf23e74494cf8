package engine

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// Driver connects an [Actor] to its lock. Durations are in the run's time. Each method waits while
// the process is stopped. A class is an [errclass.Reason], and is empty on success.
type Driver interface {
	// Acquire asks for the lock. A thread that holds the lock enters it once more.
	Acquire(Try) (fence int64, class string)
	// Extend extends the latest lease to d from now.
	Extend(d time.Duration) (class string)
	// Held asks the lock whether it still holds the latest lease.
	Held() (held bool, class string)
	// Release releases the latest lease. If cancelled, the lock gets a context that has ended.
	// Otherwise ends is the timeout, or 0 for the default.
	Release(cancelled bool, ends time.Duration) (class string)
	// ReleaseAgain repeats the last Release under a new context.
	ReleaseAgain() (class string)
	// Lost reports whether the lock has signalled the loss of the latest lease, and why.
	Lost() (cause string, lost bool)
	// Silent reports whether the latest lease reveals a loss only through Held.
	Silent() bool
	// Close closes the lock and the process's Redis clients.
	Close()
	// Occupy takes all pooled connections for d, as other requests would. It does not wait for d.
	Occupy(d time.Duration)
	// Work works for d, or until the lease is lost. Pauses do not count.
	Work(d time.Duration)
	// Spend is like Work, but ignores the lease.
	Spend(d time.Duration)
	// Send waits until the process responds, which shows that it can send its write.
	Send()
}

// shutter is a [Driver] that can play a shutdown.
type shutter interface {
	// ShutDown has another goroutine end the job's context and close the lock. It does not wait.
	ShutDown()
	// FollowsJob reports whether the lock and the work share the job's context.
	FollowsJob() bool
	// HasClose reports whether the lock has a Close.
	HasClose() bool
}

// inProcess is a [Driver] whose lock runs in virtual time. [Holder] documents its methods.
type inProcess interface {
	AskLost()
	FailWork(how string) (released history.Event)
	AbortWork() (fails bool)
	CancelsWork() bool
	SurvivesPanic() bool
	CalledAgain() (caller string, again bool)
	WorkCaller() *stack.Site
}

// Actor plays the critical sections of one thread.
type Actor struct {
	Name     string
	thread   int // in its process, from 0
	life     *Life
	driver   Driver
	scenario *scenarios.Scenario
	clock    *Clock
	resource *resource
	rests    *Rests          // may be nil
	over     <-chan struct{} // closed when the run must end
	rng      *rand.Rand      // draws the durations of the sections
	net      *rand.Rand      // draws the latencies to the store

	noteDeadline func(thread string, deadline time.Duration) // nil for a neighbour
	noteWork     func(length time.Duration)                  // nil for a neighbour

	firings           func() int    // counts the faults that have fired
	retryGrowth       float64       // see [Job.retryGrowth]
	freePoolAtAcquire bool          // see [Job]
	exit              func()        // ends the process
	untilExit         bool          // that takes the place of the release
	startDelay        time.Duration // before its first section
	reads             bool          // it takes the lock for reading, and writes nothing
	neighbourhood     string        // where it locks, if it is a neighbour

	part               part                     // zero unless the run has a cast
	isBlockedUntil     func(time.Duration) bool // see [Nemesis.blocks]; nil for a neighbour
	sleepThroughOutage func() (stop func())     // see [Stage.sleepThroughOutage]; nil for a neighbour
	wakesBy            atomic.Int64             // the deadline of its acquire
	leftAt             time.Duration            // when its latest work ended

	section  atomic.Int64
	begun    atomic.Int64    // the latest section that it began while alive
	last     int             // its last section
	failed   bool            // its work has failed
	failure  string          // how; see [history.WorkErrs]
	written  atomic.Int64    // the latest section whose write the store has accepted
	commit   func()          // the write that waits for the release, or nil
	deadline time.Duration   // when the current request times out
	refusal  string          // the class of a failed Extend in this section
	reported map[string]bool // the lock's shortcomings that are recorded already

	calling   atomic.Bool // it is in a section's acquire or release
	cancelled atomic.Bool // a fault has cancelled that call
}

// takeOver records a restart. The actor plays the dead actor's remaining sections, at least one.
func (a *Actor) takeOver(dead *Actor) {
	e := history.Event{Kind: history.Restarted}
	if a.life.Owner != a.life.Name {
		e.Detail = a.life.Owner
	}
	a.Emit(e)
	begun := dead.begun.Load()
	a.begun.Store(begun)
	a.section.Store(begun)
	a.last = max(dead.last, int(begun)+1)
}

// Section returns the current section, from 1. It is 0 before the first and after the last.
func (a *Actor) Section() int { return int(a.section.Load()) }

// Emit records an event of the thread's current section, unless the process is dead.
func (a *Actor) Emit(e history.Event) {
	e.Client, e.Section = a.Name, a.Section()
	if class, text := errclass.Split(e.Detail); class == errclass.Other {
		e.Detail, e.Text = class, text
	}
	kept := a.life.Alive()
	if kept && a.neighbourhood != "" {
		e, kept = a.asNeighbour(e)
	}
	if kept {
		a.life.record(e)
	}
}

// Run plays all sections.
func (a *Actor) Run() {
	if a.runSections(); a.untilExit {
		a.exit()
	}
}

func (a *Actor) runSections() {
	afterFaultsAtZero := staggerOf(len(a.scenario.Faults))
	a.driver.Spend(a.startDelay + max(time.Duration(a.rng.Int64N(int64(time.Millisecond))), afterFaultsAtZero))
	for more := true; more && a.Section() < a.last && a.running() && !a.life.Closed.Load(); {
		a.awaitTurn()
		a.driver.Spend(Draw(a.rng, a.scenario.Think))
		a.awaitTick()
		if a.life.Closed.Load() { // by another thread
			break
		}
		if n := a.section.Add(1); a.life.Alive() {
			a.begun.Store(n)
		}
		fence, held, gaveUp := a.acquire()
		if gaveUp {
			continue
		}
		if !held {
			return
		}
		if !Closed(a.over) { // otherwise the lock came too late to be used
			more = a.inside(fence)
			if !a.life.Alive() {
				return
			}
			a.Emit(history.Event{Kind: history.Left})
			a.leftAt = a.clock.Now()
		}
		if a.untilExit {
			return
		}
		a.beginCall()
		a.Emit(history.Event{Kind: history.Releasing})
		released := history.Event{Kind: history.Released}
		if a.failed {
			released = a.driver.(inProcess).FailWork(a.failure)
			a.failed = false
			a.awaitResume()
		} else {
			released.Detail = a.release()
		}
		if c := a.scenario.Client; a.endCall() || c.ReleaseCancelled || (c.RequestDeadline.Max > 0 && a.clock.Now() >= a.deadline) {
			released.Value = history.ContextEnded
		}
		a.Emit(released)
		a.reportRepeatedWork()
		a.commitLate()
	}
	a.section.Store(0)
	a.Emit(history.Event{Kind: history.Done})
	if !a.IsNeighbour() { // its Redis client goes on dialling
		a.wakesBy.Store(math.MaxInt64)
		a.sleepThroughOutage()
	}
}

func (a *Actor) running() bool { return a.life.Alive() && !Closed(a.over) }

// awaitResume waits while the process is stopped.
func (a *Actor) awaitResume() { a.life.Stop.PassAs(a.thread) }

// withoutWaiting completes the sentence "the lock cannot" for a lock without TryAcquire.
const withoutWaiting = "be asked without waiting"

const badToken = "the lock gave the fencing token %d: they are above 0, and 0 says that there is none"

// acquire tries until the thread holds the lock or the run ends. It gives up after the scenario's
// number of attempts, or when another thread closes the client.
func (a *Actor) acquire() (fence int64, held, gaveUp bool) {
	began := a.clock.Now()
	if !a.IsNeighbour() {
		defer a.sleepThroughOutage()()
	}
	for refusals := 0; a.running(); {
		a.awaitResume()
		a.beginCall()
		a.Emit(history.Event{Kind: history.Waiting})
		if !a.freePoolAtAcquire {
			a.occupy()
		}
		try := a.try()
		a.rests.beforeAcquire(!try.Once)
		try.Wait = a.rests.limitWait(try.Wait, a.clock.Now()-began)
		asked := a.clock.Now()
		deadline := asked + cmp.Or(try.Ends, try.Wait)
		if !a.IsNeighbour() && a.life.Alive() {
			a.noteDeadline(a.Name, deadline)
			a.wakesBy.Store(int64(deadline))
		}
		if !try.Once {
			a.rests.setDeadline(a.Name, deadline)
			try.Wait = a.rests.timeout(try.Wait)
		}
		fence, class := a.driver.Acquire(try)
		a.rests.setDeadline(a.Name, 0)
		cancelled := a.endCall()
		a.awaitResume()
		overdue := a.overdue(deadline)
		if class == "" {
			a.Emit(history.Event{Kind: history.Acquired, Fence: max(fence, 0), Dur: overdue, Site: a.workCaller()})
			if fence < 0 && !a.reported[badToken] {
				a.reported[badToken] = true
				a.Emit(history.Event{Kind: history.Finding, Detail: "broken", Text: fmt.Sprintf(badToken, fence)})
			}
			return max(fence, 0), true, false
		}
		if class == errclass.Unsupported && try.Once {
			a.cannot(withoutWaiting)
			continue
		}
		refused := history.Event{Kind: history.Refused, Detail: class, Dur: overdue}
		if cancelled || a.clock.Now() >= deadline {
			refused.Value = history.ContextEnded
		} else if try.Once {
			refused.Value = history.NoWaiting
		}
		a.Emit(refused)
		if refusals++; refusals == a.scenario.Client.Attempts || a.life.Closed.Load() {
			a.Emit(history.Event{Kind: history.GaveUp})
			return 0, false, true
		}
		took := a.clock.Now() - asked
		a.rests.afterRefusal(a, a.clock.Now()-began, took)
		a.driver.Spend(a.backoff(refusals, took))
	}
	return 0, false, false
}

// overdue returns how long ago a deadline passed, if that is more than any client's retries explain.
func (a *Actor) overdue(deadline time.Duration) int64 {
	if late := a.clock.Now() - deadline; late > time.Minute {
		return int64(late)
	}
	return 0
}

// backoff draws the pause before the next try. It may grow after a second of refusals. After a minute of them it
// always does, or a lock that stays taken would cost 100,000 events.
// took is the length of the refused try.
func (a *Actor) backoff(refusals int, took time.Duration) time.Duration {
	const few, many = fewRefusals, 1200
	pause := 10*time.Millisecond + time.Duration(a.rng.Int64N(int64(90*time.Millisecond)))
	switch {
	case refusals > many, refusals > few && a.isDeepInFault():
		return mostRetryGrowth * pause
	case refusals > few && a.scenario.Client.Crosswise:
		// Clients that deadlock give up together. After a short pause they may deadlock again, until the run ends.
		return pause + time.Duration(a.rng.Float64()*float64(took))
	case refusals > few && a.retryGrowth > 1:
		return time.Duration(float64(pause) * a.retryGrowth)
	}
	return pause
}

// cannot records once that the lock lacks a feature. The client goes on without it.
func (a *Actor) cannot(what string) {
	if !a.reported[what] {
		a.reported[what] = true
		a.Emit(history.Event{Kind: history.Unsupported, Detail: what})
	}
}

// try draws the context of the next acquire, and the deadline of the request that it begins.
func (a *Actor) try() Try {
	c := a.scenario.Client
	t := Try{Wait: a.scenario.Wait, Read: a.reads, Once: c.Tries && !a.reported[withoutWaiting]}
	if c.AcquireEnds.Max > 0 {
		if ends := max(1, Draw(a.rng, c.AcquireEnds)); ends < t.Wait {
			t.Ends, t.Cancelled = ends, c.AcquireCancelled
		}
	}
	if c.RequestDeadline.Max > 0 {
		ends := max(1, Draw(a.rng, c.RequestDeadline))
		a.deadline = a.clock.Now() + ends
		if ends < cmp.Or(t.Ends, t.Wait) {
			t.Ends, t.Cancelled = ends, false
		}
	}
	return t
}

// occupy makes the client's pool busy, if the scenario says so.
func (a *Actor) occupy() {
	if busy := a.scenario.Client.PoolBusy; busy.Max > 0 {
		d := Draw(a.rng, busy)
		a.Emit(history.Event{Kind: history.Occupied, Dur: int64(d)})
		a.driver.Occupy(d)
	}
}

// release releases the latest lease under the context that the scenario gives it.
func (a *Actor) release() (class string) {
	a.occupy()
	cancelled, left := a.scenario.Client.ReleaseCancelled, time.Duration(0)
	if !cancelled && a.scenario.Client.RequestDeadline.Max > 0 {
		left = max(a.deadline-a.clock.Now(), 0)
		cancelled = left == 0
	}
	class = a.retryRelease(a.driver.Release(cancelled, left))
	a.awaitResume()
	return class
}

// retryRelease repeats a failed release if the scenario says so, and returns the final class. A
// client whose lease is lost has nothing to retry.
func (a *Actor) retryRelease(class string) string {
	pause := a.scenario.Client.ReleaseRetry
	if pause == 0 || class == "" || class == errclass.NotHeld || class == errclass.LeaseLost {
		return class
	}
	a.awaitResume()
	a.Emit(history.Event{Kind: history.Retrying, Detail: class})
	a.driver.Spend(pause)
	if !a.life.Alive() {
		return class
	}
	if again := a.driver.ReleaseAgain(); again != errclass.Unsupported {
		return again
	}
	return class
}

// awaitTick waits for the next tick at which all clients ask, if the scenario has ticks.
func (a *Actor) awaitTick() {
	every, clock := a.scenario.Client.AskEvery, a.clock
	if every == 0 {
		return
	}
	// Each of up to 200 threads has its own nanosecond, as no seed orders the events of one instant.
	place := slices.Index(a.scenario.ThreadNames(), a.Name)
	tick := clock.Now().Truncate(every) + every + time.Duration(4*(place+1))
	if delay := a.scenario.Client.TimerDelay; delay.Max > 0 {
		tick += Draw(a.rng, delay)
	}
	const overshoot = 10 * time.Microsecond // Spend may take this much longer
	a.driver.Spend(max(0, tick-clock.Now()-overshoot))
	if a.running() {
		clock.Sleep(tick - clock.Now())
	}
}
