package advice

import (
	"math"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/lockinfo"
)

// This file computes the leases of a reference lock by the formulas of docs/choosing.md. Times are in milliseconds.

// Needs is what a service needs of its lock.
type Needs struct {
	lockinfo.Thresholds
	LongestWork time.Duration
	Rollback    time.Duration // how long cancelled work takes to stop; 0 for the usual
}

// Reference is a reference lock for some needs, with all its numbers but the lease. They grow with the lease.
type Reference struct {
	lockinfo.Design
	Needs
	RenewalsPerLease int // 0 if it never renews
	Cap              int // 0 if it has none
}

const (
	travel      = 30   // round trips, and the usual rollback
	longestPoll = 1125 // of a waiter that no message wakes, with its jitter

	// searchLead is the factor by which the search exceeds a fault that it confirms.
	searchLead = 1.005
)

// Leases returns those with which the lock meets the thresholds, and finishes its work. They leave room for the
// precision of the search, which must be able to confirm each of them.
func (l Reference) Leases() Leases {
	r := AnyLease()
	for _, name := range l.Declared() {
		switch length := ms(l.Of(name)); name {
		case "pause":
			r.Needs(l.leaseForPause(length*searchLead), name)
		case "outage":
			r.Needs(l.leaseForOutage(length*searchLead), name)
		case "clock-jump":
			r.Needs(l.leaseForJump(length*searchLead), name)
		case "data":
			r.Needs(l.leaseForData(length*searchLead), name)
		case "wait":
			r.Allows(l.leaseForWait(length), name)
		case "hang":
			r.Allows(l.leaseForHungWait(length/leaseMargin), name)
		}
	}
	r.Needs(l.leaseToFinish(ms(l.LongestWork+l.Pause)*searchLead), Work)
	r.Least, r.Most = threeDigits(r.Least, math.Ceil), threeDigits(r.Most, math.Floor)
	return r
}

// threeDigits rounds a positive and finite time in one direction.
func threeDigits(ms float64, round func(float64) float64) float64 {
	if ms <= 0 || math.IsInf(ms, 1) {
		return ms
	}
	unit := max(math.Pow(10, math.Floor(math.Log10(ms))-2), 1)
	return round(ms/unit) * unit
}

// interval returns the time between renewals as a share of the lease.
func (l Reference) interval() float64 { return 1 / float64(l.RenewalsPerLease) }

// margin returns the least that a lock with a deadline must give up, so that cancelled work stops before the key expires.
func (l Reference) margin() float64 {
	if !l.KeepsDeadline {
		return 0
	}
	return ms(marginFor(max(l.Rollback, guarantee.ShortestWork)))
}

// Margin returns the one that the lock needs at a lease, or 0 if its default is enough.
func (l Reference) Margin(lease float64) time.Duration {
	if l.margin() <= lease*deadlineShare {
		return 0
	}
	return guarantee.FromMS(l.margin())
}

// leaseBeforeDeadline is leaseThrough for a holder that gives up the end of its lease.
func (l Reference) leaseBeforeDeadline(gap, unavailable float64) float64 {
	return max(leaseThrough(gap, unavailable+deadlineShare), leaseThrough(gap+l.margin(), unavailable))
}

// leaseWithoutRenewal returns the lease that outlasts a time in which no renewal helps, whenever that begins.
func (l Reference) leaseWithoutRenewal(gap float64, through func(gap, unavailable float64) float64) float64 {
	lease := through(ms(l.LongestWork)+gap+travel, 0)
	if l.Renews {
		return min(lease, through(gap+travel, l.interval()))
	}
	return lease
}

// leaseToFinish returns the lease with which a holder may stay for some time.
func (l Reference) leaseToFinish(stay float64) (lease float64) {
	if !l.Renews {
		return stay + travel
	}
	if l.KeepsDeadline { // the first renewal must come before that
		lease = l.leaseBeforeDeadline(travel, l.interval())
	}
	if l.TakesCap {
		return max(lease, (stay+travel)/(float64(l.Cap+1)*l.interval()))
	}
	return lease
}

