package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/search/measure"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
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
	kit.Register(lock)
	info, dir := kit.Lock(lock).Info(), filepath.Join(t.dir, lock)
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return subject{}, err
	}
	r, err := t.cachedTest(ctx, info)
	if err != nil {
		return subject{}, err
	}
	if err := (measure.Guarantee{Lock: info, Options: runner.Options{Pool: t.children}}).AddTo(ctx, &r); err != nil {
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

// cachedTest returns the results of a lock's test without a guarantee.
func (t trial) cachedTest(ctx context.Context, lock lockinfo.Lock) (results.Results, error) {
	file := filepath.Join(t.dir, lock.Name, "scenarios.json")
	if t.sweep {
		file = filepath.Join(t.dir, lock.Name, "scenarios-and-sweep.json")
	}
	r, err := store.ReadFile(file)
	if !errors.Is(err, fs.ErrNotExist) {
		return r, err
	}
	if r, err = t.test(ctx, lock); err != nil || ctx.Err() != nil {
		return r, cmp.Or(err, ctx.Err())
	}
	return r, store.WriteJSON(file, r)
}

// test does what simtest.Test does with one seed.
func (t trial) test(ctx context.Context, lock lockinfo.Lock) (results.Results, error) {
	traits, err := t.children.Traits(ctx, lock.Name)
	if err != nil {
		return results.Results{}, err
	}
	options, plan := runner.Options{Pool: t.children}, gotest.PlanFor(kit.Lock(lock.Name), runner.Input{})
	plan.Scenarios, plan.First, plan.Count = nil, 1, 1
	for _, sc := range slices.SortedStableFunc(slices.Values(scenarios.Builtin()), runner.CompareOrder) {
		if lock.Suits(sc) {
			plan.Scenarios = append(plan.Scenarios, runner.Input{Scenario: sc})
		}
	}
	plan.Scenarios = append(plan.Scenarios, measure.DeclaredWork(lock, traits)...)
	r, err := runner.Run(ctx, plan, options)
	if err != nil || !t.sweep {
		return r, err
	}
	faults := explore.Sweep{Strategy: lock, First: 1, Seeds: 1, Options: options, Beside: r}
	swept, err := faults.Run(ctx)
	r.Add(swept)
	r.Defects = verdict.Defects(r)
	return r, err
}
