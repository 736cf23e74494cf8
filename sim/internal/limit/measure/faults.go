package measure

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
)

// This file gives package limit the cases of each kind of fault.

// finder is a search in one series.
type finder func(limit.Series) limit.Limit

// lowestLimit returns the lowest limit that find gives for the series of a case.
func (m *measurer) lowestLimit(c guarantee.Case, longest time.Duration, find finder) (lowest limit.Limit) {
	for i, s := range m.search.OfCase(c, m.scenarioOf, longest, m.holds) {
		if found := find(s); i == 0 {
			lowest = found
		} else {
			lowest = limit.Lower(lowest, found)
		}
	}
	return lowest
}

// limitOfOneHolder finds the longest fault of a kind that leaves one holder.
func (m *measurer) limitOfOneHolder(c guarantee.Case, longest time.Duration) results.Limit {
	return m.stated(c.Kind, m.lowestLimit(c, longest, m.search.Find))
}

// limitOfFault finds that fault, and the longest that leaves the data right.
func (m *measurer) limitOfFault(c guarantee.Case, longest time.Duration) results.Limit {
	l := m.limitOfOneHolder(c, longest)
	l.Data = m.limitOfData(c, longest, func(s limit.Series) limit.Limit { return m.search.Next(s, m.search.Find(s), limit.LosesData) })
	return l
}

// limitOfData returns what find says of lost updates, or nil if those cannot be judged.
func (m *measurer) limitOfData(c guarantee.Case, longest time.Duration, find finder) *results.DataLimit {
	found := m.lowestLimit(c, longest, find)
	if sc, err := m.scenarioOf(c.With(longest)); err != nil || slices.Contains(m.Lock.NotJudged(sc.Scenario, false), results.LostUpdate) {
		return nil
	}
	d := &results.DataLimit{SafeMS: ms(time.Duration(found.Safe)), Unknown: found.Unknown}
	if run := found.Culprit; run != nil {
		d.BreaksMS, d.Replay, d.Start = ms(time.Duration(found.Breaks)), m.replay(*run), run.Moment
	}
	return d
}

// longestFault returns the length up to which a kind of fault is tried: two leases, or what a threshold needs.
func (m *measurer) longestFault(kind guarantee.Kind, work results.Limit) time.Duration {
	needed := max(m.lengthForOneHolder(kind), m.lengthForData(kind))
	switch {
	case kind != guarantee.Hang:
	case work.BreaksMS > 0:
		needed = max(needed, guarantee.FromMS(work.BreaksMS).Round(m.lease())+polledLeases*m.lease())
	case m.Lock.Thresholds.Hang > 0: // otherwise the longest work has shown what a longer hang does
		needed = max(needed, m.Lock.Thresholds.Hang+m.lease())
	}
	return (max(2*m.lease(), needed) + time.Millisecond - 1).Truncate(time.Millisecond)
}

// lease returns that of the lock's key.
func (m *measurer) lease() time.Duration {
	return cmp.Or(m.holds.All[0].Lease, m.traits.ShorterLease(m.calm.Lease)).Round(time.Millisecond)
}

// limitOfBlock finds the longest block of the event loop that leaves one holder. A pause blocks that loop too, so the
// limit of a pause needs no second search if its run has two holders with a block as well.
func (m *measurer) limitOfBlock(c guarantee.Case, pause results.Limit) results.Limit {
	if paused := m.replayed[pause.Replay]; pause.Harm == check.TwoInside {
		same, _ := guarantee.Parse(paused.Scenario.Name)
		same.Kind = guarantee.Block
		sc, err := m.holds.In(m.scenarioOf(same))
		m.search.Fail(err)
		if run := m.search.Play(sc, paused.Seed); limit.HasTwoHolders(run) {
			pause.Kind, pause.Replay, pause.Data = guarantee.Block, m.replay(run), nil
			m.through[guarantee.Block] = defectsBehind(run)
			return pause
		}
	}
	c.Kind = guarantee.Block
	return m.limitOfOneHolder(c, 2*m.lease())
}

// limitOfEviction finds out whether the loss of its keys gives the lock two holders.
func (m *measurer) limitOfEviction(c guarantee.Case) results.Limit {
	c.Kind = guarantee.Eviction
	found := m.search.Find(limit.Series{
		At: func(int64) (limit.Scenario, error) { return m.holds.In(m.scenarioOf(c)) }, Values: []int64{0}, Harms: limit.HasTwoHolders,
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
