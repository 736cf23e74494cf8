package cli

import (
	"cmp"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/sim/internal/search/margin"
)

// The defaults of the command curves. The scenario has no fault, so only the work changes.
const (
	curvesScenario = "expiry"
	curvesSeeds    = 10
)

// drawCurves measures locks as the work grows. It is a comparison, so no lock fails it.
func drawCurves(e *env) (int, error) {
	c, err := newCurves(e)
	if err != nil {
		return 0, err
	}
	dir, err := openDir(e, verbCurves, reports.ResultsFile, reports.ReportFile, reports.CurvesFile)
	if err != nil {
		return 0, err
	}
	r, err := c.Measure(e.interruptible(), e.runOptions())
	if err != nil {
		return 0, err
	}
	r.Made = e.made(verbCurves)
	if err := writeAndShow(e, dir, r, nil); err != nil {
		return 0, err
	}
	linkLatest(e, dir)
	return codeOf(r.Verdict), nil
}

// newCurves reads the arguments of curves.
func newCurves(e *env) (c margin.Curves, err error) {
	f := e.flags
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
		return c, usagef("%s takes one scenario, not %d", verbCurves, len(p.Scenarios))
	}
	c.Input, c.Strategies, c.Runs = p.Scenarios[0], p.Strategies(p.Scenarios[0].Scenario), p.Count
	return c, invalidNumbers(c.Input, c.Check())
}
