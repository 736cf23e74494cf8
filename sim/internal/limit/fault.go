package limit

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
)

// This file has the series in which the length of a fault varies.

// HasTwoHolders reports whether a run has violated mutual exclusion. A lost update proves that too.
func HasTwoHolders(r Run) bool { return r.Breaches[results.Overlap].Count > 0 || LosesData(r) }

// LosesData reports whether a run has lost an update.
func LosesData(r Run) bool { return r.Breaches[results.LostUpdate].Count > 0 }

// LeavesWorkUnfinished reports whether a holder has rolled back, or had its write refused.
func LeavesWorkUnfinished(r Run) bool { return r.Effect.IsAborted || r.Aborted+r.Rejected > 0 }

// Lead returns by how much a time must be exceeded in the runs that confirm it. A fault can begin a little later than
// at any point, and a rival needs some round trips to get in.
func Lead(value, latency time.Duration) time.Duration {
	return (value.Abs()/200 + max(20*latency, guarantee.ShortestWork/4)).Round(time.Millisecond)
}

// Least returns the length below which a fault counts as any. A client library's own few retries bridge it, which
// nobody can rely on.
func Least(lease time.Duration) time.Duration {
	return max(min(lease/50, time.Second/2).Round(time.Millisecond), time.Millisecond)
}

// Lengths returns the values for a time that grows up to longest.
func Lengths(least, longest, lease time.Duration) []int64 {
	return RoundValues(int64(least), int64(longest), int64(time.Millisecond), int64(lease/20))
}

// OfFault returns the series for the first fault with `after: any` of a scenario, with the harm [HasTwoHolders]. at
// returns the scenario with a length of that fault. holds must have one hold.
func (s *Search) OfFault(at func(length time.Duration) (Scenario, error), longest time.Duration, holds Holds) Series {
	sc, err := at(longest)
	if s.Fail(err); err != nil {
		return Series{At: func(int64) (Scenario, error) { return sc, err }, Values: []int64{int64(longest)}}
	}
	weakest := holds.Weakest()
	lease := cmp.Or(holds.All[0].Lease, sc.Lease)
	fault := sc.AnyMomentFaults()[0]
	moments := holds.For(fault)
	series := Series{
		At:     func(length int64) (Scenario, error) { return holds.In(at(time.Duration(length))) },
		Values: Lengths(min(Least(lease), longest), longest, lease),
		Seeds:  func(Scenario) []uint64 { return Seeds(moments) },
		Harms:  HasTwoHolders,
		Beyond: func(length int64) int64 { return length + int64(Lead(time.Duration(length), sc.Network.Max)) },
		Milder: func(r Run) []int64 { return ShorterFaults(r, moments, lease) },
		Likely: int64(max(weakest.Slack, 0)),
	}
	if fault.Has(chaos.Blocks) && weakest.Interval > 0 && !weakest.IsStopped { // the lock can notice the fault, and tries again
		series.Unnoticed = unnoticedFault
		series.Differ = func(draws []Run) bool { return retriesDiffer(draws, lease) }
	}
	if longest > 2*lease && len(moments) > 0 {
		series.First = int64(2 * lease)
	}
	renewalsGoOn := weakest.Interval > 0 && fault.Has(chaos.Hangs)
	if holds.Margin > 0 && weakest.Slack > holds.Margin && !renewalsGoOn {
		series.Most = int64(weakest.Slack - holds.Margin)
	}
	return series
}

// unnoticedFault returns a length at which the lock may not stop its holder, if it has done so in a run.
func unnoticedFault(r Run, length int64) int64 {
	switch stopped := r.Effect.StoppedAfter; {
	case stopped == 0:
		return 0
	case int64(stopped) < length:
		return int64((stopped - Lead(stopped, r.Scenario.Network.Max)).Truncate(time.Millisecond))
	}
	return int64((time.Duration(length) * 2 / 3).Truncate(time.Millisecond)) // it has noticed the fault only after its end
}

// retriesDiffer reports whether the lease that was left in some draws of one moment varies by much of what they had to spare.
func retriesDiffer(draws []Run, lease time.Duration) bool {
	bySlack := func(a, b Run) int { return cmp.Compare(a.Effect.Slack, b.Effect.Slack) }
	least, most := slices.MinFunc(draws, bySlack).Effect.Slack, slices.MaxFunc(draws, bySlack).Effect.Slack
	return most-least > max(lease/30, least/4)
}

