package pipeline

import (
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/search/measure"
)

// probe runs each lock of the user's alone, to learn its traits. The pool keeps them for all later runs.
// A reference lock is probed at its first run instead, and live mode has a probe of its own.
func (t *Test) probe(ctx context.Context) error {
	if pool.IsChild() { // it would start children without end
		return pool.ErrNotHooked
	}
	return t.forEach(Probe, t.ownLocks(), func(lock lockinfo.Lock, o runner.Options) (r results.Results, _ error) {
		if _, err := o.Pool.Traits(ctx, lock.Name); ctx.Err() == nil {
			return r, err
		}
		return r, nil // the scenarios report the interrupt
	})
}

func (t *Test) declaredWork(ctx context.Context) error {
	for _, name := range t.Plan.Whole {
		if !t.canContinue() {
			break
		}
		plan := t.Plan
		plan.Scenarios = measure.DeclaredWork(t.lock(name), wording.ReviewOf(t.results, name).Probed)
		plan.Strategies = func(*scenarios.Scenario) []string { return []string{name} }
		plan.Count, plan.Control = min(plan.Count, measure.Seeds), false
		if err := t.runPlan(ctx, Step{Phase: DeclaredWork, Lock: name}, plan); err != nil {
			return err
		}
	}
	return nil
}

func (t *Test) sweep(ctx context.Context) error {
	if len(t.Plan.Sweep) > 0 {
		t.stopIfFailed("the scenarios")
	}
	return t.forEach(Sweep, t.Plan.Sweep, func(lock lockinfo.Lock, o runner.Options) (results.Results, error) {
		s := explore.Sweep{
			Strategy:  lock,
			Options:   o,
			Beside:    t.results, // a defect that these prove needs no second proof
			ByKind:    t.Plan.SweepByKind && explore.ByKindByDefault(lock),
			First:     t.Sizes.SweepSeed,
			Seeds:     t.Sizes.SweepSeeds,
			Workloads: t.Sizes.SweepWorkloads,
			Pairs:     t.Sizes.SweepPairs,
		}
		// Pairs of faults get half of the remaining time, because other tests need some too. Zero would mean no bound.
		if deadline, isBounded := ctx.Deadline(); isBounded {
			s.For = max(time.Until(deadline)/2, time.Nanosecond)
		}
		swept, err := s.Run(ctx)
		if err == nil {
			t.add(swept)
		}
		return swept, err
	})
}

func (t *Test) guarantee(ctx context.Context) error {
	var measured []string
	if t.Sizes.Guarantee && t.Options.Live == nil {
		measured = t.Plan.Whole
	}
	err := t.forEach(Guarantee, measured, func(lock lockinfo.Lock, o runner.Options) (results.Results, error) {
		err := measure.Guarantee{Lock: lock, Options: o}.AddTo(ctx, &t.results)
		return t.results, err
	})
	for _, name := range t.ownLocks() {
		switch r := &t.results; {
		case slices.Contains(measured, name):
			measure.Conclude(r, t.lock(name))
		case slices.Contains(t.Plan.Whole, name): // with -mode both, the virtual half checks what -thresholds asks for
			r.Thresholds = append(r.Thresholds, measure.Unchecked(t.lock(name), lockinfo.Thresholds{})...)
		default:
			r.Thresholds = append(r.Thresholds, measure.Unchecked(t.lock(name), t.Options.Thresholds)...)
		}
	}
	return err
}

// comparison comes last, so that an interrupt in it leaves no lock's test incomplete.
func (t *Test) comparison(ctx context.Context) error {
	if !t.Sizes.Comparison {
		return nil
	}
	return t.forEach(Comparison, t.Plan.Whole, func(lock lockinfo.Lock, o runner.Options) (results.Results, error) {
		err := measure.Guarantee{Lock: lock, Options: o}.Compare(ctx, &t.results)
		return t.results, err
	})
}

// forEach runs a phase as one step for each lock, while the test can continue.
func (t *Test) forEach(phase Phase, locks []string, run func(lockinfo.Lock, runner.Options) (results.Results, error)) error {
	for _, name := range locks {
		if !t.canContinue() {
			break
		}
		step := Step{Phase: phase, Lock: name}
		if err := t.show(step, func(v View) (results.Results, error) { return run(t.lock(name), t.optionsFor(v)) }); err != nil {
			return err
		}
	}
	return nil
}

// canContinue is false after an interrupt or a stop, and in live mode, which runs only the scenarios.
func (t *Test) canContinue() bool {
	return !t.results.Interrupted && t.results.Stopped == nil && t.Options.Live == nil
}

func (t *Test) lock(name string) lockinfo.Lock { return t.Plan.Lock(name, t.Options) }

func (t *Test) ownLocks() []string { return slices.DeleteFunc(t.Plan.Locks(), lockinfo.IsBuiltin) }

func (t *Test) add(r results.Results) { addTo(&t.results, r) }

// addTo adds the results of one step. The first step also gives the version and the mode.
func addTo(all *results.Results, r results.Results) {
	if all.Version == 0 {
		*all = r
	} else {
		all.Add(r)
	}
}
