package measure

import (
	"context"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file finds the runs of a guarantee that prove a defect which the lock does not accept.

// suspect is a run that shows such defects. Its waiters may have skipped polls, so only its replay proves them.
type suspect struct {
	in       runner.Input
	run      *verdict.Run
	defects  []string
	metGuard bool // it was kept from a real server or file, which makes the test unknown
}

// noteDefects keeps a run if a named defect fails the lock in it.
func (m *measurer) noteDefects(run limit.Run) {
	if len(run.Explained)+len(run.Findings) == 0 {
		return
	}
	in := runner.Input{Scenario: run.Scenario.Scenario}
	if defects := openDefects(verdict.Failing(in.Scenario, m.Lock, &run.Run)); len(defects) > 0 || run.MetGuard() {
		m.suspects = append(m.suspects, suspect{in, &run.Run, defects, run.MetGuard()})
	}
}

// openDefects returns the names of those that fail the lock. Harm without a name proves nothing here, because the
// search for a limit provokes harm on purpose.
func openDefects(all []results.Defect) (names []string) {
	for _, d := range all {
		if d.Fails && cause.KindOf(d.Name) == cause.Defect {
			names = append(names, d.Name)
		}
	}
	return names
}

// prove replays the suspects, and returns the first failing scenario of each defect.
func (m *measurer) prove(ctx context.Context) (proofs verdict.Facts) {
	var proven []string
	isNew := func(defect string) bool { return !slices.Contains(proven, defect) }
	for _, s := range m.suspects {
		isFirstRefusal := s.metGuard && len(proofs.Scenarios) == 0
		if m.search.Err() != nil || proofs.Has(s.in.Scenario.Name) || !isFirstRefusal && !slices.ContainsFunc(s.defects, isNew) {
			continue
		}
		facts, err := m.factsOf(ctx, s)
		m.search.Fail(err)
		if defects := openDefects(verdict.DefectsIn(facts.Judged()...)); isFirstRefusal || slices.ContainsFunc(defects, isNew) {
			proven = append(proven, defects...)
			proofs.Add(facts)
		}
	}
	return proofs
}

func (m *measurer) factsOf(ctx context.Context, s suspect) (verdict.Facts, error) {
	o := m.Options
	o.Progress, o.Found = nil, nil
	if s.metGuard { // the refusal stands even if no replay repeats it
		return runner.Proof(ctx, s.in, m.Lock, []*verdict.Run{s.run}, o)
	}
	return runner.Run(ctx, runner.Plan{
		Scenarios: []runner.Input{s.in}, Strategies: func(*scenarios.Scenario) []string { return []string{m.Lock.Name} },
		Own: []lockinfo.Lock{m.Lock}, First: s.run.Seed, Count: 1, Replay: true, MayVary: true, IsProof: true,
	}, o)
}
