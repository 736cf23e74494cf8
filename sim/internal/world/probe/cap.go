package probe

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// mayHaveCap leaves out the reference locks, because each scenario sets their cap.
func (f *findings) mayHaveCap() bool {
	return f.calm.stopped > 0 && !lockinfo.IsBuiltin(f.strategy.Name)
}

// measureCap watches a second hold, with the lease of the built-in scenarios.
func (f *findings) measureCap() {
	p, own := f.prober, engine.OwnLease(f.strategy, f.Traits)
	p.lease = cmp.Or(own, history.UsualLease)
	again := p.watch(2*max(p.lease, longEnough), "clients: 1")
	hold := again.stopped.Round(100 * time.Millisecond)
	if hold == 0 {
		return
	}
	isExplained := slices.ContainsFunc(again.run.Events, func(e history.Event) bool { return e.ReportsCap() })
	isEndOfLease := !f.Renews && hold > p.lease/2
	if isEndOfLease && !isExplained && f.strategy.MaxHold <= 0 {
		return
	}
	f.Cap = history.Cap{Hold: int64(hold), Meant: isExplained}
	if differs := int64((again.stopped - f.calm.stopped).Abs()) > history.CapTolerance(f.Cap.Hold); differs && own == 0 {
		f.Cap.Lease = int64(p.lease)
	}
	sinceGrant := hold + time.Duration(f.AcquireTime) // the service's steps before the work use up a part of the cap
	f.Cap.Meant = f.Cap.Meant || f.strategy.MaxHold > 0 && int64(f.strategy.MaxHold-sinceGrant) <= history.CapTolerance(f.Cap.Hold)
}
