package engine

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
)

// cap returns the time after which the lock ends a hold on purpose, or 0. A declaration counts as it is if the
// probe has seen no hold end that late.
func (l testedLock) cap(lease time.Duration) time.Duration {
	return cmp.Or(l.traits.Cap.For(lease), max(l.MaxHold, 0))
}

// exactCap returns when the first renewal beyond the scenario's cap is due, or 0 if no run lasts that long.
func exactCap(s *scenarios.Scenario) int64 {
	if s.Renew <= 0 || int64(s.Cap) >= int64(math.MaxInt64/s.Renew) {
		return 0
	}
	return (int64(s.Cap) + 1) * int64(s.Renew)
}

// withinCap fits a scenario to a cap below its lease, so that the faults hit a holder.
//
// Work that fits into a lease shrinks. Longer work stays, because a cap that counts renewals never comes while they
// fail. Its clients get another section instead, for the faults that wait for a later renewal.
func withinCap(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	limit, shortestWork := l.cap(s.Lease), s.Work.Min
	longest := limit * 5 / 6
	if limit == 0 || limit > s.Lease || s.Work.Max <= longest {
		return s
	}
	ratio := float64(longest) / float64(min(s.Work.Max, s.Lease))
	waitsForLaterRenewal := func(f chaos.Plan) bool { return f.On == chaos.Renewing && f.Nth > 1 }
	switch c := &s.Client; {
	case s.Work.Max <= s.Lease:
		s.Work, c.Extend, c.Restart = rangeTimes(s.Work, ratio), times(c.Extend, ratio), rangeTimes(c.Restart, ratio)
		if s.Wait < shortestWork { // waiters must still give up during a hold
			s.Wait = times(s.Wait, ratio)
		}
	case slices.ContainsFunc(s.Faults, waitsForLaterRenewal):
		s.Sections++
	}
	s.Faults = slices.Clone(s.Faults)
	for i := range s.Faults {
		if f := &s.Faults[i]; f.On == string(history.Entered) && (s.Work.Max <= s.Lease || f.After.Max > longest) {
			f.After = rangeTimes(f.After, ratio)
		}
	}
	return s
}
