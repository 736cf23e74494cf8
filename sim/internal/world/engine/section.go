package engine

import (
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// inside is the critical section. It reports whether there may be stock left.
func (a *Actor) inside(fence int64) (more bool) {
	a.refusal = ""
	a.Emit(history.Event{Kind: history.Entered, Fence: fence})
	stopWatching := a.watchLoss()
	defer stopWatching()
	a.awaitResume()
	got := a.read(fence)
	a.awaitResume()
	if got.stock == 0 {
		a.Emit(history.Event{Kind: history.SoldOut})
		return false
	}
	work := a.nextWork()
	if !a.IsNeighbour() {
		a.noteWork(work)
	}
	a.work(work)
	if !a.running() {
		return false
	}
	if a.failure, a.failed = a.plannedFailure(); a.failed {
		a.fail()
		return true
	}
	checked, cause, lost := a.lastCheck()
	if lost {
		stopWatching()
		a.Emit(history.Event{Kind: history.Noticed, Detail: cause, Dur: checked.Dur})
		a.driver.Spend(Draw(a.rng, a.scenario.Rollback)) // the client is still inside
		aborted := history.Event{Kind: history.Aborted}
		if d, ok := a.driver.(inProcess); ok && d.AbortWork() {
			aborted.Value = history.ContextEnded
		}
		a.Emit(aborted)
		return true
	}
	a.Emit(checked)
	if a.reads {
		return true
	}
	if a.scenario.Client.LateCommit.Max > 0 {
		a.commit = func() { a.send(got, fence) }
		return true
	}
	return a.send(got, fence)
}

func (a *Actor) latency() time.Duration { return Draw(a.net, a.scenario.Network) }

// work works for d. With a depth above 1 it imitates nested functions that all take the lock:
// between equal steps of work it enters the lock again, and later releases those entries.
func (a *Actor) work(d time.Duration) {
	depth, deepest := 1, a.scenario.Client.Depth
	left := 2*deepest - 1
	step := d / time.Duration(left)
	work := func(steps int) {
		a.workStep(step * time.Duration(steps))
		left -= steps
	}
	for ; depth < deepest; depth++ {
		work(1)
		if !a.reenter(depth + 1) {
			break
		}
	}
	work(left - (depth - 1)) // includes the steps of refused entries
	for ; depth > 1 && a.life.Alive(); depth-- {
		a.Emit(history.Event{Kind: history.InnerReleased, Value: int64(depth - 1), Detail: a.release()})
		work(1)
	}
}

// reenter enters the lock again, unless the lease is lost. It reports whether it succeeded.
func (a *Actor) reenter(depth int) bool {
	if _, lost := a.driver.Lost(); lost || !a.running() {
		return false
	}
	// If the lock is not reentrant, the client waits for itself. That must end long before the lease.
	_, class := a.driver.Acquire(Try{Read: a.reads, Wait: min(a.scenario.Lease/10, 3*time.Second)})
	a.awaitResume()
	if class, text := errclass.Split(class); class != "" {
		if !a.part.canReenter {
			a.Emit(history.Event{Kind: history.Unsupported, Detail: history.CannotReenter(class), Text: text})
		}
		return false
	}
	a.Emit(history.Event{Kind: history.Reentered, Value: int64(depth)})
	return true
}

// workStep works for d. If the scenario says so, it closes the client during the last section.
func (a *Actor) workStep(d time.Duration) {
	if c := a.scenario.Client; (c.Closes || c.ShutsDown) && !a.life.Closed.Load() && a.Section() == a.last {
		a.workAndExtend(d / 2)
		if !a.running() {
			return
		}
		a.life.Closed.Store(true)
		a.close()
		d -= d / 2
	}
	a.workAndExtend(d)
}

// close closes the client, or begins its shutdown.
func (a *Actor) close() {
	if s, ok := a.driver.(shutter); ok && a.scenario.Client.ShutsDown {
		closed := history.Event{Kind: history.Closed, Detail: history.Shutdown}
		if s.FollowsJob() {
			closed.Value = history.ContextEnded
		}
		if s.HasClose() {
			closed.Call = history.InClose
		}
		a.Emit(closed)
		s.ShutDown()
		return
	}
	a.driver.Close()
	a.Emit(history.Event{Kind: history.Closed})
}

// workAndExtend works for d and extends the lease every so often, until that fails.
func (a *Actor) workAndExtend(d time.Duration) {
	every := a.scenario.Client.Extend
	for every > 0 && d > every && !a.life.Closed.Load() {
		a.driver.Work(every)
		d -= every
		if _, lost := a.lost(); lost || !a.running() {
			return
		}
		class := a.driver.Extend(a.scenario.Lease)
		a.awaitResume()
		if class == errclass.Unsupported {
			a.cannot("extend its lease when the caller asks")
			break
		}
		a.Emit(history.Event{Kind: history.Extended, Detail: class})
		if a.refusal = class; class != "" {
			return
		}
	}
	if a.scenario.Client.StopsAtFault {
		a.workUntilFault(d)
	} else {
		a.driver.Work(d)
	}
}

// workUntilFault works for at most d.
func (a *Actor) workUntilFault(d time.Duration) {
	step, before := max(min(a.scenario.Lease/300, 100*time.Millisecond), d/100_000, time.Microsecond), a.firings()
	for ; d > 0 && a.firings() == before && a.running(); d -= step {
		a.driver.Work(min(step, d))
	}
}

// lost reports whether the client knows that it has lost its lease, and why.
func (a *Actor) lost() (cause string, lost bool) {
	if a.refusal != "" {
		return a.refusal, true
	}
	return a.driver.Lost()
}

// lastCheck checks the lease before the write. It returns the event of a passed check, or the cause
// of the loss.
func (a *Actor) lastCheck() (checked history.Event, cause string, lost bool) {
	checked.Kind = history.Checked
	if d, ok := a.driver.(inProcess); ok { // a worker asks by itself
		d.AskLost()
		a.awaitResume()
	}
	// A client uses each lock as intended, so it asks a lock that never signals a loss.
	asks := a.scenario.Client.AsksHeld || a.driver.Silent()
	if cause, lost = a.lost(); lost || !asks || a.life.Closed.Load() {
		return checked, cause, lost
	}
	began := a.clock.Now()
	held, class := a.driver.Held()
	a.awaitResume()
	if class != errclass.Unsupported {
		checked.Dur = int64(a.clock.Now() - began)
	}
	switch {
	case class == errclass.Unsupported:
		a.cannot("say whether it is still held")
	case class != "":
		return checked, class, true
	case !held:
		return checked, errclass.NotHeld, true
	default:
		checked.Detail = history.Asked
	}
	return checked, "", false
}

// read reads the stock. The request and its answer each take a latency.
func (a *Actor) read(fence int64) reading {
	if a.scenario.Client.UnfencedReads {
		fence = 0
	}
	a.clock.Sleep(a.latency())
	got := a.resource.read(fence)
	a.Emit(history.Event{Kind: history.Read, Value: got.stock, Version: got.version, Fence: fence})
	a.clock.Sleep(a.latency())
	return got
}

// send sells one item of the stock that was read. It reports false if the client or the run ended
// first. A delayed write may be applied after the client has stopped waiting for the answer.
func (a *Actor) send(from reading, fence int64) bool {
	a.life.Hang.PassAs(a.thread)
	a.driver.Send()
	a.awaitResume()
	if !a.running() {
		return false
	}
	request := history.Event{Client: a.Name, Section: a.Section(), Value: from.stock - 1, Version: from.version, Fence: fence}
	travel := a.latency() + a.resource.takeDelay(a.life.Name)
	back, answer := a.latency(), make(chan struct{})
	a.clock.AfterFunc(travel, func() {
		if a.resource.apply(request) && request.Section == a.Section() {
			a.written.Store(int64(request.Section))
		}
		a.clock.AfterFunc(back, func() { close(answer) })
	})
	answered := a.clock.Within(a.scenario.WriteTimeout, answer)
	a.awaitResume()
	if !answered {
		a.Emit(history.Event{Kind: history.Unanswered})
	}
	return true
}

// watchLoss records a loss that the lock signals, if stop is not called at once. A client that hangs, or
// waits for the store, cannot act on the signal, but the history must show that the lock has given up.
func (a *Actor) watchLoss() (stop func()) {
	d, canWatch := a.driver.(interface{ Loss() <-chan struct{} })
	if !canWatch || d.Loss() == nil {
		return func() {}
	}
	const atOnce = 313 * time.Nanosecond // no other event has this offset
	loss, stopped := d.Loss(), make(chan struct{})
	go func() {
		select {
		case <-loss:
			if !a.clock.Within(atOnce, stopped) && a.life.Alive() {
				a.life.record(history.Event{Kind: history.Signalled, Client: a.Name})
			}
		case <-stopped:
		}
	}()
	return sync.OnceFunc(func() { close(stopped) })
}

// commitLate ends a transaction that encloses the lock: its write takes effect only now.
func (a *Actor) commitLate() {
	if commit := a.commit; commit != nil {
		a.commit = nil
		a.driver.Spend(Draw(a.rng, a.scenario.Client.LateCommit))
		commit()
	}
}
