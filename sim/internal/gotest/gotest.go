// Package gotest runs a lock inside `go test`, with one subtest for each scenario.
//
// Seeds run in child processes, so a lock that panics or hangs fails only one subtest. A child
// is the test binary, started again for the test that called [Test]. When it reaches the same
// call, it serves its parent.
package gotest

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// Test runs the strategy with one subtest for each scenario. Without names it uses the built-in
// scenarios that are [About] the lock.
func Test(t *testing.T, s strategy.Strategy, names ...string) {
	t.Helper()
	at, child := enter(t, &s)
	if child {
		return
	}
	if name := selectedCase(t, names); name != "" {
		names = []string{name}
	}
	inputs := inputsFor(t, s, names, sweeps(names))
	began, baseline := time.Now(), baselineOf(t, at)
	dir, kept := resultFolder(t, at, PlanFor(s, inputs...))
	ctx, stop := beforeTimeout(t)
	defer stop()
	at = at.asWanted(ctx, t, &s)
	all := newSession(ctx, t, at, s, inputs, dir)
	defer all.giveUp(nil)
	all.test.Baseline, all.test.Options.Warn = baseline, at.warner()
	if said := otherGoRedis(startDir); said != "" {
		announce(t, "simrun: warning: "+said)
	}
	all.chooseSizes(names, kept)
	if all.test.Sizes.Guarantee && baseline == nil { // without -v, go test holds back the log until the test ends
		all.found = runner.Announcer(func(line string) { fmt.Printf("%s: %s\n", t.Name(), line) })
	}
	all.test.Options.Pool = pool.New(at.poolOptions())
	defer func() { all.test.Options.Pool.Close() }() // the switch to processes replaces it
	all.run(kept, began)
}

// chooseSizes says how much runs in virtual time. names are the scenarios that the test has asked for.
func (s *session) chooseSizes(names []string, keepsResults bool) {
	plan, lock := &s.test.Plan, []string{s.strategy.Name}
	if len(names) == 0 {
		plan.Whole = lock
	}
	if sweeps(names) {
		plan.Sweep, plan.SweepByKind = lock, !isGiven("simrun.sweep")
	}
	runsAllSubtests := len(names) == 0 && !filtersSubtests(s.t)
	sizeFlags := givenFlags("simrun.seed", "simrun.seeds", "simrun.sweep")
	s.test.WholeCommand = s.at.command(s.t.Name(), append(sizeFlags, "-simrun.all")...)
	s.test.IsReplay = testflags.Seed > 0
	s.test.Sizes = pipeline.Sizes{
		InStages: runsAllSubtests && !keepsResults && !testflags.All && s.test.Baseline == nil,
		Schedule: pipeline.OneByOne,
		SetSeeds: func(p *runner.Plan) {
			p.First, p.Count, p.Replay = seeds(s.strategy, p.Scenarios[0].Scenario)
			p.Repeat, p.KeepRests = repeatPercent(p.Count), p.Replay && testflags.KeepRests
		},
		SweepSeed: testflags.Seed, SweepPairs: testflags.Sweep > 1,
		Guarantee:  runsAllSubtests && testflags.Seed == 0,
		Thresholds: !filtersSubtests(s.t) && testflags.Seed == 0,
		Comparison: keepsResults, // only the page shows it
	}
	if s.test.Sizes.Guarantee && s.test.Baseline == nil {
		s.offerBaseline(sizeFlags)
	}
	// A scenario can start before its subtest only if that is sure to run, under the scenario's name.
	if runsAllSubtests && s.at.nth == 1 {
		s.test.Sizes.Schedule = pipeline.Overlapping
	}
}

// inputsFor reads the scenarios of a test, and logs their warnings.
func inputsFor(t *testing.T, s strategy.Strategy, names []string, withSweep bool) []runner.Input {
	t.Helper()
	inputs, err := prepare(s, names)
	if err != nil {
		t.Fatalf("simrun: %v", err)
	}
	var inRun, unused []string
	for _, in := range inputs {
		inRun = append(inRun, in.Scenario.Name)
		for _, w := range in.Warnings() {
			t.Logf("simrun: warning: %v", w)
		}
	}
	if !withSweep {
		unused = []string{"simrun.sweep"}
	}
	warnIgnored(t, s, inRun, unused...)
	return inputs
}

// prepare checks the strategy and reads the scenarios.
func prepare(s strategy.Strategy, names []string) ([]runner.Input, error) {
	if s.New == nil {
		return nil, errors.New("the strategy needs New, which makes the lock of one client")
	}
	if err := s.Check(); err != nil {
		return nil, err
	}
	known := []string{s.Name}
	for _, other := range strategy.All() {
		known = append(known, other.Name)
	}
	if s.Like != "" && !slices.Contains(known[1:], s.Like) {
		return nil, fmt.Errorf("the strategy is Like %q, which is unknown; %s", s.Like, text.Suggest(s.Like, known[1:]))
	}
	if err := lockinfo.CheckAccept(s.Accept); err != nil {
		return nil, fmt.Errorf("in Accept, %w", err)
	}
	for _, sc := range scenarios.Builtin() {
		if _, taken := sc.Expect[s.Name]; taken {
			return nil, fmt.Errorf("%q is the name of a reference lock, with expectations of its own; give the strategy another Name", s.Name)
		}
	}
	if len(names) == 0 {
		return pipeline.BuiltinScenarios(s.Info()), nil
	}
	var inputs []runner.Input
	for _, name := range names {
		if name == sweepName {
			continue
		}
		sc, source, err := scenarios.ReadWithWork(name, chaos.Range{Min: s.MaxWork, Max: s.MaxWork})
		if err == nil {
			err = lockinfo.CheckExpect(sc, known)
		}
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(inputs, func(in runner.Input) bool { return in.Scenario.Name == sc.Name }) {
			return nil, fmt.Errorf("two scenarios have the name %q", sc.Name)
		}
		inputs = append(inputs, runner.Input{Scenario: sc, Source: source})
	}
	return inputs, nil
}

// About reports whether a built-in scenario is part of a lock's test.
func About(s strategy.Strategy, sc *scenarios.Scenario) bool { return s.Info().Suits(sc) }

// PlanFor says how [Test] runs scenarios. The caller sets the seeds.
func PlanFor(s strategy.Strategy, inputs ...runner.Input) runner.Plan {
	return runner.Plan{
		Scenarios:  inputs,
		Strategies: func(*scenarios.Scenario) []string { return []string{s.Name} },
		Own:        []lockinfo.Lock{s.Info()},
		MayVary:    true, // a service's lock may draw from a generator that has no seed
	}
}
