package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// review runs a lock in all of the trial's scenarios.
func (t *trial) review(ctx context.Context, lock string, accept ...string) (wording.Review, error) {
	plan := gotest.PlanFor(kit.Lock(lock), runner.Input{})
	plan.Scenarios, plan.First, plan.Count, plan.Accept = nil, 1, t.seeds, accept
	for _, s := range t.scenarios {
		plan.Scenarios = append(plan.Scenarios, runner.Input{Scenario: s})
	}
	test := pipeline.Test{Plan: plan, Options: runner.Options{Options: pool.Options{Procs: t.procs}, Pool: t.children}}
	got, err := test.Run(ctx)
	return wording.ReviewOf(got, lock), cmp.Or(err, ctx.Err())
}

// countFindings prints how many of the broken locks get exactly one finding, and the findings of the others.
func (t *trial) countFindings(ctx context.Context, cells []*cell, verbose bool) error {
	t.children = pool.New(pool.Options{Stateless: true, Procs: t.procs, MaxWork: t.maxWork})
	defer t.children.Close()
	cells, single := slices.DeleteFunc(cells, (*cell).sound), 0
	for _, c := range cells {
		v, err := t.review(ctx, c.name())
		if err != nil {
			return err
		}
		findings := slices.Concat(v.Serious(), v.Minor())
		if len(findings) == 1 {
			single++
		}
		if verbose || len(findings) != 1 {
			fmt.Printf("%s: %s\n", c.name(), strings.Join(wording.Map(findings, func(d results.Defect) string { return d.Name }), ", "))
		}
	}
	fmt.Printf("%d of %d broken locks get exactly one finding.\n", single, len(cells))
	return nil
}
