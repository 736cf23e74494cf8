package pipeline

import (
	"context"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file ends the test of a lock with several keys, of which simrun can watch none.

// isUnwatched reports whether the test withholds the findings of a lock that has been probed.
func (t *Test) isUnwatched(ctx context.Context, lock string) bool {
	if !verdict.MayWithhold(t.facts, t.Baseline) {
		return false
	}
	traits, _ := t.Options.Pool.Traits(ctx, lock) // the probe has reported its error
	return traits != nil && traits.Unwatched != nil
}

// runUntilWithheld is [runner.Run]. If the test may have to stop, it runs one scenario after the other, so that the
// number of cores does not decide where.
func (t *Test) runUntilWithheld(ctx context.Context, plan runner.Plan, o runner.Options) (all verdict.Facts, _ error) {
	if !slices.ContainsFunc(t.ownLocks(), func(lock string) bool { return t.isUnwatched(ctx, lock) }) {
		return runner.Run(ctx, plan, o)
	}
	o.Found = nil
	if len(t.Plan.Locks()) > 1 || len(plan.Scenarios) == 1 {
		return runner.Run(ctx, plan, o)
	}
	byOrder := func(a, b runner.Input) int { return runner.CompareOrder(a.Scenario, b.Scenario) }
	for _, in := range slices.SortedStableFunc(slices.Values(plan.Scenarios), byOrder) {
		f, err := runner.Run(ctx, plan.Part(func(sc *scenarios.Scenario) bool { return sc == in.Scenario }), o)
		all.Add(f)
		if err != nil || slices.ContainsFunc(t.decide(f).Scenarios, verdict.HasWithheld) {
			return all, err
		}
	}
	return all, t.joinParts(ctx, plan, all)
}

// stopIfWithheld ends the test of a single lock at the first scenario whose findings are withheld.
func (t *Test) stopIfWithheld() {
	if t.withheldIn == "" || !t.canContinue() || len(t.Plan.Locks()) > 1 {
		return
	}
	left := slices.DeleteFunc(slices.Clone(t.Plan.Scenarios), func(in runner.Input) bool { return t.facts.Has(in.Scenario.Name) })
	notRun := t.laterStages()
	if len(left) > 0 {
		notRun = slices.Insert(notRun, 0, text.Count(len(left), "other scenario"))
	}
	if len(notRun) > 0 {
		t.facts.Stopped = &results.Stop{After: t.withheldIn, NotRun: notRun}
	}
}
