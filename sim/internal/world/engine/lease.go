package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
)

// This file converts the times of a scenario for another lease.

// ScaledToLease returns a scenario with `fit: to-lock` as it runs with a lock that has this lease.
func ScaledToLease(s *scenarios.Scenario, lease time.Duration) *scenarios.Scenario {
	return new(scaledToLease(*s, testedLock{ownLease: lease}))
}

// scaledToLease converts the times of a scenario, so that the same events happen with the lock's fixed lease.
func scaledToLease(old scenarios.Scenario, l testedLock) scenarios.Scenario {
	lease := l.ownLease
	if lease <= 0 || lease == old.Lease {
		return old
	}
	s, t := old, timingOf(&old, lease)
	s.Lease, s.Renew, s.Margin = lease, times(old.Renew, t.ratio), times(old.Margin, t.ratio)
	s.Work, s.Think = t.work(old.Work), t.ofRange(old.Think)
	s.Limit = times(old.Limit, max(t.ratio, 1))
	s.Wait, s.WriteTimeout = t.wait(old.Wait), min(old.WriteTimeout, t.of(old.WriteTimeout))
	// A caller stops no slower because its lease is long. It must stop faster if the lease is short.
	s.Rollback = rangeTimes(old.Rollback, min(t.ratio, 1))
	s.Network = rangeTimes(old.Network, min(1, float64(max(lease/50, time.Millisecond))/float64(old.Network.Max)))
	c := &s.Client
	c.Extend, c.AskEvery, c.Restart = t.of(c.Extend), t.of(c.AskEvery), t.ofRange(c.Restart)
	c.AcquireEnds, c.RequestDeadline, c.PoolBusy = t.ofRange(c.AcquireEnds), t.ofRange(c.RequestDeadline), t.ofRange(c.PoolBusy)
	c.TimerDelay = t.ofRange(c.TimerDelay)
	c.ReplyTimeout = times(c.ReplyTimeout, max(t.ratio, 1))
	s.Bounds = t.bounds(&old)
	if !countsTries(&old) {
		s.Faults = slices.Clone(old.Faults)
		for i := range s.Faults {
			t.fault(&s.Faults[i])
		}
	}
	if s.Work.Min < 2*time.Second { // the lock may sleep through so short a timeout
		s.Happens = slices.DeleteFunc(slices.Clone(old.Happens), func(fact string) bool { return fact == "timed-out" })
	}
	if slices.Contains(s.Happens, "timed-out") {
		s.Work = l.beyondOwnTimeout(s.Work)
	}
	return s
}

// beyondOwnTimeout lengthens the work, so that an acquire that begins in its first third can fail by a short timeout
// of the lock's own. With a longer one, the lock follows its caller, or the probe has found it overdue.
func (l testedLock) beyondOwnTimeout(work chaos.Range) chaos.Range {
	const longestUnnoticed, jitter = 4 * time.Second, time.Second
	if l.traits.GivesUp == 0 || l.traits.Overdue > 0 {
		return work
	}
	needed := work.Min/3 + min(time.Duration(l.traits.GivesUp), longestUnnoticed) + jitter
	return chaos.Range{Min: max(work.Min, needed), Max: max(work.Max, needed)}
}

// timing converts the times of a scenario.
type timing struct {
	lease time.Duration // of the scenario
	ratio float64       // of the lock's lease to the scenario's
	inner float64       // the factor for times below a lease
}

// timingOf changes as little as it can. If the work takes a small part of the lease, the story is
// about commands and timeouts. Its short times then only have to fit into the lock's lease.
func timingOf(s *scenarios.Scenario, lease time.Duration) timing {
	ratio := float64(lease) / float64(s.Lease)
	t := timing{lease: s.Lease, ratio: ratio, inner: ratio}
	if s.Work.Max > s.Lease/3 || s.Client.Period() > 0 {
		return t
	}
	longest := max(s.Work.Max, s.Client.RequestDeadline.Max)
	for _, f := range s.Faults {
		for _, length := range []time.Duration{f.For.Max, f.Args.Durations["by"]} {
			if length < s.Lease {
				longest = max(longest, length)
			}
		}
	}
	t.inner = min(1, max(ratio, float64(lease/3)/float64(longest)))
	return t
}

