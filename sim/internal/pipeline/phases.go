package pipeline

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee/thresholds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/limit/measure"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
)

// probe runs each lock of the user's alone, to learn its traits. The pool keeps them for all later runs.
// A reference lock is probed at its first run instead, and live mode has a probe of its own.
func (t *Test) probe(ctx context.Context) error {
	if pool.IsChild() { // it would start children without end
		return pool.ErrNotHooked
	}
	return t.forEach(Probe, t.ownLocks(), func(lock lockinfo.Lock, o runner.Options) (r results.Results, _ error) {
		traits, err := o.Pool.Traits(ctx, lock.Name)
		if ctx.Err() != nil {
			return r, nil //nolint:nilerr // the scenarios report the interrupt
		}
		t.warnOfLease(lock, traits)
		return r, err
	})
}

// warnOfLease says at once what the end of the test would show. traits may be nil.
func (t *Test) warnOfLease(lock lockinfo.Lock, traits *history.Traits) {
	if t.Options.Warn == nil || !t.checksThresholds() {
		return
	}
	for _, missed := range thresholds.BeyondLease(lock, traits, cmp.Or(t.Plan.Given.Lease, lock.Lease)) {
		t.Options.Warn("the lock cannot meet the threshold " + missed.Name + " of " + text.Duration(lock.Thresholds.Of(missed.Name)) + ": " + missed.Reason)
	}
}

func (t *Test) planRepeats(ctx context.Context) (err error) {
	if t.Shards == nil { // they have run the repeats too
		t.Plan, err = t.Plan.WithOwnNumbers(ctx, t.Options)
	}
	return err
}

func (t *Test) declaredWork(ctx context.Context) error {
	for _, name := range t.Plan.Whole {
		if !t.canContinue() {
			break
		}
		plan := t.Plan
		plan.Scenarios = measure.DeclaredWork(t.lock(name), verdict.TraitsOf(t.soFar(), name))
		for _, in := range plan.Scenarios {
			if err := t.reserve(in.Scenario); err != nil {
				return err
			}
		}
		plan.Strategies = func(*scenarios.Scenario) []string { return []string{name} }
		plan.Count, plan.Control = min(plan.Count, limit.Draws), false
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
			Beside:    t.soFar(), // a defect that these prove needs no second proof
			ByKind:    t.Plan.SweepByKind,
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
			err = t.addProofs(swept)
		}
		return t.decide(swept), err
	})
}

// guaranteedLocks names the locks whose test ends with a guarantee.
func (t *Test) guaranteedLocks() []string {
	if !t.Sizes.Guarantee || t.Options.Live != nil {
		return nil
	}
	return t.Plan.Whole
}

func (t *Test) guarantee(ctx context.Context) error {
	return t.forEach(Guarantee, t.guaranteedLocks(), func(lock lockinfo.Lock, o runner.Options) (results.Results, error) {
		f, err := measure.Guarantee{Lock: lock, Options: o}.Measure(ctx, t.soFar())
		if err == nil {
			err = t.addProofs(f)
		}
		return t.soFar(), err
	})
}

func (t *Test) checksThresholds() bool { return t.Sizes.Thresholds && t.Options.Live == nil }

// LocksMeasuredForThresholds names the locks whose thresholds need runs of their own, because they get no guarantee.
func (t *Test) LocksMeasuredForThresholds() []string {
	return slices.DeleteFunc(t.ownLocks(), func(name string) bool {
		return !t.checksThresholds() || slices.Contains(t.guaranteedLocks(), name) || t.lock(name).Thresholds == (lockinfo.Thresholds{})
	})
}

// lacksGuaranteeDespiteBaseline reports whether a lock has thresholds, and no guarantee because of defects that its
// baseline excuses, or will excuse.
func (t *Test) lacksGuaranteeDespiteBaseline(name string) bool {
	if !t.recordsOrUsesBaseline() || !t.checksThresholds() || t.lock(name).Thresholds == (lockinfo.Thresholds{}) {
		return false
	}
	r := t.soFar()
	return (t.Baseline == nil || r.Verdict != results.Fail) && r.GuaranteeOf(name) == nil
}

func (t *Test) recordsOrUsesBaseline() bool {
	return t.Baseline != nil || verdict.IsInBaselineFolder(t.Options.Dir)
}

// thresholds has the thresholds of each lock judged. Without a guarantee, it measures what they need, unless the lock has failed.
func (t *Test) thresholds(ctx context.Context) error {
	for _, name := range t.ownLocks() {
		own := verdict.OwnLock{Lock: t.lock(name), Whole: slices.Contains(t.guaranteedLocks(), name), Requested: t.Options.Thresholds}
		own.IsDue = t.checksThresholds()
		own.HasFailed = !t.recordsOrUsesBaseline() && verdict.OfLock(t.soFar(), name) == results.Fail
		if slices.Contains(t.LocksMeasuredForThresholds(), name) && !own.HasFailed || t.lacksGuaranteeDespiteBaseline(name) {
			err := t.forEach(Thresholds, []string{name}, func(lock lockinfo.Lock, o runner.Options) (_ results.Results, err error) {
				own.Measured, err = measure.Guarantee{Lock: lock, Options: o}.ForThresholds(ctx, t.soFar(), t.Plan.Given)
				t.facts.Interrupted = ctx.Err() != nil
				return t.soFar(), err
			})
			if err != nil {
				return err
			}
		}
		t.facts.Own = append(t.facts.Own, own)
	}
	return nil
}

// comparison comes last, so that an interrupt in it leaves no lock's test incomplete.
func (t *Test) comparison(ctx context.Context) error {
	if !t.Sizes.Comparison {
		return nil
	}
	return t.forEach(Comparison, t.Plan.Whole, func(lock lockinfo.Lock, o runner.Options) (results.Results, error) {
		compared, err := measure.Guarantee{Lock: lock, Options: o}.Compare(ctx, t.soFar())
		for i, l := range t.facts.Limits {
			if l.Lock.Name == lock.Name {
				t.facts.Limits[i].Measured.Comparison = compared
			}
		}
		return results.Results{}, err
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

// reserve fails if one of the user's files has the name of a scenario that a phase adds.
func (t *Test) reserve(added *scenarios.Scenario) error {
	for _, in := range t.Plan.Scenarios {
		if sc := in.Scenario; sc.Origin == scenarios.FromFile && sc.Name == added.Name {
			t.facts.Interrupted = true
			return runner.NameTaken(sc)
		}
	}
	return nil
}

// addProofs adds the facts of a search.
func (t *Test) addProofs(f verdict.Facts) error {
	for _, sc := range f.Scenarios {
		if err := t.reserve(sc.Scenario); err != nil {
			return err
		}
	}
	t.facts.Add(f)
	return nil
}

// canContinue is false after an interrupt or a stop, and in live mode, which runs only the scenarios.
func (t *Test) canContinue() bool {
	return !t.facts.Interrupted && t.facts.Stopped == nil && t.Options.Live == nil
}

func (t *Test) lock(name string) lockinfo.Lock { return t.Plan.Lock(name, t.Options) }

func (t *Test) ownLocks() []string { return slices.DeleteFunc(t.Plan.Locks(), lockinfo.IsBuiltin) }
