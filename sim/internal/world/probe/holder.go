package probe

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/lockinfo"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file probes what a lock does during a hold.

// watchHolder finds out whether the lock renews.
func (p prober) watchHolder(t *history.Traits, calm sighting) {
	lease := p.lease
	if calm.life > history.ShortestLease && calm.life < longEnough && t.Lease > 0 { // else its unit is wrong
		lease = calm.life
	}
	work := 2*lease + 2*engine.ReplyTimeout
	if !calm.keyed {
		work = max(work, longEnough)
	}

	if calm.wrote && !calm.renewed && !calm.live && p.writesWhenIdle() && (calm.keyed || !p.outlivesLease(work)) {
		t.HasTimer = true
		p.watchLoss(t, calm, lease, work)
		return
	}
	t.Renews = calm.renews()
	robbed := func(e history.Event) bool { return e.Kind == history.Unlocked && e.Client != e.Owner }
	if !t.Renews && slices.ContainsFunc(calm.run.Events, robbed) { // the rival left nothing to renew
		calm = p.watch(longEnough, "clients: 1")
		t.Renews = calm.renews()
	}
	if !t.Renews && !calm.live { // a live lock runs in another process, out of reach
		p.soFar(*t)
		p.strategy.Wrap = func(l lock.Locker) lock.Locker { return contextKeeper{l} }
		t.NeedsContext = p.watch(work, "clients: 1").renews()
	}
	t.FailsToRenew = !t.Renews && calm.wrote
	p.watchLoss(t, calm, lease, work)
}

// writesWhenIdle reports whether a client sends what may be a renewal before it has asked for the lock.
func (p prober) writesWhenIdle() bool {
	events := p.run(fmt.Sprintf("clients: 1\nsections: 1\nwork: 10ms\nlimit: %v\nfaults: [hang: {client: A, at: 0s, for: %v}]", 2*longEnough, longEnough)).Events
	return slices.ContainsFunc(events, func(e history.Event) bool {
		isIdle := e.At > int64(time.Second) && e.At < int64(longEnough) // and past its start
		return isIdle && history.Acts(&e) && history.MayExtend(e.Detail)
	})
}

// outlivesLease reports whether holders keep a further client out for the whole of some work.
func (p prober) outlivesLease(work time.Duration) bool {
	places := max(p.strategy.Permits, 1)
	out := p.run(fmt.Sprintf("clients: %d\nsections: 1\nwork: %v\nlimit: %[2]v", min(places+1, lockinfo.MaxThreads), work))
	entries := 0
	for _, e := range out.Events {
		if e.Kind == history.Entered && e.At < int64(work) {
			entries++
		}
	}
	return entries <= places
}

// watchLoss finds out how the lock tells its holder of a loss. The partition comes last, because
// it stalls a lock that holds a mutex during I/O.
func (p prober) watchLoss(t *history.Traits, calm sighting, lease, work time.Duration) {
	cutOff, retakes := calm, false
	if t.Renews || t.NeedsContext {
		p.soFar(*t)
		robbed := p.watch(work, "clients: 1\nfaults: [{delete: {keys: lock, on: entered, after: 100ms}}]")
		t.Signals, retakes = robbed.stopped > 0, robbed.retook
		t.Times = t.Signals // as the judge assumes without a probe
		p.soFar(*t)
		cutOff = p.watch(work, fmt.Sprintf("clients: 1\nfaults: [{partition: {on: entered, for: %v}}]", work))
	}
	t.Signals = t.Signals || cutOff.stopped > 0
	t.Times = cutOff.stopped > 0 && (!calm.keyed || cutOff.stopped <= lease+lease/20)
	if retakes && !t.Signals && !calm.live { // Redis has refused nothing so far
		p.soFar(*t)
		t.SignalsIfTaken = p.watch(work, "clients: 1\nfaults: [{overwrite: {on: entered, after: 100ms}}]").stopped > 0
		t.Signals = t.SignalsIfTaken
	}
}

func (f *findings) renewsBesideLoop() bool {
	return f.Renews && f.HasEventLoop(history.LanguageOf(f.strategy.Name))
}

// starves reports whether a holder sends nothing while its work blocks the event loop for a whole lease.
func (p prober) starves() bool {
	const inFlight = int64(50 * time.Millisecond)
	var blockedAt int64
	for _, e := range p.run(fmt.Sprintf("clients: 1\nsections: 1\nwork: 1s\nlimit: %v\nfaults: [block: {on: read, for: %v}]", 2*p.lease+time.Minute, p.lease)).Events {
		switch {
		case e.Kind == history.Fired:
			blockedAt = e.At
		case e.Kind == history.Over:
			return true
		case blockedAt > 0 && e.At > blockedAt+inFlight && history.Acts(&e):
			return false
		}
	}
	return false
}

// contextKeeper is a lock with an acquire whose context never ends.
type contextKeeper struct{ lock.Locker }

func (k contextKeeper) Acquire(ctx context.Context) (lock.Lease, error) {
	return k.Locker.Acquire(context.WithoutCancel(ctx))
}

func (k contextKeeper) Close() error {
	if closeLock := lockers.Closer(k.Locker); closeLock != nil {
		return closeLock()
	}
	return nil
}

// mindsSecondLost reports whether a run changes if its holder calls Lost again at its check. An adapter may
// start a goroutine or a timer there. One hold ends with a release, and one with a loss after the check.
func (p prober) mindsSecondLost() bool {
	run := func(asksOnce bool) check.Report {
		p.asksAgain = !asksOnce
		const keys = "clients: 1\nsections: 3\nwork: 10ms\nlimit: %v\nfaults: [{pause: {on: checked, nth: 2, for: %v}}]"
		return p.run(fmt.Sprintf(keys, 5*p.lease+time.Minute, 2*p.lease)).Report
	}
	once, again := run(true), run(false)
	harm := func(r check.Report) int { return len(r.Violations) + len(r.Findings) + r.Aborted }
	return harm(again) > harm(once) || again.Sections < once.Sections
}
