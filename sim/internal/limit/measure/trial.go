package measure

import (
	"cmp"
	"context"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Trial checks the requirements of a lock one by one, at one set of numbers. They share their runs.
type Trial struct{ m *measurer }

// At returns the trial of a lock at the given numbers. Those that are zero are the lock's own.
func (g Guarantee) At(ctx context.Context, traits history.Traits, given runner.Changes) Trial {
	if given.Lease > 0 && !traits.Fixed {
		traits.Declared = int64(given.Lease)
	}
	g.Lock.MaxWork = cmp.Or(given.Work.Max, g.Lock.MaxWork)
	m := g.newMeasurer(ctx, &traits)
	m.changes = runner.Changes{Renew: given.Renew, Cap: given.Cap, CapTime: given.CapTime}
	m.search.OnRun = func(limit.Run) { m.report(false) }
	return Trial{m}
}

// WithStop sets how long cancelled work takes to stop, and the margin of a reference lock. 0 leaves the usual one.
func (t Trial) WithStop(rollback, margin time.Duration) Trial {
	if t.m.rollback = rollback; margin > 0 {
		t.m.changes.Set = []runner.Setting{{Name: "margin", Value: margin.String()}}
	}
	return t
}

// Err returns the first error, which may be the end of the context.
func (t Trial) Err() error { return t.m.search.Err() }

// Check judges one of the lock's thresholds, or [advice.Work]. A miss has a replay, but no limit and no advice.
func (t Trial) Check(name string) results.Threshold {
	if name == advice.Work {
		return t.m.checkWork()
	}
	all := t.m.Lock.Thresholds
	defer func() { t.m.Lock.Thresholds = all }()
	t.m.Lock.Thresholds = all.Only(name)
	return t.m.check(t.m.limitsAtThresholds, nil).Judge()[0]
}

// Leases measures the lock's limits, and estimates from them which leases meet its thresholds.
func (t Trial) Leases() advice.Leases { return t.m.check(t.m.limitsForAdvice, nil).Leases() }

// LagMS returns how much longer than the lease the next client waits after a crash.
func (t Trial) LagMS() float64 {
	g := t.m.measure(func(guarantee.Case, results.Limit) []results.Limit { return t.m.neededWait() })
	crash, _ := g.Limit(guarantee.Crash)
	return max(crash.SafeMS-g.LeaseMS, 0)
}

// Costs measures how long a crash and a hang block the others, and the longest faults that leave one holder.
func (t Trial) Costs() (rows []results.GuaranteeRow) {
	m := t.m
	g := m.check(func(c guarantee.Case, work results.Limit) []results.Limit {
		all, outages := []results.Limit{m.waitAfterCrash()}, m.belowLeastSoFar()
		for _, c.Kind = range guarantee.Outages {
			all = append(all, m.stated(c.Kind, m.lowestLimit(c, m.longestFault(c.Kind, work), outages)))
		}
		for _, c.Kind = range []guarantee.Kind{guarantee.Hang, guarantee.Pause, guarantee.ClockJump} {
			all = append(all, m.limitOfOneHolder(c, m.longestFault(c.Kind, work)))
		}
		return all
	}, nil).Guarantee
	for _, class := range []results.FaultClass{results.Crash, results.LongWork, results.Pause, results.Outage, results.ClockJump} {
		if row, exists := g.Row(class); exists {
			if class == results.LongWork && row.TwoHolders == results.Beyond { // those runs have the usual rollback
				row.LimitMS = max(row.LimitMS-ms(m.rollback), 0)
			}
			rows = append(rows, row)
		}
	}
	return rows
}

// checkWork decides whether the declared work finishes with one holder, despite a pause as long as its threshold.
func (m *measurer) checkWork() results.Threshold {
	fails := func(run limit.Run) bool { return limit.HasTwoHolders(run) || limit.LeavesWorkUnfinished(run) }
	// A cap runs on during the pause.
	pause := m.Lock.Thresholds.Pause
	stay := testedWork(m.Lock, m.calm.Lease) + pause
	withoutFault := limit.OfOneRun(1, m.scenarioOf, stay+limit.Lead(stay, guarantee.Latency), m.calm.With)
	withoutFault.Harms = fails
	found := m.search.Try(withoutFault)
	if found.HasSafe && pause > 0 {
		found = limit.Limit{Unknown: limit.NobodyEntered}
		m.measure(func(c guarantee.Case, work results.Limit) []results.Limit {
			longest, find := m.atLength(c.Kind, pause, work, fails)
			found = m.lowestLimit(c, longest, func(s limit.Series) limit.Limit {
				// At the points of a hold, the work ends only after its last check, when no lock can cancel it.
				points := s.Seeds
				s.Seeds = func(sc limit.Scenario) []uint64 { return append(points(sc), history.BeforeEnd.Seed()) }
				return find(s)
			})
			return nil
		})
	}
	t := results.Threshold{Name: advice.Work, Status: results.ThresholdMet}
	switch {
	case found.Culprit != nil && (!found.HasSafe || found.Safe < int64(pause)):
		t.Status, t.Replay = results.ThresholdMissed, m.replay(*found.Culprit)
	case found.Unknown != "":
		t.Status, t.Reason = results.ThresholdUnknown, found.Unknown
	}
	return t
}
