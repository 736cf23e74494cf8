package measure

import (
	"cmp"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// waitAfterCrash measures how long B can wait if A crashes when its key has most time left.
func (m *measurer) waitAfterCrash(w weakness) results.Limit {
	c := w.Case
	c.Kind, c.At = guarantee.Crash, (w.hold.Strongest + guarantee.ShortestWork/2).Truncate(time.Millisecond)
	c.Work = c.At + guarantee.ShortestWork
	var longest caseRun
	var pause, lastFreed time.Duration
	freed := guarantee.LongestTime
	varies := func() bool { return w.margin > 0 || lastFreed-freed > guarantee.ShortestWork }
	for seed := uint64(1); seed <= Seeds || varies() && seed <= jitterSeeds; seed++ {
		run := m.play(c, seed)
		switch {
		case run.hold == nil || run.hold.Waited == 0 && run.unknown != "" && !m.traits.HasNoLease():
			return results.Limit{Kind: c.Kind, Unknown: cmp.Or(run.unknown, nobodyEntered)}
		case run.hold.Waited == 0:
			return results.Limit{Kind: c.Kind, Harm: check.LockedOut, Replay: m.replay(run.trial)}
		case longest.hold == nil || run.hold.Waited > longest.hold.Waited:
			longest = run
		}
		pause, freed = max(pause, run.hold.Pause), min(freed, cmp.Or(run.hold.Freed, run.hold.Waited))
		lastFreed = max(lastFreed, run.hold.Freed)
	}
	isEstimate := varies()
	if isEstimate { // if TTLs are spread evenly, this covers the longest for all but one lock in a hundred
		lastFreed = cmp.Or(lastFreed, longest.hold.Waited)
		freed = lastFreed + (lastFreed-freed)/4
	}
	// A waiter may ask just before the key expires, and then pause. But one that sleeps until the expiry is never late.
	isPrompt := func() bool { return longest.hold.Waited-freed < pause/8 }
	if !isEstimate && isPrompt() && pause > w.lease/50 && m.Lock.Permits <= 1 {
		if longest = m.withLaterWaiters(longest, freed); isPrompt() {
			pause = 2 * (longest.hold.Waited - freed)
		}
	}
	// The crash may come a little earlier, and a pause with jitter may be longer than any that these runs have.
	wait := max(longest.hold.Waited, freed+pause+pause/8) + guarantee.ShortestWork + w.hold.Entered
	return results.Limit{Kind: c.Kind, SafeMS: ms(roundUp(wait)), Varies: isEstimate, Replay: m.replay(longest.trial)}
}

// withLaterWaiters repeats a crash with waiters that arrive at odd phases of the lease, and returns the longest wait.
func (m *measurer) withLaterWaiters(longest caseRun, freed time.Duration) caseRun {
	c, seed := longest.Case, longest.seed
	c.Timed, c.Rivals, c.At = true, 1, (c.At + longest.hold.Entered).Truncate(time.Millisecond)
	for _, early := range []time.Duration{guarantee.ShortestWork, freed * 37 / 100, freed * 71 / 100} {
		c.Arrival = (c.At + max(freed-early-m.acquireTime, 0)).Truncate(time.Millisecond)
		if run := m.play(c, seed); run.hold != nil && run.hold.Waited > longest.hold.Waited {
			longest = run
		}
	}
	return longest
}

// waitBeforeReconnect measures for how long a client can stay away after an outage. Each outage but the first ends
// just after the try that reconnected in the run before, so the client waits for a whole pause. It returns 0 if the
// client never comes back.
func (m *measurer) waitBeforeReconnect(seed uint64) time.Duration {
	const outages = 3
	c := m.calm
	c.Kind, c.Failure, c.Timed, c.Work = guarantee.Reset, guarantee.Down, true, guarantee.ShortestWork
	c.Length = time.Minute // the pauses of common clients have stopped growing by then
	var longest time.Duration
	for range outages {
		hold := m.play(c, seed).hold
		if hold == nil || hold.Reconnected == 0 {
			return 0
		}
		longest = max(longest, hold.Reconnected-c.Length)
		c = with(c, hold.Reconnected.Truncate(time.Millisecond)+time.Millisecond)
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
