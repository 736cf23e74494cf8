package main

import (
	"os"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/simtest"
)

func TestMain(m *testing.M) {
	register()
	if pool.IsChild() {
		pool.Child()
	}
	os.Exit(m.Run())
}

// shown names, for each pair, a run that tells its locks apart, and the defect of the broken one.
var shown = map[string]struct {
	scenario string
	seed     uint64
	defect   string
}{}

func TestOneRunTellsEachPairApart(t *testing.T) {
	o := options(t)
	for _, p := range pairs() {
		t.Run(p.Name, func(t *testing.T) {
			want := shown[p.Name]
			sc, err := scenarios.Load(want.scenario)
			if err != nil {
				t.Fatal(err)
			}
			wantDefect(t, play(t, o, p.broken(), want.seed, 1, sc), want.defect)
			wantPass(t, play(t, o, p.mended(), want.seed, 1, sc))
		})
	}
}

func TestTheDefaultTestTellsEachPairApart(t *testing.T) {
	testneeds.Nightly(t)
	for _, p := range pairs() {
		t.Run(p.Name, func(t *testing.T) {
			o := options(t)
			wantDefect(t, playAll(t, o, p.broken()), shown[p.Name].defect)
			wantPass(t, playAll(t, o, p.mended()))
		})
	}
}

func options(t *testing.T) runner.Options {
	children := pool.New(pool.Options{Stateless: true})
	t.Cleanup(func() { children.Close() })
	return runner.Options{Pool: children}
}

func play(t *testing.T, o runner.Options, s simtest.Strategy, first uint64, seeds int, all ...*scenarios.Scenario) results.Results {
	t.Helper()
	plan := gotest.PlanFor(strategy.Strategy(s), runner.Input{})
	plan.Scenarios, plan.First, plan.Count, plan.Repeat = nil, first, seeds, 0
	for _, sc := range all {
		plan.Scenarios = append(plan.Scenarios, runner.Input{Scenario: sc})
	}
	r, err := runner.Run(t.Context(), plan, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// playAll plays what simtest.Test plays by default, with three seeds.
func playAll(t *testing.T, o runner.Options, s simtest.Strategy) results.Results {
	t.Helper()
	unsuited := func(sc *scenarios.Scenario) bool { return !gotest.About(strategy.Strategy(s), sc) }
	r := play(t, o, s, 1, 3, slices.DeleteFunc(scenarios.Builtin(), unsuited)...)
	swept, err := explore.Sweep{Strategy: strategy.Strategy(s), Beside: r, Options: o}.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	r.Add(swept)
	return r
}

func defects(r results.Results) (names []string) {
	for _, d := range verdict.Defects(r) {
		if d.Fails {
			names = append(names, d.Name)
		}
	}
	return names
}

func wantDefect(t *testing.T, r results.Results, want string) {
	t.Helper()
	if got := defects(r); r.Verdict != results.Fail || !slices.Contains(got, want) {
		t.Errorf("the broken lock has the verdict %s and the defects %q, want %q", r.Verdict, got, want)
	}
}

func wantPass(t *testing.T, r results.Results) {
	t.Helper()
	if r.Verdict != results.Pass {
		t.Errorf("the mended lock has the verdict %s and the defects %q", r.Verdict, defects(r))
	}
}
