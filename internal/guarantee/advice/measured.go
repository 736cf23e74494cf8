package advice

import (
	"cmp"
	"math"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// Measured is a user's lock with its limits. Its advice extrapolates from those, because most locks have their lease in
// their code, where simrun cannot change it. Times are in milliseconds.
type Measured struct {
	Lock      lockinfo.Lock
	Guarantee results.LockGuarantee
	Traits    history.Traits
}

// leaseMargin covers the precision of a search.
const leaseMargin = 1.02

// Lease returns the lease with which the limits were measured.
func (m Measured) Lease() float64 {
	return cmp.Or(m.Guarantee.LeaseMS, ms(guarantee.FaultFree(&m.Traits, m.Lock.Quorum).Lease))
}

// LeaseForWait returns a lease with which the others wait no longer than needed.
func (m Measured) LeaseForWait(needed float64, row results.GuaranteeRow) float64 {
	wait := needed / leaseMargin
	if row.WaitMS == 0 { // it was not measured, but it lasts for at least a lease
		return wait
	}
	// What the wait adds to the lease may be fixed, or grow with it.
	added, scaled := wait-(row.WaitMS-m.Lease()), wait*m.Lease()/row.WaitMS
	if capCountsRenewals := m.Traits.Cap.Lease > 0 || m.Lock.Spec; row.Fault == results.LongWork && m.Traits.HasRenewals() && capCountsRenewals {
		return scaled
	}
	return min(added, scaled)
}

// LeaseForWork returns the least lease with which the declared work passes.
func (m Measured) LeaseForWork() (lease float64) {
	if work, _ := m.Guarantee.Limit(guarantee.Work); work.BreaksMS > 0 && work.SafeMS > 0 && m.Lock.MaxHold == 0 {
		lease = m.Guarantee.MaxWorkMS * m.Lease() / work.SafeMS // a cap counts renewals
	}
	if !m.Traits.HasRenewals() {
		lease = max(lease, (m.Guarantee.MaxWorkMS+ms(time.Duration(m.Traits.AcquireTime)))*10/9)
	}
	return lease
}

// LeaseForFault returns a lease whose guarantee covers a fault of the needed length.
func (m Measured) LeaseForFault(needed float64, l results.Limit) float64 {
	stated := guarantee.FromMS(2 * needed) // a guarantee states only round times
	for ms(guarantee.RoundBelow(stated)) >= needed {
		stated = guarantee.RoundBelow(stated)
	}
	lease := m.leaseToCover(ms(stated), l)
	if !l.Kind.IsOutage() {
		return lease
	}
	// A message that waits for TCP's back-off uses up the lease as a pause does.
	pause, _ := m.Guarantee.Limit(guarantee.Pause)
	if pause.SafeMS == 0 || pause.BreaksMS == 0 {
		pause = l
		pause.Kind = guarantee.Pause
	}
	return max(lease, m.leaseToCover(withBackOff(ms(stated)*leaseMargin), pause))
}

// leaseToCover returns the lease that raises a limit to some length.
func (m Measured) leaseToCover(length float64, l results.Limit) float64 {
	target, holds := length*leaseMargin, max(l.SafeMS, l.BreaksMS/leaseMargin)
	isPolled := guarantee.FaultFree(&m.Traits, m.Lock.Quorum).Polled
	if l.Varies || isPolled { // chance or a poll has decided BreaksMS
		holds = l.SafeMS
	}
	used := max(m.Lease()-holds, 0) // of the lease, when the fault begins
	added, scaled := target+used, target*m.Lease()/holds
	endsBeforeRenewal := math.Abs(used-m.Guarantee.WorkMS) <= m.Lease()*(leaseMargin-1)
	switch {
	case l.Varies && !isPolled:
		return max(added, scaled) * l.BreaksMS / l.SafeMS
	case !m.Traits.HasRenewals():
		return added
	case endsBeforeRenewal:
		return max(added, target+m.Guarantee.WorkMS)
	case l.Kind.IsOutage():
		return scaled * RetryMargin
	}
	return scaled
}