// ShorterFaults returns the lengths at which the moment of a run may do harm although a longer fault does none.
func ShorterFaults(r Run, moments []Moment, lease time.Duration) (lengths []int64) {
	i := slices.IndexFunc(moments, func(m Moment) bool { return m.Seed == r.Seed })
	if i < 0 || moments[i].Hold.Hold == nil {
		return nil
	}
	m, fault := moments[i], r.Scenario.AnyMomentFaults()[moments[i].Hold.Fault]
	add := func(d time.Duration) { lengths = append(lengths, int64(d.Round(time.Millisecond))) }
	if until := r.Effect.ExposedUntil; until > 0 && !HasTwoHolders(r) { // the fault may have kept the rival out for as long
		add(until - Lead(until, r.Scenario.Network.Max))
	}
	if !fault.Has(chaos.Blocks) && !fault.Has(chaos.Stops) { // the lock cannot notice its length
		return lengths
	}
	overlap := m.Hold.Slack + m.Hold.Acquire.ToEntry + 2*Lead(m.Hold.Slack, r.Scenario.Network.Max) // lets a rival in
	// A fault that keeps the rival out too must end after the key and before the work.
	mayLoseKey := m.Phase != moment.Releasing && (r.Effect.Slack <= 0 || m.Phase == moment.Acquiring && m.Message == moment.Reply)
	if mayGoOn := m.Hold.Kind == moment.BeforeNext && m.Hold.Parts > 0; hitsEveryClient(fault) && (mayLoseKey || mayGoOn) {
		add(overlap)
		add(lease + 2*Lead(lease, r.Scenario.Network.Max))
	}
	_, awaitsMessage := fault.Fault.(chaos.Message)
	if hitsReply := m.Message == moment.Reply || awaitsMessage; hitsReply && m.Phase == moment.Acquiring { // a lock may refuse a grant only if it is very late
		add(overlap)
		add(lease - lease/50)
	}
	if gaveUp := r.Effect.GaveUpAfter; m.Message == moment.Reply && gaveUp > 0 { // if it ends then, Redis gets the request twice
		add(gaveUp.Truncate(10*time.Millisecond) + 12*time.Millisecond) // like moments then share a scenario
	}
	if gaveUp := r.Effect.GaveUpAfter; m.Phase == moment.Acquiring && gaveUp > 0 { // until then, the client accepts a late grant
		add(gaveUp.Truncate(10*time.Millisecond) - 10*time.Millisecond)
	}
	if m.Hold.Kind == moment.BeforeNext { // it must end before the next hold
		add(m.Hold.Time(r.Scenario.Lease) * 9 / 10)
	}
	if next := r.Effect.NextEntry; next > 0 && fault.Has(chaos.Blocks) { // a late request may free the key of the next hold
		add(next + Lead(0, r.Scenario.Network.Max))
	}
	if m.Message == moment.Reply && m.Phase != moment.Working || m.Hold.Kind == moment.BeforeNext { // a client library repeats the request
		add(Least(lease))
	}
	return lengths
}

// Next returns the limit of a further harm, such as [LosesData], that needs the harm of known.
func (s *Search) Next(of Series, known Limit, harms func(Run) bool) Limit {
	if known.Culprit == nil || harms(*known.Culprit) {
		return known
	}
	if known.HasSafe {
		of.Values = of.Values[slices.Index(of.Values, known.Safe):]
	}
	of.Harms, of.First, of.Most = harms, 0, 0
	return s.Find(of)
}

// Below returns the series for somebody who only asks whether its limit is lower than a known one, and by how much.
// It reports false if it cannot be lower.
func (of Series) Below(known Limit) (Series, bool) {
	if known.Culprit == nil || known.Varies {
		return of, true
	}
	of.end, _ = slices.BinarySearch(of.Values, known.Safe+1)
	return of, of.end > 0
}

// Lower returns the lower of two limits of one value that grows. It is unknown if either is.
func Lower(a, b Limit) Limit {
	unknown := cmp.Or(a.Unknown, b.Unknown)
	if b.Culprit != nil && (a.Culprit == nil || b.Safe < a.Safe) {
		a = b
	}
	a.Unknown = unknown
	return a
}
