package engine

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// This file lets a client rest between two acquires. A real caller may ask again at any time, so such a run is
// a true one.

const (
	// waitBeforeRest is for how long a client asks before it rests although it might succeed. It outlasts
	// go-redis's timeouts, and the short faults of the built-in scenarios.
	waitBeforeRest = 20 * time.Second
	// waitBetweenRests is the limit of its acquires from then on, if rests have a fixed length.
	waitBetweenRests = 400 * time.Millisecond
	// LongLease is the lease beyond which a client asks no more often in each lease than it does in a usual one.
	LongLease = 2 * time.Minute
)

// afterRefusal lets a client rest before its next acquire. took is how long the last one lasted.
func (r *Rests) afterRefusal(a *Actor, waited, took time.Duration) {
	if r == nil {
		return
	}
	r.mu.Lock()
	r.noteSkippedLockOut()
	r.mu.Unlock()
	var d time.Duration
	restsInNextAcquire := r.length == 0 && r.inAcquire && r.polls.AreFast() && took > RetryPause
	isFutile, isBlocked := r.outlook(a.Name)
	switch {
	case countsTries(a.scenario): // its outage would end before the last try
	case isFutile && restsInNextAcquire:
	case isFutile && a.scenario.Client.Attempts == 0:
		_, d = r.untilChange(a.Name, false, took, nil)
	case r.awakeFor(waited) > 0:
	case isBlocked && r.lease > LongLease:
		stretch := float64(r.lease) / float64(history.UsualLease)
		d = r.untilTurn(a.Name, max(r.length, times(took+RetryPause, stretch)))
	case r.length > 0 && !r.hasJustTurned():
		d = r.length
		a.driver.Spend(d)
	}
	r.record(a.Name, a.Emit, d)
}

// outlook reports whether a client's next tries would show nothing, and whether the key or a fault is in its way.
func (r *Rests) outlook(client string) (isFutile, isBlocked bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	isBlocked = r.oneKey && (r.owner != "" || r.isHit(history.Process(client)))
	return !r.numbered && len(r.mayRest(client, false)) > 0, isBlocked
}

// hasJustTurned reports whether the key may have become free since a client's last request.
func (r *Rests) hasJustTurned() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.oneKey && r.clock.Now()-r.turned < waitBeforeRest
}

// untilTurn rests until the key changes hands, a fault ends or a planned moment is near, but at most for longest.
// The polls of others do not end it, even if they write.
func (r *Rests) untilTurn(client string, longest time.Duration) time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	began, turned, pause := r.clock.Now(), r.turned, max(r.pause, RetryPause)
	rng := r.waiters[client].rng
	lead := pausesAwake*pause + time.Duration(rng.Int64N(int64(pause))) // or all waiters would wake in one instant
	for r.turned == turned && !Closed(r.over) {
		left := min(began+longest, r.nextMoment(nil, pause)-lead) - r.clock.Now()
		if left <= pause {
			break
		}
		r.sleep(left, r.over, rng)
	}
	return r.clock.Now() - began
}

// beforeAcquire notes an acquire that [Rests.limitWait] or [Rests.timeout] may shorten in a lock-out.
func (r *Rests) beforeAcquire(waits bool) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.length > 0 || waits && r.shortensTimeout() {
		r.noteSkippedLockOut()
	}
}

// limitWait returns the limit of the next acquire, for a client that has waited so long already.
func (r *Rests) limitWait(usual, waited time.Duration) time.Duration {
	if r == nil || r.length == 0 {
		return usual
	}
	return min(usual, max(r.awakeFor(waited), waitBetweenRests))
}

// awakeFor returns how much longer a client must ask before it rests although it might succeed.
func (r *Rests) awakeFor(waited time.Duration) time.Duration {
	return max(waitBeforeRest-waited, r.truePollsLeft())
}
