package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// testInStages tests a lock as "simrun test" does.
func (t *trial) testInStages(ctx context.Context, name string) (results.Results, error) {
	lock := kit.Lock(name)
	plan := gotest.PlanFor(lock, pipeline.BuiltinScenarios(lock.Info())...)
	plan.First, plan.Count, plan.Whole, plan.Sweep = 1, t.seeds, []string{name}, []string{name}
	plan.SweepByKind = true
	test := pipeline.Test{
		Plan:    plan,
		Sizes:   pipeline.Sizes{InStages: true, Guarantee: true},
		Options: runner.Options{Options: pool.Options{Procs: t.procs}, Pool: t.children},
	}
	got, err := test.Run(ctx)
	return got, cmp.Or(err, ctx.Err())
}

// ending says how a test in stages has ended.
func ending(r results.Results) string {
	switch {
	case r.Verdict != results.Fail:
		return "not failed"
	case r.Stopped != nil:
		return "stopped after " + r.Stopped.After
	case verdict.HasSeriousFailure(r):
		return "failed in the sweep or the guarantee"
	}
	return "failed for minor defects"
}

// countStops prints how many of the broken locks each stage stops. It is an error if one does not fail.
func (t *trial) countStops(ctx context.Context, cells []*cell, verbose bool) error {
	t.children = pool.New(pool.Options{Stateless: true, Procs: t.procs, MaxWork: t.maxWork})
	defer t.children.Close()
	counts := map[string]int{}
	var missed []string
	for _, c := range slices.DeleteFunc(cells, (*cell).sound) {
		got, err := t.testInStages(ctx, c.name())
		if err != nil {
			return err
		}
		counts[ending(got)]++
		if got.Verdict != results.Fail {
			missed = append(missed, c.name())
		}
		if verbose {
			fmt.Printf("%s: %s\n", c.name(), ending(got))
		}
	}
	for _, how := range slices.Sorted(maps.Keys(counts)) {
		fmt.Printf("%4d %s\n", counts[how], how)
	}
	if len(missed) > 0 {
		return fmt.Errorf("these broken locks did not fail: %v", missed)
	}
	return nil
}
