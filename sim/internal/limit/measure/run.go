package measure

import (
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// measurer is the state of one guarantee.
type measurer struct {
	Guarantee
	search *limit.Search
	traits history.Traits
	calm   guarantee.Case
	loaded map[guarantee.Case]limit.Scenario

	changes  runner.Changes       // to each case
	rollback time.Duration        // of cancelled work; 0 for the usual
	flags    map[string]string    // that repeat those changes, by the name of the case
	replayed map[string]limit.Run // by the command

	partsLeft int // after the current one; each of [guarantee.Faults] is a part, and all other limits are the last

	holds       limit.Holds
	watchedWork time.Duration               // all that the guarantee claims
	strongest   limit.Hold                  // of all that were watched
	hangWork    time.Duration               // with which the limit of a hang was measured
	reconnect   time.Duration               // see [measurer.waitBeforeReconnect]
	hurried     hurriedRun                  // of the runs in which the lock had to stop its holder, the one with least time for that
	through     map[guarantee.Kind][]string // the defects behind each limit
	suspects    []suspect                   // in the order of their runs
}

type hurriedRun struct {
	guarantee.Case
	seed  uint64
	grace time.Duration // 0 if there is no such run
}

func (m *measurer) scenarioOf(c guarantee.Case) (limit.Scenario, error) {
	if c.Any && c.Kind != guarantee.Hang { // the limit of a hang must show when the key is gone
		c.Rollback = m.rollback
	}
	if sc, isLoaded := m.loaded[c]; isLoaded {
		return sc, nil
	}
	in, err := inputOf(c)
	if err == nil {
		in, err = m.changes.Apply(in)
	}
	if err != nil {
		return limit.Scenario{}, err
	}
	m.loaded[c], m.flags[in.Scenario.Name] = in.ForLimit(), in.Flags
	return m.loaded[c], nil
}

// play runs a case, unless it has done that before.
func (m *measurer) play(c guarantee.Case, seed uint64) limit.Run {
	sc, err := m.scenarioOf(c)
	m.search.Fail(err)
	return m.search.Play(sc, seed)
}

// note learns what it can from a new run.
func (m *measurer) note(run limit.Run) {
	m.noteDefects(run)
	m.noteGrace(run)
	m.report(false)
}

// noteGrace keeps the run in which cancelled work had least time to stop. A short fault may end before the lease does.
func (m *measurer) noteGrace(run limit.Run) {
	grace := run.Effect.Grace
	if run.Hold != nil {
		grace = run.Hold.Grace
	}
	if known := m.hurried.grace; grace == 0 || limit.HasTwoHolders(run) || known > 0 && grace >= known-known/100 {
		return
	}
	c, _ := guarantee.Parse(run.Scenario.Name)
	if outlastsLease := c.Kind == guarantee.Work || c.Kind.IsOutage() && c.Length >= c.Lease; outlastsLease && c.Rollback == 0 {
		m.hurried = hurriedRun{c, run.Seed, grace}
	}
}

// stated returns a limit as the results have it.
func (m *measurer) stated(kind guarantee.Kind, found limit.Limit) results.Limit {
	l := results.Limit{Kind: kind, Unknown: found.Unknown, Varies: found.Varies, SafeMS: ms(time.Duration(found.Safe))}
	switch run := found.Culprit; {
	case run != nil:
		l.BreaksMS, l.Replay, l.Start, l.Harm = ms(time.Duration(found.Breaks)), m.replay(*run), run.Moment, check.OtherFlaw
		if limit.HasTwoHolders(*run) {
			l.Harm = check.TwoInside
		}
		m.through[kind] = defectsBehind(*run)
	case found.HasSafe:
		l.Replay = m.replay(found.Passed)
	}
	return l
}

// defectsBehind returns the defects that have given a run two holders.
func defectsBehind(run limit.Run) (defects []string) {
	breach := run.Breaches[results.Overlap]
	if breach.Count == 0 {
		breach = run.Breaches[results.LostUpdate]
	}
	for _, why := range breach.First.Causes {
		if entry, _ := cause.Lookup(why.Name); entry.Kind == cause.Defect {
			defects = append(defects, why.Name)
		}
	}
	return defects
}

// report shows the progress. A lock that needs many runs for some kinds of fault will need as many for the others.
func (m *measurer) report(done bool) {
	const usualRuns = 1000
	if m.Options.Progress != nil {
		ran, parts := m.search.Runs(), len(guarantee.Faults)+1
		m.Options.Progress(runner.Progress{Runs: max(usualRuns, ran*parts/(parts-m.partsLeft)), Ran: ran, Done: done})
	}
}

func (m *measurer) replay(run limit.Run) string {
	if run.Scenario.Scenario == nil { // the search has failed
		return ""
	}
	command := m.Options.ReplayOf(runner.Input{Scenario: run.Scenario.Scenario, Flags: m.flags[run.Scenario.Name]}, m.Lock.Name, "seed", run.Seed)
	m.replayed[command] = run
	return command
}
