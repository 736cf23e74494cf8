package attempt

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// This file holds the tolerances of the rules. Each time is a share of the lease or of the latency, unless
// it comes from go-redis. Package history has the tolerances that other packages share.

const (
	// Pattern is how often something must happen before it is no accident.
	Pattern = 3

	// LongestRetryPause is how long a client may pause between two tries to reach Redis. go-redis
	// pauses for up to half a second.
	LongestRetryPause = int64(time.Second)
)

// Drift is by how much a lock may misjudge the end of its lease. Redlock allows for 1 %.
func (h *Hold) Drift() int64 { return h.Life / 100 }

// Margin is the least time before the end of a lease at which a careful lock stops its holder.
func (h *Hold) Margin() int64 { return h.Drift() / 2 }

// ShortOutage is the longest outage that a renewing lock must outlast. A lock that renews after four
// fifths of its lease has no more time.
func (h *Hold) ShortOutage() int64 { return h.Life / 5 }

// SlowNetwork reports whether the usual latency can take up the time that a lock has to renew.
func (h *Hold) SlowNetwork() bool { return h.Header.Exchange() > h.ShortOutage() }

// LongestRenewalPause is the longest time between two renewals that a rule assumes of an unknown lock.
// With more of its lease left, a lock has no reason to give up.
func LongestRenewalPause(lease int64) int64 { return lease / 2 }

// LastMoments is the end of a lease in which a lock may stop its holder for safety. Locks keep a margin
// of about a tenth.
func (h *Hold) LastMoments() int64 { return h.Life / 6 }

// RenewalTime is the least time in which a lock can see that a fault is over, and then renew.
func (r *Run) RenewalTime() int64 { return 2 * r.Grace }

// FairTurn is how long a fair lock may wait for one silent waiter. Redisson waits for 5 s of a 30 s lease.
func (r *Run) FairTurn() int64 { return r.LeaseTime() / 6 }

// HandOver is the longest time from a release to the grant that it causes: the release, its message, a
// try, and the load of a script.
func (r *Run) HandOver() int64 { return 4 * r.Header.Trip() }

// LongestLockOut is how long one fault may keep a sound lock from working. It can leave a key that was
// just renewed, and then a waiter's entry for as long again.
func (r *Run) LongestLockOut() int64 { return 2 * r.LeaseTime() }

// TooShort and tooLong report whether a key's life suggests a wrong unit. That is off by a factor of
// 1,000, while a lock may round its lease, or choose another.
func (r *Run) TooShort(life int64) bool {
	if r.IsBelowDeclared(life) { // the lock may well work with the lease that it takes
		return r.Header.Traits.Lease <= int64(history.ShortestLease)
	}
	return life > 0 && life <= max(r.Header.Lease/200, min(r.Header.Lease/10, int64(history.ShortestLease)))
}

func (r *Run) TooLong(life int64) bool {
	return life > max(2*r.Header.Lease, r.Header.Traits.Longest())
}

// IsBelowDeclared reports whether a key's life is the lock's usual one, and less than half of the declared lease.
func (r *Run) IsBelowDeclared(life int64) bool {
	t := r.Header.Traits
	return t != nil && t.Fixed && t.Lease < t.Declared/2 && IsUsualLife(life, t)
}

// IsUsualLife reports whether a key's life is the one that the probe saw. A lock may add a random part.
func IsUsualLife(life int64, t *history.Traits) bool {
	return t != nil && max(life-t.Lease, t.Lease-life) <= t.Lease/4
}

// MostOf is the part of a wait that a sleeping waiter spends in one pause. It may try at the start.
func MostOf(wait int64) int64 { return wait * 3 / 4 }

// startUp is how long after a process's start the tasks that its constructor did not wait for may send requests.
const startUp = int64(time.Second)
