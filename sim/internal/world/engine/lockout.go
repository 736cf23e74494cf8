package engine

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// lockOut follows a key that outlives its lease and its holder. Once waiters have been refused beyond the
// scenario's bound, further polls prove no more, so even a run with true polls skips them.
type lockOut struct {
	bound     time.Duration // 0 if the run skips none
	since     time.Duration // the end of the lease, or of the latest hold or fault
	skipped   bool          // a waiter has rested during the present lock-out
	overslept bool          // a client has ended such a lock-out, and with all polls might have done so sooner
}

// followLockOut runs before [Rests] takes an event.
func (r *Rests) followLockOut(e *history.Event) {
	l, at := &r.lockOut, time.Duration(e.At)
	switch e.Kind {
	case history.Locked, history.Renewed, history.Shortened, history.Unlocked:
		l.overslept = l.overslept || l.skipped
		l.since, l.skipped = at+r.lease, false
	case history.Expired:
		l.skipped = l.skipped && !r.oneKey // with one key, the waiters were awake for this
	case history.Released, history.Crashed, history.Over:
		l.since = max(l.since, at)
	}
}

// lockedOutFor returns for how long a lock-out has been proven.
func (r *Rests) lockedOutFor() time.Duration {
	if r.owner == "" || len(r.victims) > 0 || r.lockOut.bound == 0 {
		return 0
	}
	proven := r.clock.Now() - r.lockOut.since - r.lockOut.bound - waitBeforeRest
	if proven <= 0 {
		return 0
	}
	for _, w := range r.waiters {
		if w.latest == history.Acquired {
			return 0
		}
	}
	return proven
}

// skipsLockOut reports whether a run with full polling may skip polls now, because a lock-out is proven.
func (r *Rests) skipsLockOut() bool { return r.confirms && r.lockedOutFor() > 0 }

// noteSkippedLockOut must run before a waiter acts on [Rests.truePollsDue]. The mutex is held.
func (r *Rests) noteSkippedLockOut() { r.lockOut.skipped = r.lockOut.skipped || r.skipsLockOut() }

// truePollsDue returns how many polls the waiters must still send before any is skipped.
func (r *Rests) truePollsDue() int {
	if r.skipsLockOut() {
		return 0
	}
	return r.truePolls - r.polled
}
