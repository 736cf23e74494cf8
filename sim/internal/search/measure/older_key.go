package measure

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// markUnknownOnOlderKey withdraws the limits of a lock that enters on the key of an earlier hold, as a leader does.
// They were measured with a new key, but any part of an older key's lease may be left.
func (m *measurer) markUnknownOnOlderKey(limits []results.Limit) {
	if leavesKey := m.Lock.Claim || m.traits.NeverFrees; !leavesKey || m.Lock.UntilExit || m.traits.HasNoLease() {
		return
	}
	c := m.calm
	c.Work, c.Again = guarantee.ShortestWork, true
	run, reason, kinds := m.play(c, 1), guarantee.OlderKey, lastingFaults
	switch {
	case run.hold == nil:
		reason = cmp.Or(run.unknown, nobodyEntered) + " (in " + c.Name() + ")"
	case !run.hold.Second.OnOlderKey:
		return
	}
	if run.hold == nil || !run.hold.Second.Extended {
		kinds = append([]guarantee.Kind{guarantee.Work, guarantee.Hang}, kinds...)
	}
	for i, l := range limits {
		if l.SafeMS > 0 && slices.Contains(kinds, l.Kind) {
			limits[i].Unknown, limits[i].OnOlderKey = reason, run.hold != nil
		}
	}
}
