package engine

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// This file decides when a rest may begin, and when it must end; see [Rests].

// untilChange rests until shortly before the next planned moment, or until something else changes. It returns who
// has rested, and for how long. It ends at a random point of the waiter's cycle, which is a pause or a whole acquire.
func (r *Rests) untilChange(client string, inAcquire bool, cycle time.Duration, early <-chan struct{}) ([]*waiter, time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.noteSkippedLockOut()
	waiters := r.mayRest(client, inAcquire)
	if len(waiters) == 0 {
		return nil, 0
	}
	pause, rng := r.pause, waiters[0].rng
	if !inAcquire {
		pause, early = max(pause, RetryPause), r.over // an acquire goes on until its deadline
	}
	lead := pausesAwake*pause + time.Duration(rng.Int64N(int64(max(pause, cycle))))
	began := r.clock.Now()
	left := func() time.Duration { return r.nextMoment(waiters, pause) - lead - r.clock.Now() }
	setResting(waiters, true)
	for woken := false; !woken && left() > pause; {
		woken = r.sleep(left(), early, rng)
	}
	setResting(waiters, false)
	return waiters, r.clock.Now() - began
}

func setResting(waiters []*waiter, resting bool) {
	for _, w := range waiters {
		w.resting = resting
	}
}

// mayRest returns the waiters that rest if a thread or a process does. It returns none if any thread must stay awake.
func (r *Rests) mayRest(client string, inAcquire bool) (waiters []*waiter) {
	if r.truePollsDue() > 0 || r.isHit(history.Process(client)) {
		return nil
	}
	if needsLockOut := !r.oneKey || inAcquire && r.testsRaces; needsLockOut && r.lockedOutFor() == 0 {
		return nil
	}
	for _, w := range r.threads[client] {
		switch waits := inAcquire == (w.deadline > 0); {
		case waits && r.isRefused(w):
			waiters = append(waiters, w)
		case waits, w.latest == history.Releasing, w.latest == history.Acquired && r.holderHasTimers:
			return nil
		}
	}
	return waiters
}

// isHit reports whether a fault hinders a process or the server.
func (r *Rests) isHit(process string) bool {
	for _, victim := range r.victims {
		if victim == "" || victim == process {
			return true
		}
	}
	return false
}

// isRefused reports whether a waiter is refused again and again.
func (r *Rests) isRefused(w *waiter) bool {
	taken := r.owner != "" && (r.owner != w.name || r.ownerAskedAgain || r.polls.AreFast())
	return taken && !w.resting && w.polls >= pollsBeforeRest
}

// nextMoment returns the earliest moment for which waiters must be awake. It may have just passed.
func (r *Rests) nextMoment(waiters []*waiter, pause time.Duration) time.Duration {
	now := r.clock.Now()
	r.planned = slices.DeleteFunc(r.planned, func(at time.Duration) bool { return at+pausesAwake*max(r.pause, RetryPause) < now })
	moments := slices.Concat(r.planned, r.expiry)
	if r.longest > 0 {
		moments = append(moments, now.Truncate(r.longest), now.Truncate(r.longest)+r.longest)
	}
	passed := func(at time.Duration) bool { return at+pausesAwake*pause < now }
	moments = slices.DeleteFunc(moments, passed)
	for _, w := range waiters {
		if w.deadline > 0 && !(r.polls.Forever && passed(w.deadline)) {
			moments = append(moments, w.deadline)
		}
	}
	if len(moments) == 0 { // the run is past its limit, and its end is a change
		return now + r.lease
	}
	return slices.Min(moments)
}

// sleep waits without the mutex, and reports whether a change or early has cut that short.
func (r *Rests) sleep(d time.Duration, early <-chan struct{}, rng *rand.Rand) (woken bool) {
	if r.changed == nil {
		r.changed = make(chan struct{})
	}
	changed, timer := r.changed, time.NewTimer(d)
	defer timer.Stop()
	r.mu.Unlock()
	defer r.mu.Lock()
	select {
	case <-timer.C:
		return false
	case <-changed:
	case <-early:
	}
	time.Sleep(time.Duration(1 + rng.Int64N(int64(time.Millisecond)))) // leaves the instant of the change
	return true
}
