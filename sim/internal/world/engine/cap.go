package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// cap returns the time after which the lock ends a hold on purpose, or 0. A declaration counts as it is if the
// probe has seen no hold end that late.
func (j Job) cap() time.Duration {
	declared := max(j.Strategy.MaxHold, 0)
	if j.Traits == nil {
		return declared
	}
	return cmp.Or(j.Traits.Cap.For(j.Scenario.Lease), declared)
}

// withinCap fits a scenario to a cap below its lease, so that the faults hit a holder.
//
// Work that fits into a lease shrinks. Longer work stays, because a cap that counts renewals never comes while they
// fail. Its clients get another section instead, for the faults that wait for a later renewal.
func (j Job) withinCap() Job {
	s, limit := *j.Scenario, j.cap()
	longest := limit * 5 / 6
	if limit == 0 || limit > s.Lease || s.Work.Max <= longest || !s.FitToLock {
		return j
	}
	ratio := float64(longest) / float64(min(s.Work.Max, s.Lease))
	waitsForLaterRenewal := func(f chaos.Plan) bool { return f.On == chaos.Renewing && f.Nth > 1 }
	switch c := &s.Client; {
	case s.Work.Max <= s.Lease:
		s.Work, c.Extend, c.Restart = rangeTimes(s.Work, ratio), times(c.Extend, ratio), rangeTimes(c.Restart, ratio)
		if s.Wait < j.Scenario.Work.Min { // waiters must still give up during a hold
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
	j.Scenario = &s
	return j
}
