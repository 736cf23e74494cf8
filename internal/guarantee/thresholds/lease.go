package thresholds

import (
	"cmp"
	"math"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// This file says which lease meets all thresholds. Package advice computes it.

// BeyondLease returns the thresholds that no lock with this lease can meet. That needs no run. traits may be nil.
func BeyondLease(l lockinfo.Lock, traits *history.Traits, lease time.Duration) (missed []results.Threshold) {
	traits = cmp.Or(traits, &history.Traits{})
	hasOtherLease := traits.Endless || traits.TakesStandingKey || traits.Lease > 0 && !traits.Fixed
	if lease = cmp.Or(traits.FixedLease(), lease); lease <= 0 || hasOtherLease {
		return nil
	}
	for _, t := range thresholdsOf(l, results.ThresholdMissed, "") {
		switch needed, said := l.Thresholds.Of(t.Name), text.Duration(lease); {
		case advice.LimitsWait(t.Name) && lease >= needed:
			t.Reason, t.Fix = "others wait for the lease of "+said+" alone", "shorten the lease, or raise the threshold"
		case (t.Name == "pause" || t.Name == "clock-jump") && lease <= needed && traits.Keyed:
			t.Reason, t.Fix = "the lease of "+said+" ends during such a fault", "lengthen the lease, or lower the threshold"
		default:
			continue
		}
		t.Reason += ", and no baseline excuses that"
		missed = append(missed, t)
	}
	return missed
}

// adviseLease gives one fix to all missed thresholds that have none.
func (c Check) adviseLease(all []results.Threshold) {
	fix, lease := c.leaseFix(c.Leases())
	for i, t := range all {
		if t.Status == results.ThresholdMissed && t.Fix == "" {
			all[i].Fix, all[i].FixLeaseMS = fix, lease
		}
	}
}

// Leases estimates those with which the lock meets its thresholds, and finishes its declared work.
func (c Check) Leases() advice.Leases {
	r := advice.AnyLease()
	r.Needs(c.LeaseForWork(), advice.Work)
	for _, t := range c.judgeEach() {
		switch row, _ := c.Guarantee.Row(rowOfThreshold[t.Name]); {
		case advice.LimitsWait(t.Name) && (t.Name == "wait" || t.Fix == ""):
			r.Allows(c.LeaseForWait(t.NeededMS, row), t.Name)
		case t.Status == results.ThresholdMissed && t.Fix != "", advice.LimitsWait(t.Name): // no lease decides it
		case t.Name == "data":
			if limit := c.dataLimit(); limit.BreaksMS > 0 {
				r.Needs(c.LeaseForFault(t.NeededMS, limit), t.Name)
			}
		case row.TwoHolders != results.Beyond:
		case row.WithWork:
			r.Needs(c.LeaseForFault(t.NeededMS, c.Guarantee.LimitOf(row))+c.Guarantee.MaxWorkMS, t.Name)
		default:
			r.Needs(c.LeaseForFault(t.NeededMS, c.Guarantee.LimitOf(row)), t.Name)
		}
	}
	return r
}

// leaseFix advises a lease in r. If there is none, it says why.
func (c Check) leaseFix(r advice.Leases) (fix string, lease float64) {
	units := []float64{1000, 100}
	if c.Traits.RoundsDown {
		units = units[:1]
	}
	lease, found := r.Pick(c.Lease(), units...)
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
			", but the " + r.MostFor + " allows only about " + mostText(r) + "; relax one of them", 0
	case pause.WithWork && c.Lock.MaxWork == 0 && lease > c.Lease():
		fix = "set the lease to " + guarantee.FormatMS(lease) + " plus your longest work, and " + c.askForWork()
		if r.MostFor != "" {
			fix += "; a lease above " + mostText(r) + " cannot meet the threshold " + r.MostFor
		}
		return fix, 0
	case c.Traits.HasRenewals():
		return "set the lease to " + guarantee.FormatMS(lease) + ", also in each renewal, and renew after the same share of it as now", lease
	}
	return "set the lease to " + guarantee.FormatMS(lease), lease
}

func mostText(r advice.Leases) string { return guarantee.FormatMS(math.Floor(r.Most/100) * 100) }
