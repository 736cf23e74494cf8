//go:build ci

package gates

import (
	"math"
	"time"

	"github.com/lockchaos/simrun/internal/base/tcp"
)

// This file has those formulas of docs/choosing.md that decide whether a drawn invariant holds.

const (
	travel = 50 * time.Millisecond // the margin of every boundary
	never  = 1000 * time.Hour
)

// numbers are those with which a lock runs.
type numbers struct {
	lease, work time.Duration
	renew       time.Duration // 0 for a lock that never renews
	renewals    int           // 0 without a cap
	retry       time.Duration // within which a waiter notices a free key
}

// invariant forbids two holders through a pause and a partition, which hit different holders.
type invariant struct {
	pause, partition time.Duration // partition may be 0
	mustFinish       bool          // it also forbids rollbacks
}

func (n numbers) capTime() time.Duration {
	if n.renewals == 0 {
		return never
	}
	return time.Duration(n.renewals+1) * n.renew
}

// hold is how long a holder works without a fault.
func (n numbers) hold() time.Duration { return min(n.work, n.capTime()) }

// worstMoment is just before the first renewal, or before the end of the work if that comes earlier.
func (n numbers) worstMoment() time.Duration {
	if n.renew == 0 {
		return 0 // all moments are alike
	}
	return min(n.renew, n.work) - time.Millisecond
}

// overstay returns for how long a holder stays after its key has expired, if the faults begin at t.
// It is negative if the key lasts.
func (n numbers) overstay(pause, partition, t time.Duration) time.Duration {
	if n.renew == 0 {
		return n.work + pause - n.lease // a partition adds nothing
	}
	expiry := t.Truncate(n.renew) + n.lease
	return max(t+pause, min(t+partition, n.hold())) - expiry
}

// holds reports whether the invariant holds at every moment, beyond the margins.
func (i invariant) holds(n numbers) bool {
	partition := i.partition
	if partition > 0 {
		partition = max(partition+n.renew/4, tcp.Arrival(partition)) // for a renewal to reach Redis
	}
	finishes := n.work+i.pause < n.capTime()-travel
	// A partition that holds back the grant uses up the lease as a pause does.
	pause := max(i.pause, tcp.Arrival(i.partition))
	return n.overstay(pause, partition, n.worstMoment()) < -travel && (finishes || !i.mustFinish)
}

// breaksAt reports whether faults that begin at t break the invariant, beyond the margins.
func (i invariant) breaksAt(n numbers, t time.Duration) bool {
	rollsBack := n.work+i.pause > n.capTime()+travel
	return t < n.hold() && (n.overstay(i.pause, i.partition, t) > n.retry+travel || rollsBack && i.mustFinish)
}

// chance returns the share of the moments from 0 to end at which the faults break the invariant.
func (i invariant) chance(n numbers, end time.Duration) float64 {
	const moments = 200
	breaking := 0
	for k := range time.Duration(moments) {
		if i.breaksAt(n, end*k/moments) {
			breaking++
		}
	}
	return float64(breaking) / moments
}

// seedsToShow returns how many seeds miss a violation with this chance less than once in 100,000 times.
func seedsToShow(chance float64) int {
	return int(math.Ceil(math.Log(1e-5) / math.Log(1-min(chance, 0.99))))
}