func (l Reference) leaseForPause(pause float64) float64 {
	if l.KeepsDeadline {
		return l.leaseWithoutRenewal(pause, l.leaseBeforeDeadline)
	}
	lease := l.leaseWithoutRenewal(pause, leaseThrough)
	if l.TakesCap { // if the cap comes during the pause, the holder must still roll back
		withRollback := l.leaseWithoutRenewal(pause+ms(l.Rollback), leaseThrough)
		return min(max(lease, l.leaseToFinish(ms(l.LongestWork)+pause)), withRollback)
	}
	return lease
}

func (l Reference) leaseForJump(jump float64) float64 {
	return l.leaseWithoutRenewal(jump, leaseThrough)
}

func (l Reference) leaseForOutage(outage float64) float64 {
	work, late := ms(l.LongestWork), withBackOff(outage)
	switch {
	case l.KeepsDeadline:
		return 0
	case !l.Renews:
		return work + late + travel
	}
	withRenewals := max(leaseThrough(outage+travel, RetryMargin*l.interval()), leaseThrough(late+travel, l.interval()))
	// The lock renews sooner after a late grant, unless that comes in the last part of the lease.
	return min(max(work+travel, leaseThrough(late+travel, deadlineShare)), withRenewals)
}

func (l Reference) leaseForHang(hang float64) float64 {
	stay := ms(l.LongestWork) + hang
	switch {
	case !l.Renews:
		return stay + travel
	case !l.TakesCap:
		return 0
	}
	return min(l.leaseToFinish(stay), l.leaseBeforeDeadline(stay+ms(l.Rollback)+travel, -float64(l.Cap)*l.interval()))
}

func (l Reference) leaseForData(fault float64) float64 {
	if l.Fences {
		return 0
	}
	l.Rollback = 0 // work that rolls back writes nothing
	return max(l.leaseWithoutRenewal(fault, leaseThrough), l.leaseForOutage(fault), l.leaseForHang(fault))
}

// leaseForWait returns the lease with which the others wait that long after a crash.
func (l Reference) leaseForWait(wait float64) float64 {
	if !l.Renews {
		return wait - longestPoll - travel
	}
	return wait - travel
}

// leaseForHungWait returns the one with which they wait that long after a hang, or 0 if there is none.
func (l Reference) leaseForHungWait(wait float64) float64 {
	switch {
	case !l.Renews:
		return l.leaseForWait(wait)
	case !l.TakesCap:
		return 0
	}
	return (wait + l.margin() - travel) / (1 + float64(l.Cap)*l.interval())
}

// Fit returns a reference lock with the renewals and the cap that suit some needs. It keeps the usual third of the
// lease between renewals, unless the lock needs another share to fit.
func Fit(design lockinfo.Design, needs Needs) Reference {
	best := Reference{Design: design, Needs: needs}
	if !design.Renews {
		return best
	}
	best = best.withRenewals(3)
	for _, perLease := range []int{5, 10, 2} {
		other := best.withRenewals(perLease)
		if width := best.Leases().Width(); width < room && other.Leases().Width() > max(1, leaseMargin*leaseMargin*width) {
			best = other
		}
	}
	return best
}

// withRenewals returns the lock with some renewals in each lease, and the cap that leaves it most leases. Of several
// caps that leave enough, it takes the nearest to the default of package lock.
func (l Reference) withRenewals(perLease int) Reference {
	const usualCap, highestCap, enough = 5, 100_000, 2
	if l.RenewalsPerLease = perLease; !l.TakesCap {
		return l
	}
	l.Cap = usualCap
	widest := l.Leases().Width()
	for distance := 1; distance < highestCap && widest < enough; distance += 1 + distance/100 {
		other := l
		for _, other.Cap = range []int{usualCap - distance, usualCap + distance} {
			if other.Cap > 0 && other.Leases().Width() > widest*1.01 {
				l, widest = other, other.Leases().Width()
			}
		}
	}
	return l
}
