package measure

import (
	"cmp"
	"context"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// measurer is the state of one guarantee.
type measurer struct {
	Guarantee
	ctx    context.Context
	traits history.Traits
	calm   guarantee.Case
	played map[trial]caseRun
	err    error // the first; each later run is unknown

	acquireTime time.Duration               // from a client's arrival until it takes a free lock
	reconnect   time.Duration               // see [measurer.waitBeforeReconnect]
	hurried     caseRun                     // of the runs in which the lock had to stop its holder, the one with least time for that
	through     map[guarantee.Kind][]string // the defects behind each limit
	suspects    []suspect                   // in the order of their runs
}

type trial struct {
	guarantee.Case
	seed uint64
}

// caseRun is what one run shows.
type caseRun struct {
	trial
	harm    check.Harm // "" if there was one holder
	defects []string   // behind two holders
	unknown string
	hold    *guarantee.Hold
}

// play runs a case, unless it has done that before.
func (m *measurer) play(c guarantee.Case, seed uint64) caseRun {
	run, done := m.played[trial{c, seed}]
	if done {
		return run
	}
	run = caseRun{trial: trial{c, seed}, unknown: "the run did not end"}
	if m.err == nil {
		order := pool.Order{Scenario: pool.Definition{Name: c.Name()}, Strategy: m.Lock.Name, First: seed, Count: 1, Hold: true, KeepRests: true}
		m.err = m.Options.Pool.Do(m.ctx, order, func(got *pool.Outcome) bool {
			run.unknown, run.hold = got.Trial().Unknown, got.Hold
			run.harm, run.defects = harmOf(c, got)
			m.noteDefects(run.trial, &got.Run)
			return true
		})
	}
	if m.played == nil {
		m.played = map[trial]caseRun{}
	}
	m.played[run.trial] = run
	m.report(false)
	return run
}

// harmOf returns the harm that ends a limit, or "". A fault may stop the holder, but its work alone may not.
func harmOf(c guarantee.Case, got *pool.Outcome) (harm check.Harm, defects []string) {
	for _, property := range []string{results.Overlap, results.LostUpdate} {
		if breach := got.Breaches[property]; breach.Count > 0 {
			for _, why := range breach.First.Causes {
				if entry, _ := cause.Lookup(why.Name); entry.Kind == cause.Defect {
					defects = append(defects, why.Name)
				}
			}
			return check.TwoInside, defects
		}
	}
	if c.Kind == guarantee.Work && c.Rollback == 0 && got.Aborted > 0 {
		return check.OtherFlaw, nil
	}
	return "", nil
}

// contest runs a case. If that leaves room for further holders, it runs it again with rivals who arrive just then.
func (m *measurer) contest(c guarantee.Case, seed uint64) caseRun {
	run := m.play(c, seed)
	if run.harm == check.TwoInside || run.hold == nil {
		return run
	}
	m.noteGrace(run)
	opening := run.hold.Exposed
	if c.Polled { // no key shows it, so they try the last moment
		opening = run.hold.Left - guarantee.ShortestWork/2
		if c.Company == guarantee.BeforeNext {
			opening = run.hold.LastLeft - guarantee.ShortestWork/2
		}
	}
	if !c.Timed || opening <= 0 {
		return run
	}
	c.Rivals, c.Arrival = min(max(m.Lock.Permits, 1), guarantee.MostRivals), opening-m.acquireTime
	if recovery := c.At + c.Length; c.Failure == guarantee.Refused && recovery < run.hold.Left {
		c.Arrival = max(c.Arrival, recovery)
	}
	c.Arrival = max(c.Arrival, 0).Truncate(time.Millisecond) + 2*time.Millisecond
	return m.play(c, seed)
}

// noteGrace keeps the run in which cancelled work had least time to stop. A short fault may end before the lease does.
func (m *measurer) noteGrace(run caseRun) {
	isOutage := run.Kind == guarantee.Partition || run.Kind == guarantee.Reset
	outlastsLease := run.Kind == guarantee.Work || isOutage && run.Length >= run.Lease
	if !outlastsLease || run.hold.Grace == 0 || run.Rollback > 0 {
		return
	}
	if known := m.hurried.hold; known == nil || run.hold.Grace < known.Grace-known.Grace/100 {
		m.hurried = run
	}
}

func (m *measurer) report(done bool) {
	const usualRuns = 100
	if m.Options.Progress != nil {
		m.Options.Progress(runner.Progress{Runs: max(usualRuns, len(m.played)), Ran: len(m.played), Done: done})
	}
}

func (m *measurer) replay(t trial) string {
	in, err := inputOf(t.Case)
	if m.err = cmp.Or(m.err, err); err != nil {
		return ""
	}
	return m.Options.ReplayOf(in, m.Lock.Name, "seed", t.seed)
}
