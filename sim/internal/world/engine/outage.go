package engine

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// In a long outage, a client that asks for the lock, or has finished, only repeats its failed tries. This file lets it sleep
// through the middle of that outage. It is awake near both ends, and whenever it holds the lock. Redis, the network and
// the other clients go on, so each key still expires, and each late message is as late as the fault makes it.

// shortestSleep leaves the outages of a usual guarantee as they are.
const shortestSleep = 3 * waitBeforeRest

// maySleepThroughOutage reports whether the run tries a long outage at any moment, which takes many runs.
func (s *Stage[P]) maySleepThroughOutage() bool {
	isLongOutage := func(f chaos.Plan) bool { return f.AnyMoment && f.Has(chaos.Blocks) && f.For.Max > shortestSleep }
	hasOneThread := s.Scenario.Client.Threads == 1 && s.Scenario.Client.Neighbours == ""
	return s.header.Mode == "sim" && hasOneThread && slices.ContainsFunc(s.Scenario.Faults, isLongOutage)
}

// outageEnd returns the end of a fault that has kept a client from Redis for the last waitBeforeRest, or 0.
func (s *Stage[P]) outageEnd(client string) (end time.Duration) {
	since := s.Clock.Now() - waitBeforeRest
	if s.wasAnswered(client, since) {
		return 0
	}
	s.Nemesis.mu.Lock()
	defer s.Nemesis.mu.Unlock()
	for _, f := range s.Nemesis.active {
		if hitsClient := f.target.client == client || f.target.client == ""; hitsClient && f.lasts && f.began <= since {
			end = max(end, f.blocksUntil)
		}
	}
	return end
}

// wasAnswered reports whether a thread's present acquire has got a reply other than an error since some time.
func (r *Recorder) wasAnswered(thread string, since time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.attempts[thread]
	return t != nil && t.lastReply != nil && t.lastReply.Reply != history.Error && t.lastReply.Answered >= int64(since)
}

// sleepThroughOutage lets a client's process sleep in each long outage, until stop is called.
func (s *Stage[P]) sleepThroughOutage(a *Actor) (stop func()) {
	if !s.maySleepThroughOutage() {
		return func() {}
	}
	const period = waitBeforeRest + 317*time.Nanosecond // no other event has this offset
	var isStopped atomic.Bool
	var asleepSince time.Duration // 0 while it is awake
	var check func()
	check = func() {
		now := s.Clock.Now()
		left := min(s.outageEnd(a.Name), time.Duration(a.wakesBy.Load())) - now
		switch {
		case asleepSince > 0 && left < 2*period: // also if the run has ended the fault early
			a.Emit(history.Event{Kind: history.Rested, Dur: int64(now - asleepSince)})
			asleepSince = 0
			a.life.Stop.Open()
		case asleepSince > 0:
		case isStopped.Load():
			return
		case left >= shortestSleep+period:
			asleepSince = now
			a.life.Stop.Stop()
		}
		if asleepSince > 0 || a.Section() > 0 || s.Nemesis.Active() {
			s.Clock.AfterFunc(period, check)
		}
	}
	s.Clock.AfterFunc(period, check)
	return func() { isStopped.Store(true) }
}
