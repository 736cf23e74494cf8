package measure

import (
	"cmp"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/limit"
)

// waitAfterCrash measures how long B can wait if A crashes when its key has most time left.
func (m *measurer) waitAfterCrash() results.Limit {
	c, first := m.calm, m.holds.All[0]
	c.Kind, c.At = guarantee.Crash, (first.Strongest + guarantee.ShortestWork/2).Truncate(time.Millisecond)
	c.Work = c.At + guarantee.ShortestWork
	var longest limit.Run
	var pause, lastFreed time.Duration
	freed := guarantee.LongestTime
	varies := func() bool { return m.holds.Margin > 0 || lastFreed-freed > guarantee.ShortestWork }
	for seed := uint64(1); seed <= limit.Draws || varies() && seed <= limit.JitterDraws; seed++ {
		run := m.play(c, seed)
		switch {
		case run.Hold == nil || run.Hold.Waited == 0 && run.Doubt() != "" && !m.traits.HasNoLease():
			return results.Limit{Kind: c.Kind, Unknown: cmp.Or(run.Doubt(), limit.NobodyEntered)}
		case run.Hold.Waited == 0:
			return results.Limit{Kind: c.Kind, Harm: check.LockedOut, Replay: m.replay(run)}
		case longest.Outcome == nil || run.Hold.Waited > longest.Hold.Waited:
			longest = run
		}
		pause, freed = max(pause, run.Hold.Pause), min(freed, cmp.Or(run.Hold.Freed, run.Hold.Waited))
		lastFreed = max(lastFreed, run.Hold.Freed)
	}
	isEstimate := varies()
	if isEstimate { // if TTLs are spread evenly, this covers the longest for all but one lock in a hundred
		lastFreed = cmp.Or(lastFreed, longest.Hold.Waited)
		freed = lastFreed + (lastFreed-freed)/4
	}
	// A waiter may ask just before the key expires, and then pause. But one that sleeps until the expiry is never late.
	isPrompt := func() bool { return longest.Hold.Waited-freed < pause/8 }
	if !isEstimate && isPrompt() && pause > m.lease()/50 && m.Lock.Permits <= 1 {
		if longest = m.withLaterWaiters(c, longest, freed); isPrompt() {
			pause = 2 * (longest.Hold.Waited - freed)
		}
	}
	// The crash may come a little earlier, and a pause with jitter may be longer than any that these runs have.
	wait := max(longest.Hold.Waited, freed+pause+pause/8) + guarantee.ShortestWork + m.toEntry()
	return results.Limit{Kind: c.Kind, SafeMS: ms(roundUp(wait)), Varies: isEstimate, Replay: m.replay(longest)}
}

// toEntry returns how long a free lock takes to let a client in, from the start of a run.
func (m *measurer) toEntry() time.Duration {
	const latestArrival = time.Millisecond
	return m.holds.All[0].Acquire.ToEntry + latestArrival
}

// withLaterWaiters repeats a crash with waiters that arrive at odd phases of the lease, and returns the longest wait.
func (m *measurer) withLaterWaiters(c guarantee.Case, longest limit.Run, freed time.Duration) limit.Run {
	seed, acquire := longest.Seed, m.holds.All[0].Acquire
	c.Timed, c.At = true, (c.At + m.toEntry()).Truncate(time.Millisecond)
	for _, early := range []time.Duration{guarantee.ShortestWork, freed * 37 / 100, freed * 71 / 100} {
		c.Arrival = (c.At + max(freed-early-cmp.Or(acquire.ToGrant, acquire.ToEntry), 0)).Truncate(time.Millisecond)
		if run := m.play(c, seed); run.Hold != nil && run.Hold.Waited > longest.Hold.Waited {
			longest = run
		}
	}
	return longest
}

// waitBeforeReconnect measures for how long a client can stay away after an outage. Each outage but the first ends
// just after the try that reconnected in the run before, so the client waits for a whole pause. It returns 0 if the
// client never comes back.
func (m *measurer) waitBeforeReconnect() time.Duration {
	const outages = 3
	c := m.calm
	c.Kind, c.Timed, c.Work = guarantee.Down, true, guarantee.ShortestWork
	c.Length = time.Minute // the pauses of common clients have stopped growing by then
	var longest time.Duration
	for range outages {
		hold := m.play(c, 1).Hold
		if hold == nil || hold.Reconnected == 0 {
			return 0
		}
		longest = max(longest, hold.Reconnected-c.Length)
		c = c.With(hold.Reconnected.Truncate(time.Millisecond) + time.Millisecond)
	}
	return longest + longest/8 // for jitter
}

// roundUp returns the next time that has three digits.
func roundUp(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d > 1000*unit {
		unit *= 10
	}
	return (d + unit - 1) / unit * unit
}
