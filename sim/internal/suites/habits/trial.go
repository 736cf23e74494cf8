package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/habits/compare"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// The seeds with which a difference is tried again.
const (
	moreSeeds      = 20
	moreSweepSeeds = 3
)

// trial tests locks as simtest.Test does with one seed.
type trial struct {
	seed      uint64
	scenarios []string // empty: all. A case of the sweep stands for its workload, since a habit renumbers the messages.
	dir       string   // for the histories; "" keeps none
	procs     int
	children  *pool.Pool
}

// compareAll calls done with the differences of each combination.
func (t trial) compareAll(ctx context.Context, all []combination, done func(combination, []compare.Difference)) (err error) {
	t.children = pool.New(pool.Options{Stateless: true, Procs: t.procs})
	defer t.children.Close()
	var bare compare.Side
	for i, c := range all {
		if i == 0 || c.lock != all[i-1].lock || c.sweep != all[i-1].sweep {
			if bare, err = t.test(ctx, c.lock, c.sweep); err != nil {
				return err
			}
		}
		withHabit, err := t.test(ctx, c.lock+"+"+c.habit, c.sweep)
		if err != nil {
			return err
		}
		differences, err := compare.Differences(bare, withHabit)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		done(c, differences)
	}
	return nil
}

// describe returns a difference with the command that repeats it.
func (t trial) describe(c combination, d compare.Difference) string {
	return fmt.Sprintf("%s %s: go run ./sim/internal/suites/habits -lock %s -habit %[1]s -scenario %[4]s -seed %d", c.habit, d, c.lock, d.Scenario, t.seed)
}

func (t trial) test(ctx context.Context, lock string, withSweep bool) (compare.Side, error) {
	kit.Register(lock)
	names := slices.Clone(t.scenarios)
	if len(names) == 0 {
		names = []string{allScenarios}
	}
	if withSweep {
		names = append(names, wholeSweep)
	}
	r, err := t.run(ctx, lock, names, 1)
	t.dir = "" // more seeds would replace the histories
	again := func(scenario string) (results.Results, error) { return t.run(ctx, lock, []string{scenario}, moreSeeds) }
	return compare.Side{Results: r, Again: compare.Cached(again)}, err
}

// These words in a list of scenarios ask for all that suit the lock, and for all workloads of the sweep.
const allScenarios, wholeSweep = "all", "sweep"

func (t trial) run(ctx context.Context, lock string, names []string, seeds int) (results.Results, error) {
	test := pipeline.Test{
		Plan:    gotest.PlanFor(kit.Lock(lock)),
		Sizes:   pipeline.Sizes{SweepSeed: t.seed, SweepSeeds: min(seeds, moreSweepSeeds)},
		Options: runner.Options{Options: pool.Options{Procs: t.procs}, Pool: t.children},
	}
	if t.dir != "" {
		test.Options.Dir = filepath.Join(t.dir, lock)
	}
	plan := &test.Plan
	plan.First, plan.Count = t.seed, seeds
	for _, name := range names {
		switch c, ofSweep := sweep.Parse(name); {
		case name == allScenarios:
			plan.Scenarios, plan.Whole = pipeline.BuiltinScenarios(plan.Own[0]), []string{lock}
		case name == wholeSweep:
			plan.Sweep = []string{lock}
		case ofSweep:
			plan.Sweep, test.Sizes.SweepWorkloads = []string{lock}, append(test.Sizes.SweepWorkloads, c.Workload.Name)
		default:
			sc, source, err := scenarios.Read(name)
			if err != nil {
				return results.Results{}, err
			}
			plan.Scenarios = append(plan.Scenarios, runner.Input{Scenario: sc, Source: source})
		}
	}
	return test.Run(ctx)
}
