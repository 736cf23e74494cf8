package measure

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
)

// markUnknownOnOlderKey withdraws the limits of a lock that enters on the key of an earlier hold, as a leader does.
// Any part of an older key's lease may be left, also after more holds than were tried.
func (m *measurer) markUnknownOnOlderKey(limits []results.Limit) {
	if leavesKey := m.Lock.Claim || m.traits.NeverFrees; !leavesKey || m.Lock.UntilExit || m.traits.HasNoLease() {
		return
	}
	c := m.calm
	c.Work, c.Again = guarantee.ShortestWork, true
	run, reason, kinds := m.play(c, 1), guarantee.OlderKey, guarantee.Faults
	switch {
	case run.Hold == nil:
		reason = cmp.Or(run.Doubt(), limit.NobodyEntered) + " (in " + c.Name() + ")"
	case !run.Hold.Second.OnOlderKey:
		return
	}
	if run.Hold == nil || !run.Hold.Second.Extended {
		kinds = append([]guarantee.Kind{guarantee.Work, guarantee.Hang}, kinds...)
	}
	for i, l := range limits {
		if l.SafeMS > 0 && slices.Contains(kinds, l.Kind) {
			limits[i].Unknown, limits[i].OnOlderKey, limits[i].Data = reason, run.Hold != nil, nil
		}
	}
}
