package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/search/measure"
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
	names, err := t.scenariosOf(ctx, lock)
	if err != nil {
		return compare.Side{}, err
	}
	if withSweep {
		names = append(names, wholeSweep)
	}
	r, err := t.run(ctx, lock, names, 1)
	t.dir = "" // more seeds would replace the histories
	again := func(scenario string) (results.Results, error) { return t.run(ctx, lock, []string{scenario}, moreSeeds) }
	return compare.Side{Results: r, Again: compare.Cached(again)}, err
}

func (t trial) scenariosOf(ctx context.Context, lock string) (names []string, err error) {
	if len(t.scenarios) > 0 {
		return slices.Clone(t.scenarios), nil
	}
	info := kit.Lock(lock).Info()
	for _, sc := range slices.SortedStableFunc(slices.Values(scenarios.Builtin()), runner.CompareOrder) {
		if info.Suits(sc) {
			names = append(names, sc.Name)
		}
	}
	traits, err := t.children.Traits(ctx, lock)
	for _, in := range measure.DeclaredWork(info, traits) {
		names = append(names, in.Scenario.Name)
	}
	return names, err
}

// wholeSweep asks for all workloads in a list of scenarios.
const wholeSweep = "sweep"

func (t trial) run(ctx context.Context, lock string, names []string, seeds int) (r results.Results, err error) {
	options := runner.Options{Options: pool.Options{Procs: t.procs}, Pool: t.children}
	if t.dir != "" {
		options.Dir = filepath.Join(t.dir, lock)
	}
	plan := gotest.PlanFor(kit.Lock(lock), runner.Input{})
	plan.Scenarios, plan.First, plan.Count = nil, t.seed, seeds
	faults := explore.Sweep{Strategy: plan.Own[0], First: t.seed, Seeds: min(seeds, moreSweepSeeds), Options: options}
	for _, name := range names {
		if c, ofSweep := sweep.Parse(name); ofSweep {
			faults.Workloads = append(faults.Workloads, c.Workload.Name)
		} else if name != wholeSweep {
			sc, source, err := scenarios.Read(name)
			if err != nil {
				return r, err
			}
			plan.Scenarios = append(plan.Scenarios, runner.Input{Scenario: sc, Source: source})
		}
	}
	if len(plan.Scenarios) == 0 {
		return faults.Run(ctx)
	}
	if r, err = runner.Run(ctx, plan, options); err != nil || len(plan.Scenarios) == len(names) {
		return r, err
	}
	faults.Beside = r
	swept, err := faults.Run(ctx)
	r.Add(swept)
	r.Defects = verdict.Defects(r)
	return r, err
}
