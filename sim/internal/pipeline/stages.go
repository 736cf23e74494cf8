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

// This file divides the scenarios into two stages, and ends a test between stages. No stop follows the sweep,
// because no test measures the guarantee of a lock that has failed.

// Stages returns the plans of the first scenarios and of the others. A test without stages has only the latter.
func (t *Test) Stages() (first, others runner.Plan) {
	if !t.Sizes.InStages {
		return first, t.Plan
	}
	first = t.Plan.Part(func(sc *scenarios.Scenario) bool { return sc.Library.InFirstStage() })
	others = t.Plan.Part(func(sc *scenarios.Scenario) bool { return !sc.Library.InFirstStage() })
	return first, others
}

func (t *Test) firstScenarios(ctx context.Context) error {
	if !t.Sizes.InStages {
		return t.runPlan(ctx, Step{Phase: Scenarios}, t.Plan)
	}
	first, _ := t.Stages()
	return t.runPlan(ctx, Step{Phase: FirstScenarios}, first)
}

// otherScenarios leaves the facts as a test without stages has them.
func (t *Test) otherScenarios(ctx context.Context) error {
	_, others := t.Stages()
	t.stopIfFailed("the first scenarios", text.Count(len(others.Scenarios), "other scenario"))
	if !t.Sizes.InStages || t.facts.Stopped != nil {
		return nil
	}
	// After an interrupt, this only lists the scenarios as not run.
	if err := t.runPlan(ctx, Step{Phase: Scenarios}, others); err != nil {
		return err
	}
	return t.joinParts(ctx, t.Plan, t.facts)
}

// joinParts completes the facts of a plan that has run in parts, as if it had run at once. Scenarios outside
// the plan, such as the declared work, come last.
func (t *Test) joinParts(ctx context.Context, plan runner.Plan, f verdict.Facts) error {
	place := map[string]int{}
	for i, in := range plan.Scenarios {
		place[in.Scenario.Name] = i - len(plan.Scenarios)
	}
	slices.SortStableFunc(f.Scenarios, func(a, b verdict.ScenarioFacts) int { return place[a.Name] - place[b.Name] })
	if !plan.Control || f.Interrupted || !t.canContinue() {
		return nil
	}
	return runner.RepeatFaultFree(ctx, plan, t.optionsFor(View{}), verdict.Facts{Scenarios: f.Scenarios[:len(plan.Scenarios)]})
}

// stopIfFailed ends a test in stages that has failed. notRun names the scenarios that this leaves out.
func (t *Test) stopIfFailed(after string, notRun ...string) {
	if !t.Sizes.InStages || !t.canContinue() || !verdict.HasSeriousFailure(t.soFar()) {
		return
	}
	t.facts.Stopped = &results.Stop{After: after, NotRun: append(notRun, t.laterStages()...), Command: t.WholeCommand}
}

// laterStages names what follows the scenarios.
func (t *Test) laterStages() (notRun []string) {
	if len(t.Plan.Sweep) > 0 {
		notRun = append(notRun, "the sweep")
	}
	if t.Sizes.Guarantee && len(t.Plan.Whole) > 0 {
		notRun = append(notRun, "the guarantee")
	}
	return notRun
}
