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

// adviseLease gives one fix to all missed thresholds that have none.
func (c Check) adviseLease(all []results.Threshold) {
	fix, lease := c.leaseFix(c.Leases(all))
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

// Leases estimates those with which the lock meets some judged thresholds, and finishes its declared work.
func (c Check) Leases(all []results.Threshold) Leases {
	r := anyLease()
	r.needs(c.leaseForWork(), Work)
	for _, t := range all {
		switch row, _ := c.Guarantee.Row(rowOfThreshold[t.Name]); {
		case LimitsWait(t.Name) && (t.Name == "wait" || t.Fix == ""):
			r.allows(c.leaseForWait(t.NeededMS, row), t.Name)
		case t.Status == results.ThresholdMissed && t.Fix != "", LimitsWait(t.Name): // no lease decides it
		case t.Name == "data":
			if limit := c.dataLimit(); limit.BreaksMS > 0 {
				r.needs(c.leaseForFault(t.NeededMS, limit), t.Name)
			}
		case row.TwoHolders != results.Beyond:
		case row.WithWork:
			r.needs(c.leaseForFault(t.NeededMS, c.Guarantee.LimitOf(row))+c.Guarantee.MaxWorkMS, t.Name)
		default:
			r.needs(c.leaseForFault(t.NeededMS, c.Guarantee.LimitOf(row)), t.Name)
		}
	}
	return r
}

// leaseForWait returns a lease with which the others wait no longer than needed.
func (c Check) leaseForWait(needed float64, row results.GuaranteeRow) float64 {
	wait := needed / leaseMargin
	if row.WaitMS == 0 { // it was not measured, but it lasts for at least a lease
		return wait
	}
	// What the wait adds to the lease may be fixed, or grow with it.
	added, scaled := wait-(row.WaitMS-c.lease()), wait*c.lease()/row.WaitMS
	if capCountsRenewals := c.Traits.Cap.Lease > 0 || c.Lock.Spec; row.Fault == results.LongWork && c.Traits.HasRenewals() && capCountsRenewals {
		return scaled
	}
	return min(added, scaled)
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

// leaseFix advises a lease in r. If there is none, it says why.
func (c Check) leaseFix(r Leases) (fix string, lease float64) {
	units := []float64{1000, 100}
	if c.Traits.RoundsDown {
		units = units[:1]
	}
	lease, found := r.Pick(c.lease(), units...)
	pause, _ := c.Guarantee.Row(results.Pause)
	switch {
	case r.Most < 100 && r.MostFor == "hang":
		return "no lease is short enough for that hang; lower the cap, or raise the threshold", 0
	case r.Most < 100:
		return "no lease is short enough for that wait; let waiters try more often, or raise the threshold", 0
	case !found:
		needs := "any lock"
		if r.LeastFor != "" {
			needs = "the " + r.LeastFor
		}
		return "the thresholds conflict: " + needs + " needs a lease of about " + guarantee.FormatMS(math.Ceil(r.Least/100)*100) +
			", but the " + r.MostFor + " allows only about " + r.mostText() + "; relax one of them", 0
	case pause.WithWork && c.Lock.MaxWork == 0 && lease > c.lease():
		fix = "set the lease to " + guarantee.FormatMS(lease) + " plus your longest work, and " + c.askForWork()
		if r.MostFor != "" {
			fix += "; a lease above " + r.mostText() + " cannot meet the threshold " + r.MostFor
		}
		return fix, 0
	case c.Traits.HasRenewals():
		return "set the lease to " + guarantee.FormatMS(lease) + ", also in each renewal, and renew after the same share of it as now", lease
	}
	return "set the lease to " + guarantee.FormatMS(lease), lease
}

func (r Leases) mostText() string { return guarantee.FormatMS(math.Floor(r.Most/100) * 100) }
