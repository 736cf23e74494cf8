package margin

import (
	"context"
	"maps"
	"math"

	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Failures are rare near a boundary, so the few seeds of a bisection place it on the unsafe side.
// Confirmation walks back from there over round values, with these multiples of the seeds.
const (
	nearSeeds = 10 // at the value next to the first failure
	safeSeeds = 30 // one step further, at the value that is reported as safe
)

// confirm finds a safe value for one lock. No number of seeds excludes a failure right at the
// boundary, so a value is safe only if the next harsher one holds too.
func (f *Finder) confirm(ctx context.Context, r row, o runner.Options) error {
	a := f.axes[0]
	for _, end := range []int64{a.to, a.from} { // the search may have missed a rare failure
		if b := f.boundary(r); b.Breaks == nil && b.Holds != nil {
			if _, err := f.retry(ctx, r, end, nearSeeds, o); err != nil {
				return err
			}
		}
	}
	b := f.boundary(r)
	if b.Breaks == nil {
		return nil
	}
	if err := f.retryBeyond(ctx, r, b, o); err != nil || b.Holds == nil {
		return err
	}
	failure := f.value(*b.Breaks)
	guarded := a.exact
	for v := range a.retreat(failure, f.widestStep(failure), b.Below) {
		seeds := nearSeeds
		if guarded {
			seeds = safeSeeds
		}
		got, err := f.retry(ctx, r, v, seeds, o)
		switch {
		case err != nil || got == results.Unclear:
			return err
		case got == results.Broken:
			f.forgetLucky(r, v, failure)
			guarded = a.exact
		case guarded:
			f.safe[r] = v
			return nil
		default:
			guarded = true
		}
	}
	return nil
}

// widestStep bounds the steps back from a failure. The worst moments find a boundary exactly, so the two steps to a
// safe time need only be a small part of the lease.
func (f *Finder) widestStep(failure int64) int64 {
	const parts = 25
	in, err := f.input(pair{failure})
	if err != nil || !in.Scenario.HasAnyMoment() || f.axes[0].unit != durations.unit {
		return math.MaxInt64
	}
	return int64(in.Scenario.Lease) / parts
}

// retryBeyond gives more seeds to the values that held although a milder one broke. Most held by luck.
func (f *Finder) retryBeyond(ctx context.Context, r row, b results.Boundary, o runner.Options) error {
	for _, p := range f.sorted(r) {
		harsher := (p.Values[0] < *b.Breaks) == b.Below
		if harsher && p.Guarantee(f.Runs) == results.Holds {
			if _, err := f.retry(ctx, r, f.value(p.Values[0]), nearSeeds, o); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *Finder) boundary(r row) results.Boundary { return results.FindBoundary(f.sorted(r), f.Runs) }

// retry measures one value with a multiple of the seeds.
func (f *Finder) retry(ctx context.Context, r row, value int64, times int, o runner.Options) (results.Guarantee, error) {
	if f.interrupted {
		return results.Unclear, nil
	}
	err := f.measure(ctx, map[pair][]string{{value}: {r.lock}}, times*f.Runs, o)
	return f.points[r][value].Guarantee(times * f.Runs), err
}

// forgetLucky drops the values between two failures that held only because they had fewer seeds.
func (f *Finder) forgetLucky(r row, a, b int64) {
	maps.DeleteFunc(f.points[r], func(v int64, p results.MarginPoint) bool {
		return min(a, b) < v && v < max(a, b) && !p.IsBroken()
	})
}
