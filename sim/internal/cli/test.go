package cli

import (
	"maps"
	"strconv"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// testLock runs the test of one lock in stages.
func testLock(e *env) (int, error) {
	f := e.flags
	if err := checkOneOwnLock(e); err != nil {
		return 0, err
	}
	e.isTest, f.scenario, f.noPNG = true, "all", f.noPNG || !f.png
	if !f.given("seeds") {
		f.seeds = testSeeds
	}
	plan, err := newPlan(e)
	if err != nil {
		return 0, err
	}
	t := &pipeline.Test{Plan: plan, Options: e.runOptions(), Made: e.made(verbTest), WholeCommand: wholeCommand(*f)}
	old, err := readBaseline(e)
	if err != nil {
		return 0, err
	}
	t.Sizes.InStages = old.Baseline == nil // a baseline can excuse the failure of a stage
	if t.Options.Dir, err = openTestDir(e, verbTest, &old, written(plan, f.mode)...); err != nil {
		return 0, err
	}
	r, err := runTest(e, t, old, f.strategy)
	if err != nil {
		return 0, err
	}
	linkLatest(e, t.Options.Dir)
	return codeOf(r.Verdict), nil
}

func checkOneOwnLock(e *env) error {
	locks := splitPaths(e.flags.strategy)
	switch {
	case len(e.args) > 0:
		return usagef("test chooses its own scenarios; to run only %[2]s, use %[1]s %[2]s -strategy LOCK", program(), text.Quote(e.args[0]))
	case len(locks) == 0:
		return usagef("test needs a lock, such as %[1]s test lock.py; %[1]s new lock.py writes one", program())
	case len(locks) > 1, locks[0] == strategy.Every, lockinfo.IsBuiltin(locks[0]):
		return usagef("test takes one lock of your own; for several, or a reference lock, use %s all -strategy %s", program(), text.Quote(e.flags.strategy))
	}
	return nil
}

// wholeCommand returns the command that makes the same runs without stages.
func wholeCommand(f flags) string {
	f.values = maps.Clone(f.values)
	delete(f.values, "png")
	if !isAdapter(f.strategy) {
		f.values["seeds"] = strconv.Itoa(f.seeds)
	}
	return program() + " all" + f.arguments(false)
}
