package advice

import (
	"time"

	"github.com/lockchaos/simrun/internal/lockinfo"
)

// This file estimates the leases of a reference lock by the formulas of docs/choosing.md. Times are in milliseconds.

// Reference is a reference lock with all its numbers but the lease. They grow with the lease.
type Reference struct {
	lockinfo.Design
	RenewalsPerLease int // 0 if it never renews
	Cap              int // 0 if it has none
}

const (
	travel      = 30   // round trips, and the rollback
	longestPoll = 1125 // of a waiter that no message wakes, with its jitter
	longestStop = 21   // of cancelled work
)

// Leases estimates those with which the lock meets the thresholds, and finishes its work.
func (l Reference) Leases(longestWork time.Duration, t lockinfo.Thresholds) Leases {
	r, work := AnyLease(), ms(longestWork)
	for _, name := range t.Declared() {
		switch length := ms(t.Of(name)); name {
		case "pause":
			r.Needs(l.leaseForPause(work, length), name)
		case "outage":
			r.Needs(l.leaseForOutage(work, length), name)
		case "data":
			r.Needs(l.leaseForData(work, length), name)
		case "wait":
			r.Allows(l.leaseForWait(length, 0), name)
		case "hang":
			r.Allows(l.leaseForHang(length), name)
		}
	}
	switch stay := work + ms(t.Pause) + travel; {
	case !l.Renews:
		r.Needs(stay, Work)
	case l.TakesCap:
		r.Needs(stay/(float64(l.Cap+1)*l.interval()), Work)
	}
	return r
}

// interval returns the time between renewals as a share of the lease.
func (l Reference) interval() float64 { return 1 / float64(l.RenewalsPerLease) }

func (l Reference) leaseForPause(work, pause float64) float64 {
	var givenUp float64
	if l.KeepsDeadline {
		givenUp = deadlineShare
	}
	withoutRenewal := leaseThrough(work+pause+travel, givenUp)
	if !l.Renews {
		return withoutRenewal
	}
	return min(withoutRenewal, leaseThrough(pause+travel, givenUp+l.interval()))
}

func (l Reference) leaseForOutage(work, outage float64) float64 {
	late := withBackOff(outage)
	if !l.Renews {
		return work + late + travel
	}
	withRenewals := max(leaseThrough(outage+travel, RetryMargin*l.interval()), leaseThrough(late+travel, l.interval()))
	lease := min(max(work, late)+travel, withRenewals)
	if l.KeepsDeadline {
		return min(lease, longestStop/deadlineShare)
	}
	return lease
}

func (l Reference) leaseForData(work, fault float64) float64 {
	if l.Fences {
		return 0
	}
	lease := max(l.leaseForPause(work, fault), l.leaseForOutage(work, fault))
	if l.TakesCap { // for a hang
		return max(lease, leaseThrough(work+fault+travel, deadlineShare-float64(l.Cap)*l.interval()))
	}
	return lease
}

// leaseForWait returns the lease with which the others wait that long for a holder that still renews some times.
func (l Reference) leaseForWait(wait float64, renewals int) float64 {
	if !l.Renews {
		return wait - longestPoll - travel
	}
	return (wait - travel) / (1 + float64(renewals)*l.interval())
}

func (l Reference) leaseForHang(wait float64) float64 {
	if l.Renews && !l.TakesCap {
		return 0
	}
	return l.leaseForWait(wait, l.Cap)
}

// Fit returns a reference lock with the renewals and the cap that suit some requirements. It keeps the usual third of
// the lease between renewals, unless more of them are needed for the lock to fit.
func Fit(design lockinfo.Design, longestWork time.Duration, t lockinfo.Thresholds) Reference {
	if !design.Renews {
		return Reference{Design: design}
	}
	best := Reference{Design: design, RenewalsPerLease: 3}.withBestCap(longestWork, t)
	for _, renewals := range []int{5, 10} {
		more := Reference{Design: design, RenewalsPerLease: renewals}.withBestCap(longestWork, t)
		width, wider := best.Leases(longestWork, t).Width(), more.Leases(longestWork, t).Width()
		if width < room && wider > max(1, leaseMargin*leaseMargin*width) {
			best = more
		}
	}
	return best
}

// withBestCap returns the lock with the cap that leaves it most leases. Of several that leave enough, it takes the
// nearest to the default of package lock.
func (l Reference) withBestCap(longestWork time.Duration, t lockinfo.Thresholds) Reference {
	const usualCap, highestCap, enough = 5, 1000, 2
	if !l.TakesCap {
		return l
	}
	width := func(l Reference) float64 { return min(l.Leases(longestWork, t).Width(), enough) }
	l.Cap = usualCap
	for distance := 1; distance < highestCap; distance++ {
		for _, renewals := range []int{usualCap - distance, usualCap + distance} {
			if other := (Reference{l.Design, l.RenewalsPerLease, renewals}); renewals > 0 && width(other) > width(l)*1.01 {
				l = other
			}
		}
	}
	return l
}
