package measure

import (
	"cmp"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
)

// waitAfterCrash measures how long B can wait if A crashes when its key has most time left.
func (m *measurer) waitAfterCrash() results.Limit {
	w := crashWait{measurer: m, c: m.strongestCrash(), freed: guarantee.LongestTime}
	var pause, lastFreed time.Duration
	varies := func() bool { return m.holds.Margin > 0 || lastFreed-w.freed > guarantee.ShortestWork }
	for seed := uint64(1); seed <= limit.Draws || varies() && seed <= limit.JitterDraws; seed++ {
		run := m.play(w.c, seed)
		switch {
		case run.Hold == nil || run.Hold.Waited == 0 && run.Doubt() != "" && !m.traits.HasNoLease():
			return results.Limit{Kind: w.c.Kind, Unknown: cmp.Or(run.Doubt(), limit.NobodyEntered)}
		case run.Hold.Waited == 0:
			return results.Limit{Kind: w.c.Kind, Harm: check.LockedOut, Replay: m.replay(run)}
		case run.Hold.Waited > w.waited:
			w.longest, w.waited = run, run.Hold.Waited
		}
		pause, w.freed = max(pause, run.Hold.Pause), min(w.freed, cmp.Or(run.Hold.Freed, run.Hold.Waited))
		lastFreed = max(lastFreed, run.Hold.Freed)
	}
	isEstimate, freed := varies(), w.freed
	if isEstimate { // if TTLs are spread evenly, this covers the longest for all but one lock in a hundred
		longest := cmp.Or(lastFreed, w.waited)
		freed = longest + (longest-freed)/4
	}
	if lastFreed > 0 { // the case may not repeat all that has led to the longest TTL
		freed = max(freed, m.strongest.Longest-guarantee.ShortestWork)
	}
	if m.Lock.Permits <= 1 {
		pause = w.longestPause(pause)
	}
	// The crash may come a little earlier, and a pause with jitter may be longer than any that these runs have.
	wait := max(w.waited, freed+pause+pause/8) + guarantee.ShortestWork + m.toEntry()
	return results.Limit{Kind: w.c.Kind, SafeMS: ms(roundUp(wait)), Varies: isEstimate, Replay: m.replay(w.longest)}
}

// strongestCrash returns the case in which A crashes when its key has most time left.
func (m *measurer) strongestCrash() guarantee.Case {
	c := m.calm
	c.Kind, c.At = guarantee.Crash, (m.strongest.Strongest + guarantee.ShortestWork/2).Truncate(time.Millisecond)
	if c.Work = c.At + guarantee.ShortestWork; !c.Polled {
		c.EarlierHolds = m.strongest.EarlierHolds()
	}
	if c.EarlierHolds > 0 && !m.strongest.IsBrief {
		c.Work = max(c.Work, moment.LongWork(m.hangWork, c.Lease))
	}
	return c
}

// crashWait has the longest wait so far after one crash.
type crashWait struct {
	*measurer
	c             guarantee.Case
	longest       limit.Run
	waited, freed time.Duration // from the crash until B entered in that run, and until the key is gone
}

// longestPause returns by how much a waiter can miss the end of the key. fresh is the longest pause of one that has
// come just before the crash.
func (w *crashWait) longestPause(fresh time.Duration) time.Duration {
	// A waiter may ask just before the key expires, and then pause. But one that sleeps until the expiry is never late.
	isPrompt := func(pause time.Duration, waits ...time.Duration) bool {
		for _, wait := range waits {
			if w.waited-w.freed < pause/8 {
				w.withWaiter(wait)
			}
		}
		return w.waited-w.freed < pause/8
	}
	if fresh > w.lease()/50 && w.holds.Margin == 0 && isPrompt(fresh, guarantee.ShortestWork, w.freed*37/100, w.freed*71/100) {
		return 2 * (w.waited - w.freed)
	}
	// It has a hundred of its pauses to back off, or more if the work is long, and again as long as they grow.
	const longestQueue = 10 * time.Minute
	pause, wait := fresh, time.Duration(0)
	for w.traits.Waits && pause > 0 && wait < max(longestQueue, w.watchedWork) {
		wait = min(max(100*pause, min(w.watchedWork, 1000*pause)), max(longestQueue, w.watchedWork))
		later := w.withWaiter(wait)
		if later <= pause+pause/8 {
			break
		}
		pause = later
	}
	if pause > fresh && isPrompt(pause, wait*71/100, wait*87/100) {
		return fresh
	}
	return pause
}

// withWaiter repeats the crash with a waiter that has waited for some time when the key expires. It returns the longest
// pause of that waiter.
func (w *crashWait) withWaiter(wait time.Duration) time.Duration {
	c, acquire := w.calm, w.holds.All[0].Acquire
	c.Kind, c.Timed, c.Work = guarantee.Crash, true, 3*guarantee.ShortestWork/2
	c.At = (guarantee.ShortestWork/2 + w.toEntry()).Truncate(time.Millisecond)
	// The first key of a hold will do, because only the waiter counts.
	freed := w.freed
	if w.strongest.Lease > 0 && !c.Polled {
		freed = min(freed, w.lease()-guarantee.ShortestWork/2)
	}
	c.Arrival = (c.At + max(freed-wait-cmp.Or(acquire.ToGrant, acquire.ToEntry), 0)).Truncate(time.Millisecond)
	c.Back = max(wait-freed, 0).Truncate(time.Millisecond)
	run := w.play(c, 1)
	if run.Hold == nil || run.Hold.Waited == 0 {
		return 0
	}
	lag := run.Hold.Waited - cmp.Or(run.Hold.Freed, freed+c.Back)
	if w.freed+lag > w.waited {
		if w.waited = w.freed + lag; freed >= w.freed-guarantee.ShortestWork {
			w.longest = run
		}
	}
	return run.Hold.Pause
}

// toEntry returns how long a free lock takes to let a client in, from the start of a run.
func (m *measurer) toEntry() time.Duration {
	const latestArrival = time.Millisecond
	return m.holds.All[0].Acquire.ToEntry + latestArrival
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
