package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file has simrun state a guarantee. No other file may use the packages that measure it.

// subject is a lock with what its results.json says of it.
type subject struct {
	lock      lockinfo.Lock
	guarantee results.LockGuarantee
}

func (s subject) permits() int { return max(s.lock.Permits, 1) }

func (s subject) lease() time.Duration {
	return cmp.Or(s.lock.Lease, guarantee.FromMS(s.guarantee.LeaseMS), 30*time.Second)
}

// subjectOf tests a lock, writes its results.json, and reads the guarantee from there.
func (t trial) subjectOf(ctx context.Context, lock string) (subject, error) {
	info, dir := register(lock).Info(), filepath.Join(t.dir, lock)
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return subject{}, err
	}
	r, err := t.test(ctx, info)
	if err != nil {
		return subject{}, err
	}
	file := filepath.Join(dir, store.ResultsFile)
	if err := store.WriteJSON(file, r); err != nil {
		return subject{}, err
	}
	if r, err = store.ReadFile(file); err != nil {
		return subject{}, err
	}
	g := r.GuaranteeOf(lock)
	if g == nil {
		var open []string
		for _, d := range wording.ReviewOf(r, lock).Open {
			open = append(open, d.Name)
		}
		return subject{}, fmt.Errorf("no guarantee: the verdict is %s, with the defects %v", r.Verdict, open)
	}
	return subject{lock: info, guarantee: *g}, nil
}

// test runs the whole test of a lock with one seed.
func (t trial) test(ctx context.Context, lock lockinfo.Lock) (results.Results, error) {
	plan := gotest.PlanFor(register(lock.Name), pipeline.BuiltinScenarios(lock)...)
	plan.First, plan.Count, plan.Whole = 1, 1, []string{lock.Name}
	if t.sweep {
		plan.Sweep = plan.Whole
	}
	test := pipeline.Test{Plan: plan, Sizes: pipeline.Sizes{Guarantee: true}, Options: runner.Options{Pool: t.children}}
	r, err := test.Run(ctx)
	return r, cmp.Or(err, ctx.Err())
}
