package measure

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/limit"
)

// This file gives package limit the cases of each kind of fault.

// limitOfFault finds the longest fault of a kind that leaves one holder, and that which leaves the data right.
func (m *measurer) limitOfFault(c guarantee.Case, longest time.Duration) results.Limit {
	var oneHolder, rightData limit.Limit
	for i, s := range m.search.OfCase(c, m.scenarioOf, longest, m.holds) {
		found := m.search.Find(s)
		if data := m.search.Next(s, found, limit.LosesData); i == 0 {
			oneHolder, rightData = found, data
		} else {
			oneHolder, rightData = limit.Lower(oneHolder, found), limit.Lower(rightData, data)
		}
	}
	l := m.stated(c.Kind, oneHolder)
	if sc, err := m.scenarioOf(c.With(longest)); err == nil && !slices.Contains(m.Lock.NotJudged(sc.Scenario, false), results.LostUpdate) {
		l.Data = &results.DataLimit{SafeMS: ms(time.Duration(rightData.Safe)), Unknown: rightData.Unknown}
		if run := rightData.Culprit; run != nil {
			l.Data.BreaksMS, l.Data.Replay, l.Data.Start = ms(time.Duration(rightData.Breaks)), m.replay(*run), run.Moment
		}
	}
	return l
}

// longestFault returns the length up to which a kind of fault is tried: two leases, or a higher threshold.
func (m *measurer) longestFault(kind guarantee.Kind, work results.Limit) time.Duration {
	var needed time.Duration
	switch {
	case kind == guarantee.Pause:
		needed = m.Lock.Thresholds.Pause
	case kind.IsOutage():
		needed = m.Lock.Thresholds.Outage
	case kind == guarantee.Hang && work.BreaksMS > 0: // otherwise the longest work has shown what a longer hang does
		needed = guarantee.FromMS(work.BreaksMS).Round(m.lease()) + polledLeases*m.lease()
	}
	return (max(2*m.lease(), needed) + time.Millisecond - 1).Truncate(time.Millisecond)
}

// lease returns that of the lock's key.
func (m *measurer) lease() time.Duration {
	return cmp.Or(m.holds.All[0].Lease, m.traits.ShorterLease(m.calm.Lease)).Round(time.Millisecond)
}

// limitOfEviction finds out whether the loss of its keys gives the lock two holders.
func (m *measurer) limitOfEviction(c guarantee.Case) results.Limit {
	c.Kind = guarantee.Eviction
	found := m.search.Find(limit.Series{
		At: func(int64) (limit.Scenario, error) { return m.scenarioOf(c) }, Values: []int64{0}, Harms: limit.HasTwoHolders,
		Seeds: func(sc limit.Scenario) []uint64 { return limit.Seeds(m.holds.For(sc.Faults[0])) },
	})
	return m.stated(c.Kind, found)
}

// limitOfStop finds how soon work must stop once its lock has cancelled it. It is zero if the lock never did.
func (m *measurer) limitOfStop() results.Limit {
	run := m.hurried
	if run.grace == 0 {
		return results.Limit{}
	}
	s := limit.OfOneRun(run.seed, m.scenarioOf, (run.grace + run.Lease).Round(time.Millisecond), func(rollback time.Duration) guarantee.Case {
		c := run.Case
		c.Rollback = rollback
		return c
	})
	s.Most = int64(run.grace)
	return m.stated(guarantee.Stop, m.search.Find(s))
}