// of converts one time. What outlasts the lease must also outlast a waiter's sleep, which is no
// shorter because the lease is.
func (t timing) of(d time.Duration) time.Duration {
	const (
		longestSleep = 3 * time.Second
		roundTrip    = 2 * time.Millisecond
	)
	if d < t.lease {
		return max(times(d, t.inner), min(d, roundTrip))
	}
	return times(d, t.ratio) + times(min(d-t.lease, longestSleep), max(1-t.ratio, 0))
}

func (t timing) ofRange(r chaos.Range) chaos.Range {
	return chaos.Range{Min: t.of(r.Min), Max: t.of(r.Max)}
}

// work converts the work. If it ends just after its lease, it must also end during the next holder's.
func (t timing) work(r chaos.Range) chaos.Range {
	work := t.ofRange(r)
	if r.Max < t.lease*5/4 {
		most := times(t.lease*8/5, t.ratio)
		work.Min, work.Max = min(work.Min, most), min(work.Max, most)
	}
	return work
}

// wait converts the limit of an acquire. It stays on its side of the lease.
func (t timing) wait(d time.Duration) time.Duration {
	if d >= t.lease {
		return times(d, max(t.ratio, 1))
	}
	if d > t.lease/3 {
		return min(t.of(d), times(d, t.ratio))
	}
	return t.of(d)
}

// ofOutage converts the length of a network fault. One that go-redis sits out must not grow into a timeout.
func (t timing) ofOutage(d time.Duration) time.Duration {
	if d < ReplyTimeout {
		return min(d, t.of(d))
	}
	return t.of(d)
}

// bounds converts the bounds that count in leases. None gets tighter, because they also allow for
// the lock's own polls and for go-redis's timeouts.
func (t timing) bounds(s *scenarios.Scenario) map[string]time.Duration {
	bounds := map[string]time.Duration{"starved": s.Bound("starved")}
	maps.Copy(bounds, s.Bounds)
	for property, bound := range bounds {
		if bound >= s.Lease {
			bounds[property] = times(bound, max(t.ratio, 1))
		}
	}
	return bounds
}

// faultsThatMayMiss returns the ids of the faults that shrink, and may then fall between two of the lock's polls.
func (t timing) faultsThatMayMiss(s *scenarios.Scenario) (ids []string) {
	for _, f := range s.Faults {
		if f.At != nil && t.inner < 1 {
			ids = append(ids, f.ID)
		}
	}
	return ids
}

// fault converts a plan. It changes nothing that the plan shares with its original.
func (t timing) fault(f *chaos.Plan) {
	length := t.of
	if f.Spec.Network {
		length = t.ofOutage
	}
	f.After, f.Plus = t.ofRange(f.After), t.ofRange(f.Plus)
	f.For = chaos.Range{Min: length(f.For.Min), Max: length(f.For.Max)}
	if f.At != nil {
		f.At = new(t.ofRange(*f.At))
	}
	args := f.Args
	args.Durations, args.Attributes = maps.Clone(args.Durations), maps.Clone(args.Attributes)
	for name, d := range args.Durations {
		if args.Durations[name] = length(d); f.Has(chaos.SkewsClock) || f.Has(chaos.SkewsClient) {
			args.Durations[name] = times(d, t.ratio)
		}
	}
	if ms, set := args.Attributes["latency"]; set {
		args.Attributes["latency"] = length(time.Duration(ms) * time.Millisecond).Milliseconds()
	}
	if fault, err := f.Spec.New(args); err == nil { // else a time has become 0, and the original serves
		f.Args, f.Fault = args, fault
	}
}

func times(d time.Duration, factor float64) time.Duration {
	return time.Duration(float64(d) * factor).Round(time.Microsecond)
}

func rangeTimes(r chaos.Range, factor float64) chaos.Range {
	return chaos.Range{Min: times(r.Min, factor), Max: times(r.Max, factor)}
}

// Settling is how long this run waits after its last section. A lock's timers count in its leases.
func (j Job) Settling() time.Duration { return times(Settling, max(j.stretch, 1)) }

// maxWork returns the declared work. For a lock that follows its scenario's lease, it shrinks with that lease.
func (j Job) maxWork() time.Duration {
	work := max(j.Strategy.MaxWork, 0)
	if followsScenario := OwnLease(j.Strategy, j.Traits) == 0 && j.Scenario.FitToLock; followsScenario {
		return min(work, times(work, float64(j.Scenario.Lease)/float64(history.UsualLease)))
	}
	return work
}
