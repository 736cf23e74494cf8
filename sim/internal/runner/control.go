package runner

import (
	"context"
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// control finds the failures for which a scenario's faults are not to blame. It repeats one seed of
// each lock that failed, without the faults.
func (q *queue) control(ctx context.Context, r *results.Results) error {
	for i, sc := range r.Scenarios {
		in := q.plan.Scenarios[i]
		if len(in.Scenario.Faults) == 0 {
			continue
		}
		calm, err := Changes{NoFaults: true}.Apply(in)
		if err != nil {
			continue // the scenario is not valid without its faults
		}
		for j := range sc.Strategies {
			if addsNothing(sc.Strategies[j], r.Defects) {
				continue
			}
			err := q.controlLock(ctx, calm, &sc.Strategies[j])
			if err != nil && ctx.Err() == nil {
				return err
			}
		}
	}
	return nil
}

func (q *queue) controlLock(ctx context.Context, calm Input, s *results.Strategy) error {
	failed := s.FirstViolation != nil || rolledBackAll(s.Sections, s.Aborted)
	if !failed || mayStall(*s) || ctx.Err() != nil {
		return nil
	}
	seed := q.plan.First
	if s.FirstViolation != nil {
		seed = s.FirstViolation.Seed
	}
	order := pool.Order{Scenario: calm.definition(), Strategy: s.Name, First: seed, Count: 1, KeepRests: true}
	return q.opt.Pool.Do(ctx, order, func(got *pool.Outcome) bool {
		if c := sharedFailures(s, &got.Run); c.RolledBack || len(c.Properties) > 0 {
			c.Replay = q.opt.replayOfRun(calm, s.Name, seed, len(got.Unconfirmed) > 0)
			s.WithoutFaults = &c
		}
		return true
	})
}

// mayStall reports whether a lock has misbehaved as a program, so that further runs may take long.
func mayStall(s results.Strategy) bool {
	return slices.ContainsFunc(s.Findings, func(f results.Finding) bool { return s.Violations[f.Class].Count == 0 })
}

// sharedFailures returns what went wrong both with the faults and in a run without them.
func sharedFailures(s *results.Strategy, calm *verdict.Run) (c results.Control) {
	c.RolledBack = rolledBackAll(s.Sections, s.Aborted) && rolledBackAll(calm.Sections, calm.Aborted)
	for _, property := range slices.SortedFunc(maps.Keys(calm.Breaches), check.Compare) {
		if s.Violations[property].Count > 0 {
			c.Properties = append(c.Properties, property)
		}
	}
	return c
}

func rolledBackAll(sections, aborted int) bool { return sections > 0 && aborted == sections }
