package cli

import (
	"slices"

	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/search/measure"
)

// testedWhole lists the user's own locks, if the plan has all scenarios as they are.
func testedWhole(f *flags, p runner.Plan) []string {
	changed := slices.ContainsFunc(p.Scenarios, func(in runner.Input) bool { return in.Flags != "" })
	if !slices.Contains(splitPaths(f.scenario), "all") || changed || p.Replay || f.mode == modeLive {
		return nil
	}
	return slices.DeleteFunc(locksOf(p), func(name string) bool { return !wording.IsOwn(name) })
}

// completeTests adds what follows the scenarios in virtual time: the declared work, the sweeps and the guarantees.
func completeTests(e *env, r *results.Results, p runner.Plan, o runner.Options) error {
	for _, name := range locksOf(p) {
		switch {
		case lockinfo.IsBuiltin(name): // it gets no guarantee
		case !slices.Contains(p.Whole, name):
			r.Thresholds = append(r.Thresholds, measure.Unchecked(p.Lock(name, o), o.Thresholds)...)
		case o.Live != nil: // the other half of -mode both checks them
			r.Thresholds = append(r.Thresholds, measure.Unchecked(p.Lock(name, o), lockinfo.Thresholds{})...)
		}
	}
	if o.Live != nil {
		return nil
	}
	if err := addDeclaredWork(e, r, p, o); err != nil {
		return err
	}
	if err := addSweeps(e, r, p, o); err != nil {
		return err
	}
	return addGuarantees(e, r, p, o)
}

// addDeclaredWork runs each lock with the work that it declares.
func addDeclaredWork(e *env, r *results.Results, p runner.Plan, o runner.Options) error {
	for _, name := range p.Whole {
		if r.Interrupted {
			break
		}
		own := p
		own.Scenarios = measure.DeclaredWork(p.Lock(name, o), wording.ReviewOf(*r, name).Probed)
		if len(own.Scenarios) == 0 {
			continue
		}
		own.Strategies = func(*scenarios.Scenario) []string { return []string{name} }
		own.Count, own.Control = min(p.Count, measure.Seeds), false
		o.Progress = phaseProgress(e, "declared work of "+name)
		ran, err := runner.Run(e.interruptible(), own, o)
		if err != nil {
			return err
		}
		r.Add(ran)
		r.Defects = verdict.DefectsWithCode(*r)
	}
	return nil
}

// addGuarantees measures the limits of each lock that passes, and compares it with the reference locks.
func addGuarantees(e *env, r *results.Results, p runner.Plan, o runner.Options) error {
	for _, name := range p.Whole {
		o.Progress = phaseProgress(e, "limits of "+name)
		if err := (measure.Guarantee{Lock: p.Lock(name, o), Options: o}).AddTo(e.interruptible(), r); err != nil {
			return err
		}
		measure.Conclude(r, p.Lock(name, o))
	}
	// The comparisons come last, so that an interrupt among them leaves no test incomplete.
	for _, name := range p.Whole {
		o.Progress = phaseProgress(e, "comparison of "+name)
		if err := (measure.Guarantee{Lock: p.Lock(name, o), Options: o}).Compare(e.interruptible(), r); err != nil {
			return err
		}
	}
	return nil
}

// phaseProgress shows the progress of a named part of a test.
func phaseProgress(e *env, phase string) func(runner.Progress) {
	show := newProgress(e)
	return func(p runner.Progress) {
		p.Phase = phase
		show(p)
	}
}
