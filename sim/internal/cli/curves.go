package cli

import (
	"cmp"
	"context"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/sim/internal/limit/margin"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// The defaults of the command curves. Its scenario has no fault, so only the work changes.
const (
	curvesScenario = "expiry"
	curvesSeeds    = 10

	// experimentLocks adds a lock that does not stop its holder, and one with fencing. They show which gain is due to what.
	experimentLocks = coreLocks + ",redisson,fenced"
	experimentSeeds = 16 // a power of two spreads the moments most evenly
)

// curves is [margin.Curves] or [margin.Experiment].
type curves interface {
	Measure(context.Context, runner.Options) (verdict.Facts, error)
}

// drawCurves measures locks as the work or a fault grows. It is a comparison, so no lock fails it.
func drawCurves(e *env) (int, error) {
	c, err := newCurves(e)
	if err != nil {
		return 0, err
	}
	dir, err := openTestDir(e, verbCurves, nil, reports.ResultsFile, reports.ReportFile, reports.CurvesFile, store.LimitsFile)
	if err != nil {
		return 0, err
	}
	facts, err := c.Measure(e.interruptible(), e.runOptions())
	if err != nil {
		return 0, err
	}
	facts.Made, facts.Finished = e.made(verbCurves), true
	r := verdict.Decide(facts, nil)
	if err := writeAndShow(e, dir, r, nil); err != nil {
		return 0, err
	}
	linkLatest(e, dir)
	return codeOf(r.Verdict), nil
}

// newCurves reads the arguments of curves.
func newCurves(e *env) (_ curves, err error) {
	f := e.flags
	if f.scenario == core {
		return newExperiment(e)
	}
	var c margin.Curves
	if f.given("work") && f.work.Min == f.work.Max {
		return c, usagef("%s varies the work, so -work needs a range, such as 5s..2m", verbCurves)
	}
	c.Work, f.work = f.work, chaos.Range{} // it is no change of the scenario
	f.scenario, f.strategy = cmp.Or(f.scenario, curvesScenario), cmp.Or(f.strategy, coreLocks)
	if !f.given("seeds") {
		f.seeds = curvesSeeds
	}
	p, err := newPlan(e)
	if err != nil {
		return c, err
	}
	if len(p.Scenarios) != 1 {
		return c, usagef("%s takes one scenario, not %d; for the experiment with each fault, name only %s", verbCurves, len(p.Scenarios), core)
	}
	c.Input, c.Strategies, c.Runs, c.Given = p.Scenarios[0], p.Strategies(p.Scenarios[0].Scenario), p.Count, p.Given
	return c, invalidNumbers(c.Input, c.Check())
}

// newExperiment reads the arguments of curves core.
func newExperiment(e *env) (x margin.Experiment, err error) {
	f, in := e.flags, margin.ExperimentInput()
	if x.Runs = f.seeds; !f.given("seeds") {
		x.Runs = experimentSeeds
	}
	f.strategy = cmp.Or(f.strategy, experimentLocks)
	if err := e.locks.read(f.strategy, e.err); err != nil { // the default has a preset
		return x, err
	}
	choose, err := chooseStrategies(f.strategy)
	if err = cmp.Or(checkAccepted(nil), err); err != nil {
		return x, err
	}
	x.Strategies = choose(in.Scenario)
	for _, s := range f.set {
		if fault, _, _ := strings.Cut(s.Name[strings.Index(s.Name, ":")+1:], "."); settingOf(fault) != "" {
			return x, usagef("-set %s: %s %s varies its faults itself; for one fault with your numbers, run a scenario such as gc-pause", s, verbCurves, core)
		}
	}
	if x.Changes, err = prepareLocks(e, x.Strategies, []runner.Input{in}, nil); err != nil {
		return x, err
	}
	return x, invalidNumbers(in, x.Check())
}
