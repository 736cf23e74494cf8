package advice

import (
	"cmp"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/tcp"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// This file computes the lease or the cap that helps a reference lock against a harm in one scenario.

// Fault is the name of a fault, or "" for none.
type Fault string

const (
	pause     Fault = "pause"
	partition Fault = "partition"
	clockJump Fault = "clock-jump"
	hang      Fault = "hang"
)

var nouns = map[Fault]string{pause: "pause", partition: "partition", clockJump: "clock jump", hang: "hang"}

var limits = map[Fault]string{pause: "paused-holder", partition: "cut-off", clockJump: "clock-skew"}

// IsKnown reports whether the formulas cover the fault.
func (f Fault) IsKnown() bool { return nouns[f] != "" }

// Numbers describe one lock in one scenario. Of a range, they hold the longest time.
type Numbers struct {
	Lease   time.Duration
	Renew   time.Duration // 0 if the lock never renews
	Cap     int           // 0 if the lock has none
	Work    time.Duration
	Travel  time.Duration // what the network adds to a hold
	Fault   Fault
	Length  time.Duration // of the fault
	LockOut time.Duration // as measured

	OnlyRollsBack bool // the runs had neither two holders nor a lock-out
}

// AgainstTwoHolders returns a lease that outlasts the fault with some room, or says that no number helps.
// Like the other methods, it returns nothing if the numbers do not explain the harm.
func (n Numbers) AgainstTwoHolders() []results.Tuning {
	const harm = results.AgainstTwoHolders
	switch {
	case n.Fault == hang && n.Cap > 0:
		return advise(harm, change{}, "the cap frees a hung holder's lock after %s, and a higher one only locks the others out for longer; fence the writes, as fenced-capped does",
			text.Duration(n.freedAfter(n.Cap)))
	case !n.lacksLease():
		return nil
	}
	return n.enough(harm)
}

// AgainstSlowStop returns the margin with which a lock that keeps its own deadline stops its holder in time. given is
// the margin that it has, or 0 for the default.
func AgainstSlowStop(lease, renew, given, stop time.Duration) []results.Tuning {
	margin := marginFor(stop)
	said := fmt.Sprintf("the work takes %s to stop, but gets only %s before its key expires; in package lock, pass WithDrift(0, %s)",
		text.Duration(stop), text.Duration(cmp.Or(given, times(lease, deadlineShare)).Round(time.Millisecond)), text.GoDuration(margin))
	if least := roundUp(times(margin+renew, room)); least > lease {
		said += " with a lease of " + text.Duration(least) + ", and keep the " + text.Duration(renew) + " between renewals"
	}
	return advise(results.AgainstTwoHolders, change{}, "%s", said)
}

func marginFor(stop time.Duration) time.Duration { return roundUp(times(stop, room)) }

// AgainstUnfinishedWork returns a cap that leaves the work some room.
func (n Numbers) AgainstUnfinishedWork() []results.Tuning {
	if !n.lacksCap() {
		return nil
	}
	return n.enough(results.AgainstUnfinishedWork)
}

// enough raises both the lease and the cap where they fall short, whenever the fault comes. A longer lease alone
// would let the holder run into its cap, and a higher cap alone would let it work on without its key.
func (n Numbers) enough(harm string) []results.Tuning {
	var c change
	var said string
	if gap, what := n.longestGap(); n.lacksLease() {
		c.lease, c.renew, said = n.leaseFor(times(gap, room)), n.Renew, "outlasts "+what
	}
	if stay, what := n.longestStay(); n.lacksCap() {
		c.renewals = n.capFor(times(stay, room))
		allows := "allows " + text.Duration(n.capTime(c.renewals))
		if said != "" {
			said += ", and " + allows + " for " + what
		} else {
			said = allows + "; the cap of " + text.Duration(n.capTime(n.Cap)) + " is too short for " + what
		}
	}
	if n.Fault == hang || n.Fault == partition && c.lease > 0 { // the key of a holder that cannot release stays longer
		said += "; the cost can be a longer lock-out"
	}
	return advise(harm, c, "%s", said)
}

func (n Numbers) lacksLease() bool {
	gap, _ := n.longestGap()
	return gap > 0 && n.leaseFor(gap) > n.Lease
}

func (n Numbers) lacksCap() bool {
	stay, _ := n.longestStay()
	return n.Cap > 0 && n.capFor(stay) > n.Cap
}

// longestStay returns how long a holder needs under the cap, and describes that. A hang that does more harm
// than a rollback does not count, because the cap is there to end it.
func (n Numbers) longestStay() (time.Duration, string) {
	work := "work of " + text.Duration(n.Work)
	if n.Fault == pause || n.Fault == hang && n.OnlyRollsBack {
		return n.Work + n.Length, work + " plus " + n.faultText()
	}
	return n.Work, work
}

func (n Numbers) faultText() string {
	return "the " + nouns[n.Fault] + " of " + text.Duration(n.Length)
}

// CausesInOtherLocks names why the lease would be too short for a lock that checks its release, and for one that
// also renews at the given interval.
func (n Numbers) CausesInOtherLocks(renew time.Duration) (causes []string) {
	if n.lacksLease() {
		causes = append(causes, "no-renewal")
	}
	if n.Renew = renew; n.Fault == hang { // the renewals go on, so the others wait as long as in a pause
		n.Fault = pause
	}
	if n.lacksLease() {
		causes = append(causes, limits[n.Fault])
	}
	return causes
}

// longestGap returns how much of the lease can pass without a renewal, and describes that.
func (n Numbers) longestGap() (time.Duration, string) {
	work, fault := "the work of "+text.Duration(n.Work), n.faultText()
	interval := " plus the " + text.Duration(n.Renew) + " between renewals"
	switch late := tcp.Arrival(n.Length); {
	case n.Renew == 0 && n.Fault == "":
		return n.Work, work
	case n.Renew == 0 && n.Fault == partition: // it can hit the reply to the acquire
		return n.Work + late, work + " plus " + fault + " and TCP's back-off"
	case n.Renew == 0:
		return n.Work + n.Length, work + " plus " + fault
	case n.Fault == partition:
		return max(n.Length+times(n.Renew, RetryMargin), late+n.Renew), fault + interval + " and TCP's back-off"
	case n.Fault == pause, n.Fault == clockJump:
		return n.Length + n.Renew, fault + interval
	}
	return 0, ""
}

// AgainstLockOut returns a lower cap or a shorter lease that still fits the work, or says that there is none.
func (n Numbers) AgainstLockOut() []results.Tuning {
	const harm = results.AgainstLockOut
	switch {
	case n.Fault == partition, n.Fault == hang && n.Renew == 0:
		return n.shorterLease()
	case n.Fault != hang:
		return nil
	case n.Cap == 0:
		return advise(harm, change{}, "no lease helps, because a hung holder keeps renewing; capped frees the lock, at the cost of two holders")
	}
	least := n.capFor(times(n.Work, room))
	if freed := n.freedAfter(least); least < n.Cap && freed < n.LockOut {
		return advise(harm, change{renewals: least}, "lowers the cap, and frees a hung holder's lock within %s, at the cost of two holders", text.Duration(freed))
	}
	return n.shorterLease()
}

// shorterLease aims at half of the lock-out, but leaves the work room in the lease and under the cap.
func (n Numbers) shorterLease() []results.Tuning {
	const (
		harm        = results.AgainstLockOut
		longestPoll = time.Second
	)
	share := float64(n.Renew) / float64(n.Lease)
	// The key outlives its last renewal by a lease. That renewal comes before the end of the work, or of the cap.
	leases, beyond := 1.0, n.Work+longestPoll
	effect := "shortens the lock-out of the clients that can reach Redis, but survives only shorter faults"
	if n.Fault == hang {
		leases, beyond = 1+float64(n.Cap)*share, 0
		effect = "frees a hung holder's lock sooner, at the cost of two holders"
	}
	lease := max(roundUp(times(min(n.LockOut, times(n.Lease, leases)), 0.5/leases)), n.leaseFor(times(n.Work, room)))
	if n.Cap > 0 {
		lease = max(lease, roundUp(times(n.Work+n.Travel, room/(float64(n.Cap+1)*share))))
	}
	if lease >= n.Lease || times(lease, leases)+beyond >= n.LockOut {
		return advise(harm, change{}, "no lease that fits the work of %s is sure to shorten this lock-out", text.Duration(n.Work))
	}
	return advise(harm, change{lease: lease, renew: roundUp(times(lease, share))}, "%s", effect)
}

func (n Numbers) capTime(renewals int) time.Duration { return time.Duration(renewals+1) * n.Renew }

// freedAfter returns when the key of a hung holder is gone: a lease after its last renewal.
func (n Numbers) freedAfter(renewals int) time.Duration {
	return time.Duration(renewals)*n.Renew + n.Lease
}

// capFor returns the least cap under which a holder can stay for d, also if -renew is printed in whole milliseconds.
func (n Numbers) capFor(d time.Duration) int {
	return max(1, int((d+n.Travel)/cmp.Or(n.Renew.Truncate(time.Millisecond), n.Renew, 1)))
}

// leaseFor returns the least lease on which a holder can rely for d. Some locks give up its last 1 %.
func (n Numbers) leaseFor(d time.Duration) time.Duration {
	return roundUp(time.Duration(leaseThrough(float64(d+n.Travel), deadlineShare)).Round(time.Microsecond))
}

func times(d time.Duration, factor float64) time.Duration {
	return time.Duration(float64(d) * factor).Round(time.Microsecond)
}

// roundUp keeps two digits, or whole seconds.
func roundUp(d time.Duration) time.Duration {
	unit := time.Millisecond
	for unit < time.Second && d > 100*unit {
		unit *= 10
	}
	return (d + unit - 1).Truncate(unit)
}

// change holds the numbers to set. A zero field stays as it was.
type change struct {
	lease, renew time.Duration
	renewals     int
}

// advise begins the sentence with the flags of the change.
func advise(harm string, c change, format string, args ...any) []results.Tuning {
	flags := ""
	if c.lease > 0 {
		flags += fmt.Sprintf("-lease %v ", c.lease)
	}
	if c.renew > 0 {
		c.renew = max(c.renew.Round(time.Millisecond), time.Millisecond)
		flags += fmt.Sprintf("-renew %v ", c.renew)
	}
	if c.renewals > 0 {
		flags += fmt.Sprintf("-cap %d ", c.renewals)
	}
	return []results.Tuning{{
		Against: harm, LeaseMS: float64(c.lease.Milliseconds()), RenewMS: float64(c.renew.Milliseconds()), Cap: c.renewals,
		Text: flags + fmt.Sprintf(format, args...),
	}}
}
