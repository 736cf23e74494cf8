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
	for i, f := range m.formsOf(c) {
		s := m.search.OfFault(func(length time.Duration) (limit.Scenario, error) { return m.scenarioOf(with(f.Case, length)) }, longest, f.holds)
		if life := m.traits.ShorterLease(guarantee.LongestTime); m.Lock.Permits > 1 && !m.traits.HasRenewals() && life < c.Lease {
			s.Most = int64(max(life-c.Work, time.Millisecond)) // the probe has seen the shortest life of a permit
		}
		found := m.search.Find(s)
		if data := m.search.Next(s, found, limit.LosesData); i == 0 {
			oneHolder, rightData = found, data
		} else {
			oneHolder, rightData = limit.Lower(oneHolder, found), limit.Lower(rightData, data)
		}
	}
	l := m.stated(c.Kind, oneHolder)
	if sc, err := m.scenarioOf(with(c, longest)); err == nil && !slices.Contains(m.Lock.NotJudged(sc.Scenario, false), results.LostUpdate) {
		l.Data = &results.DataLimit{SafeMS: ms(time.Duration(rightData.Safe)), Unknown: rightData.Unknown}
		if run := rightData.Culprit; run != nil {
			l.Data.BreaksMS, l.Data.Replay, l.Data.Start = ms(time.Duration(rightData.Breaks)), m.replay(*run), run.Moment
		}
	}
	return l
}

// form is a case with the moments at which it differs from the other forms of its kind.
type form struct {
	guarantee.Case
	holds limit.Holds
}

// formsOf returns the case, and those that aim its fault at a single server, or at a request of the service.
func (m *measurer) formsOf(c guarantee.Case) []form {
	all := []form{{c, m.holds}}
	if c.Kind == guarantee.LateGrant && m.holds.Has(func(at limit.Moment) bool { return at.OfService }) {
		held := c
		held.Held = true
		all = append(all, form{held, m.holds.Where(func(at limit.Moment) bool { return at.OfService })})
	}
	if hitsMessages := c.Kind.IsOutage() || c.Kind == guarantee.LateGrant; !c.Quorum || !hitsMessages {
		return all
	}
	for c.Server = 1; c.Server <= guarantee.QuorumServers; c.Server++ {
		server := c.Server
		if isSent := func(at limit.Moment) bool { return at.Server == server }; m.holds.Has(isSent) {
			all = append(all, form{c, m.holds.Where(isSent)})
		}
	}
	return all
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
	s := m.oneCase(run.seed, (run.grace + run.Lease).Round(time.Millisecond), func(rollback time.Duration) guarantee.Case {
		c := run.Case
		c.Rollback = rollback
		return c
	})
	s.Most = int64(run.grace)
	return m.stated(guarantee.Stop, m.search.Find(s))
}

// oneCase returns the series in which a time of a case grows, with one seed.
func (m *measurer) oneCase(seed uint64, longest time.Duration, at func(time.Duration) guarantee.Case) limit.Series {
	return limit.Series{
		At:     func(value int64) (limit.Scenario, error) { return m.scenarioOf(at(time.Duration(value))) },
		Values: limit.RoundValues(int64(time.Millisecond), int64(longest), int64(time.Millisecond), 0),
		Seeds:  func(limit.Scenario) []uint64 { return []uint64{seed} },
		Harms:  limit.HasTwoHolders,
		Beyond: func(value int64) int64 { return value + int64(limit.Lead(time.Duration(value), guarantee.Latency)) },
	}
}

// with returns the case with another length of the fault, or else of the work.
func with(c guarantee.Case, value time.Duration) guarantee.Case {
	value = min(max(value, time.Millisecond), guarantee.LongestTime).Truncate(time.Microsecond)
	if c.Kind == guarantee.Work {
		c.Work = value
	} else {
		c.Length = value
	}
	return c
}
