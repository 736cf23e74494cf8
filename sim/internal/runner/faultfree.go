package runner

import (
	"context"
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// maxFaultFreeSeeds bounds the seeds of a plan that runs again without its faults. A larger plan is
// a search for rare failures, which would take twice as long for no gain.
const maxFaultFreeSeeds = 1000

// faultFree is a scenario without its faults, and the cells that locks have with them.
type faultFree struct {
	Input
	locks        []judgedCell
	isComparison bool // several locks ran
}

type judgedCell struct {
	results.Strategy
	facts *verdict.Cell
}

// RepeatFaultFree completes the cells of all parts of a plan. f has only their scenarios, in the plan's order.
func RepeatFaultFree(ctx context.Context, p Plan, o Options, f verdict.Facts) error {
	return newQueue(p, o).repeatFaultFree(ctx, f)
}

// repeatFaultFree adds to the cells what also goes wrong without the faults.
func (q *queue) repeatFaultFree(ctx context.Context, f verdict.Facts) error {
	judged := f.Judged()
	all, defects := q.withoutFaults(f, judged), verdict.DefectsIn(judged...)
	reportHasCounts := len(judged) <= results.FewScenarios
	for _, sc := range all {
		for _, s := range sc.locks {
			isExcused := s.Verdict == results.Pass && s.FirstViolation != nil
			if !isExcused && (addsNothing(s.Strategy, defects) || declaresWork(s.Strategy) && !reportHasCounts) {
				continue
			}
			if err := q.repeatFailedSeed(ctx, sc.Input, s); err != nil && ctx.Err() == nil {
				return err
			}
		}
	}
	if !reportHasCounts || q.plan.Count > maxFaultFreeSeeds {
		return nil
	}
	return q.repeatComparisons(ctx, all)
}

// withoutFaults returns the scenarios and the locks that can run again without faults.
func (q *queue) withoutFaults(f verdict.Facts, judged []results.Scenario) (all []faultFree) {
	for i, sc := range judged {
		in, err := Changes{NoFaults: true}.Apply(q.plan.Scenarios[i])
		if len(sc.Faults) == 0 || err != nil { // a scenario may not be valid without its faults
			continue
		}
		one := faultFree{Input: in, isComparison: len(sc.Strategies) > 1}
		for k, s := range sc.Strategies {
			if !mayStall(s) {
				one.locks = append(one.locks, judgedCell{s, f.Scenarios[i].Cells[k]})
			}
		}
		all = append(all, one)
	}
	return all
}

// repeatFailedSeed runs one seed of a lock that failed, and notes the failures for which the faults are not to blame.
func (q *queue) repeatFailedSeed(ctx context.Context, in Input, s judgedCell) error {
	failed := s.FirstViolation != nil || rolledBackAll(s.Sections, s.Aborted)
	if !failed || ctx.Err() != nil {
		return nil
	}
	seed := q.plan.First
	if s.FirstViolation != nil {
		seed = s.FirstViolation.Seed
	}
	request := pool.Order{Scenario: in.definition(), Strategy: s.Name, First: seed, Count: 1, KeepRests: true, Reason: engine.ForFaultFreeSeed}
	return q.opt.Pool.Do(ctx, request, func(got *pool.Outcome) bool {
		if c := sharedFailures(&s.Strategy, &got.Run); c.RolledBack || len(c.Properties) > 0 {
			c.Replay = q.opt.replayOfRun(in, s.Name, seed, len(got.Unconfirmed) > 0)
			s.facts.WithoutFaults, s.facts.FaultFreeRun = &c, &got.Run
		}
		return true
	})
}

// repeatComparisons runs all seeds, so that a report can show how much of each count the faults caused.
func (q *queue) repeatComparisons(ctx context.Context, all []faultFree) error {
	p := Plan{Own: q.plan.Own, First: q.plan.First, Count: q.plan.Count, MayVary: true, reason: engine.ForFaultFreeCounts}
	locks := map[string][]string{}              // by scenario
	withFaults := map[[2]string]*verdict.Cell{} // by scenario and lock
	for _, sc := range all {
		p.Scenarios = append(p.Scenarios, sc.Input)
		for _, s := range sc.locks {
			if name := sc.Scenario.Name; sc.isComparison && hasCounts(s.Strategy) {
				locks[name] = append(locks[name], s.Name)
				withFaults[[2]string{name, s.Name}] = s.facts
			}
		}
	}
	if len(locks) == 0 {
		return nil
	}
	p.Strategies = func(s *scenarios.Scenario) []string { return locks[s.Name] }
	again, err := Run(ctx, p, Options{Options: q.opt.Options, Pool: q.opt.Pool, Progress: func(p Progress) {
		p.Long = "again without the faults"
		q.opt.Progress(p)
	}})
	for _, sc := range again.Judged() {
		for _, s := range sc.Strategies {
			if s.Runs < p.Count || s.UnknownRuns > 0 || s.Price == nil {
				continue
			}
			withFaults[[2]string{sc.Name, s.Name}].FaultFree = &results.FaultFree{
				Overlaps: s.Violations[results.Overlap].Count, LostUpdates: s.Violations[results.LostUpdate].Count,
				Sections: s.Sections, Price: *s.Price,
			}
		}
	}
	return err
}

// mayStall reports whether a lock has misbehaved as a program, so that further runs may take long.
func mayStall(s results.Strategy) bool {
	return slices.ContainsFunc(s.Findings, func(f results.Finding) bool { return !s.Violates(f.Class) })
}

// sharedFailures returns what went wrong both with the faults and in a run without them.
func sharedFailures(s *results.Strategy, without *verdict.Run) (c results.Control) {
	c.RolledBack = rolledBackAll(s.Sections, s.Aborted) && rolledBackAll(without.Sections, without.Aborted)
	for _, property := range slices.SortedFunc(maps.Keys(without.Breaches), check.Compare) {
		if s.Violations[property].Count > 0 {
			c.Properties = append(c.Properties, property)
		}
	}
	return c
}

func rolledBackAll(sections, aborted int) bool { return sections > 0 && aborted == sections }

// hasCounts reports whether a lock has violations or unfinished work, which the faults may have caused.
func hasCounts(s results.Strategy) bool {
	return len(s.Violations) > 0 || s.Price != nil && s.Price.Finished < s.Sections
}

// declaresWork reports whether a user's lock has declared its work. A report then does not say what a scenario's
// own work does without faults.
func declaresWork(s results.Strategy) bool {
	return s.MaxWorkMS > 0 && !s.IsNamed() && !lockinfo.IsBuiltin(s.Name)
}
