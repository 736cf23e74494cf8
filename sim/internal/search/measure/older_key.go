package measure

import (
	"cmp"
	"slices"
	"time"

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

// withNextHold lowers a limit if its fault can make a release fail, and that client then goes on with the rest of the
// old lease. With a lease of 30 s and work of 20 s, for example, any failed release leaves only 10 s for the next hold.
func (m *measurer) withNextHold(limit results.Limit, w weakness, usual series, delays []time.Duration) results.Limit {
	if failsRelease := slices.Contains([]guarantee.Kind{guarantee.Pause, guarantee.Partition, guarantee.Reset}, limit.Kind); !failsRelease {
		return limit
	}
	c, rest := m.resumedHold(w)
	if rest <= 0 {
		return limit
	}
	c.Kind = limit.Kind
	// A renewal can save an early hold, and a lock may refuse to resume a late one.
	for _, share := range []float64{0.05, 0.5, 0.9} {
		if limit.BreaksMS > 0 && limit.SafeMS == 0 {
			break
		}
		untilNext := rest - time.Duration(share*float64(min(c.Work, rest)))
		s := usual
		s.start, s.tries = "a release that fails before the same client's next hold", upTo(min(longestWithin(limit, delays), untilNext*9/10), []time.Duration{s.least})
		s.at = func(length time.Duration, seed uint64) guarantee.Case {
			next := with(c, length)
			var releasing time.Duration
			if hold := m.play(next, seed).hold; hold != nil {
				releasing = hold.Second.Releasing
			}
			next.At = max(untilNext-releasing, time.Millisecond).Truncate(time.Millisecond)
			return next
		}
		limit = lower(limit, m.find(limit.Kind, s))
	}
	return limit
}

// resumedHold returns a case in which A asks again after a failed release, and what is left of its lease at that
// release. That is 0 unless A enters with less than a whole lease.
func (m *measurer) resumedHold(w weakness) (c guarantee.Case, rest time.Duration) {
	if freesKey := m.Lock.Releases() && !m.traits.NeverFrees; !freesKey || m.traits.HasNoLease() || m.Lock.Permits > 1 {
		return c, 0
	}
	c = m.calm
	c.Kind, c.Again, c.Work = guarantee.Reset, true, min(w.Work, w.lease*4/5).Truncate(time.Millisecond)
	c = with(c, w.lease/50)
	if hold := m.play(c, w.seed).hold; hold != nil && hold.Second.OnOlderKey && !hold.Second.Extended {
		rest = hold.Second.Rest
	}
	return c, rest
}
