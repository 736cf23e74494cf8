package thresholds

import (
	"cmp"
	"math"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// This file computes a lease that meets all thresholds. It extrapolates from the measured limits, because most
// locks have their lease in their code, where simrun cannot change it. Times are in milliseconds.

// leaseMargin covers the precision of a search.
const leaseMargin = 1.02

// retryMargin covers the pause before a renewal's last try in an outage, which does not scale with the lease.
const retryMargin = 1.25

// leaseRange has the leases that meet the thresholds.
type leaseRange struct {
	least, most float64
	leastFor    string // what needs the least
}

func (r *leaseRange) needs(lease float64, what string) {
	if lease > r.least {
		r.least, r.leastFor = lease, what
	}
}

// adviseLease gives one fix to all missed thresholds that have none.
func (c Check) adviseLease(all []results.Threshold) {
	fix, lease := c.leaseFix(c.leasesThatMeet(all))
	for i, t := range all {
		if t.Status == results.ThresholdMissed && t.Fix == "" {
			all[i].Fix, all[i].FixLeaseMS = fix, lease
		}
	}
}

// lease returns the lease with which the limits were measured.
func (c Check) lease() float64 {
	return cmp.Or(c.Guarantee.LeaseMS, ms(guarantee.FaultFree(&c.Traits, c.Lock.Quorum).Lease))
}

func (c Check) leasesThatMeet(all []results.Threshold) leaseRange {
	const shortestLease = 200 // a shorter one looks like a wrong unit
	r := leaseRange{least: shortestLease, leastFor: "any lock", most: math.Inf(1)}
	r.needs(c.leaseForWork(), "the work")
	for _, t := range all {
		switch row, _ := c.Guarantee.Row(rowOfThreshold[t.Name]); {
		case row.Fault == results.Crash && row.WaitMS > 0: // what the wait adds to the lease may be fixed, or grow with it
			wait := t.NeededMS / leaseMargin
			r.most = min(wait-(row.WaitMS-c.lease()), wait*c.lease()/row.WaitMS)
		case t.Name == "wait": // it was not measured, but it lasts for at least a lease
			r.most = t.NeededMS / leaseMargin
		case row.TwoHolders != results.Beyond, t.Status == results.ThresholdMissed && t.Fix != "": // no lease decides it
		case row.WithWork:
			r.needs(c.leaseForFault(t.NeededMS, c.Guarantee.LimitOf(row))+c.Guarantee.MaxWorkMS, "the "+t.Name)
		default:
			r.needs(c.leaseForFault(t.NeededMS, c.Guarantee.LimitOf(row)), "the "+t.Name)
		}
	}
	return r
}

// leaseForWork returns the least lease with which the declared work passes.
func (c Check) leaseForWork() (lease float64) {
	if work, _ := c.Guarantee.Limit(guarantee.Work); work.BreaksMS > 0 && work.SafeMS > 0 && c.Lock.MaxHold == 0 {
		lease = c.Guarantee.MaxWorkMS * c.lease() / work.SafeMS // a cap counts renewals
	}
	if !c.Traits.HasRenewals() {
		lease = max(lease, (c.Guarantee.MaxWorkMS+ms(time.Duration(c.Traits.AcquireTime)))*10/9)
	}
	return lease
}

// leaseForFault returns a lease whose guarantee covers a fault of the needed length.
func (c Check) leaseForFault(needed float64, l results.Limit) float64 {
	stated := guarantee.FromMS(2 * needed) // a guarantee states only round times
	for ms(guarantee.RoundBelow(stated)) >= needed {
		stated = guarantee.RoundBelow(stated)
	}
	target, holds := ms(stated)*leaseMargin, max(l.SafeMS, l.BreaksMS/leaseMargin)
	isPolled := guarantee.FaultFree(&c.Traits, c.Lock.Quorum).Polled
	if l.Varies || isPolled { // chance or a poll has decided BreaksMS
		holds = l.SafeMS
	}
	used := max(c.lease()-holds, 0) // of the lease, when the fault begins
	added, scaled := target+used, target*c.lease()/holds
	endsBeforeRenewal := math.Abs(used-c.Guarantee.WorkMS) <= c.lease()*(leaseMargin-1)
	switch {
	case l.Varies && !isPolled:
		return max(added, scaled) * l.BreaksMS / l.SafeMS
	case !c.Traits.HasRenewals():
		return added
	case endsBeforeRenewal:
		return max(added, target+c.Guarantee.WorkMS)
	case l.Kind.IsOutage():
		return scaled * retryMargin
	}
	return scaled
}

// leaseFix advises the round lease in r that is nearest to the lock's own. If there is none, it says why.
func (c Check) leaseFix(r leaseRange) (fix string, lease float64) {
	lease, found := r.nearest(c.lease(), 1000)
	if !found && !c.Traits.RoundsDown {
		lease, found = r.nearest(c.lease(), 100)
	}
	pause, _ := c.Guarantee.Row(results.Pause)
	switch {
	case r.most < 100:
		return "no lease is short enough for that wait; let waiters try more often, or raise the threshold", 0
	case !found:
		return "the thresholds conflict: " + r.leastFor + " needs a lease of about " + guarantee.FormatMS(math.Ceil(r.least/100)*100) +
			", but the wait allows only about " + guarantee.FormatMS(math.Floor(r.most/100)*100) + "; relax one of them", 0
	case pause.WithWork && c.Lock.MaxWork == 0 && lease > c.lease():
		return "set the lease to " + guarantee.FormatMS(lease) + " plus your longest work, and " + c.askForWork() + r.bound(), 0
	case c.Traits.HasRenewals():
		return "set the lease to " + guarantee.FormatMS(lease) + ", also in each renewal, and renew after the same share of it as now", lease
	}
	return "set the lease to " + guarantee.FormatMS(lease), lease
}

// bound ends the advice of a lease whose length is still open. It is "" without the threshold wait.
func (r leaseRange) bound() string {
	if math.IsInf(r.most, 1) {
		return ""
	}
	return "; a lease above " + guarantee.FormatMS(math.Floor(r.most/100)*100) + " cannot meet the threshold wait"
}

// nearest returns the multiple of step in r that is nearest to a lease, and whether there is one.
func (r leaseRange) nearest(lease, step float64) (float64, bool) {
	least, most := math.Ceil(r.least/step)*step, math.Floor(r.most/step)*step
	return min(max(lease, least), most), least <= most
}
