//go:build ci

package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/confirm"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

func planOf(t *testing.T, lock string, seeds int, names ...string) runner.Plan {
	plan := gotest.PlanFor(kit.Lock(lock), runner.Input{})
	plan.Scenarios, plan.First, plan.Count = nil, 1, seeds
	for _, name := range names {
		plan.Scenarios = append(plan.Scenarios, builtin(t, name))
	}
	return plan
}

func runPlan(t *testing.T, children *pool.Pool, plan runner.Plan) results.Results {
	t.Helper()
	r, err := verdicttest.Decide(runner.Run(t.Context(), plan, runner.Options{Pool: children}))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestEachDefectIsConfirmedOnce(t *testing.T) {
	const lock = "plain/plain-delete"
	children := newPool(t)
	r := runPlan(t, children, planOf(t, lock, 2, "gc-pause", "pause-before-write", "unfenced-read"))
	if len(r.Defects) != 1 || r.Defects[0].Proof.Rested {
		t.Fatalf("want one defect whose proof has true polls; got %+v", r.Defects)
	}
	repeated := map[string]bool{}
	for _, sc := range r.Scenarios {
		for _, x := range sc.Strategies[0].Explained {
			if !x.Rested && verdict.Fails(x) {
				repeated[x.Replay] = true
			}
			replay := planOf(t, lock, 1, sc.Name)
			replay.First, replay.Replay, replay.KeepRests = x.Seed, true, strings.HasSuffix(x.Replay, " -keep-rests")
			again := runPlan(t, children, replay).Scenarios[0].Strategies[0].Explained
			if !slices.ContainsFunc(again, func(y results.Explanation) bool { return slices.Equal(x.Steps, y.Steps) }) {
				t.Errorf("%s does not show %q", x.Replay, x.Steps)
			}
		}
	}
	if len(repeated) != 1 {
		t.Errorf("the runs with true polls are %v, want one", repeated)
	}
}

// oversleeps is sound, but sleeps again for as long as it has rested.
const oversleeps = "pollers/matches-its-caller"

func shortWait(t *testing.T) runner.Input {
	source := []byte("name: wait\nsummary: B waits.\nfit: to-lock\nclients: 2\nsections: 1\nwork: 6s\nthink: 0s\nbounds: {stuck: 2s}\n")
	sc, err := scenarios.Parse("wait.yaml", source)
	if err != nil {
		t.Fatal(err)
	}
	sc.File = "wait.yaml"
	return runner.Input{Scenario: sc, Source: source}
}

// With 30 seeds, more runs fail with rests than a cell keeps.
func TestRestsFailNoSoundLock(t *testing.T) {
	children := newPool(t)
	for _, seeds := range []int{3, 30} {
		plan := planOf(t, oversleeps, seeds)
		plan.Scenarios = []runner.Input{shortWait(t)}
		r := runPlan(t, children, plan)
		if wantPass(t, oversleeps, r); r.Scenarios[0].Strategies[0].Runs != seeds {
			t.Errorf("%d of %d seeds count", r.Scenarios[0].Strategies[0].Runs, seeds)
		}
		plan.KeepRests = true
		if rested := runPlan(t, children, plan); rested.Verdict != results.Fail {
			t.Errorf("with rests, the verdict is %s, so the test shows nothing", rested.Verdict)
		}
	}
}

func TestADoubtfulFailureBeyondTheBoundIsUnknown(t *testing.T) {
	children, in := newPool(t), shortWait(t)
	order := pool.Order{Scenario: pool.Definition{Name: "wait", File: "wait.yaml", Source: in.Source}, Strategy: oversleeps, First: 2, Count: 2, KeepRests: true}
	var all []*confirm.Candidate
	err := children.Do(t.Context(), order, func(got *pool.Outcome) bool {
		all = append(all, &confirm.Candidate{Scenario: in.Scenario, Lock: kit.Lock(oversleeps).Info(), Order: order, Run: &got.Run})
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	all[1].Run.Skipped = pool.MaxPolls
	if err := confirm.New(children, verdict.Failures{}).Confirm(t.Context(), all); err != nil {
		t.Fatal(err)
	}
	if got := all[1].Replacement; got == nil || len(got.Explained) > 0 || !strings.Contains(got.Unknown, ".go:") {
		t.Errorf("want an unknown run that names the line of the polls; got %+v", got)
	}
}

func TestAMergeConfirmsAsOneMachineDoes(t *testing.T) {
	children, plan := newPool(t), planOf(t, "plain/plain-delete", 24, "pause-before-write")
	whole := runPlan(t, children, plan)
	header, err := shard.ThisProgram()
	if err != nil {
		t.Fatal(err)
	}
	header.Began = "2026-01-01T00:00:00Z"
	var files []string
	for n := 1; n <= 2; n++ {
		share := plan
		share.Shard = shard.Shard{Number: n, Of: 2}
		files = append(files, filepath.Join(t.TempDir(), share.Shard.File()))
		if _, err := runner.RunShard(t.Context(), share, runner.Options{Pool: children}, files[n-1], header); err != nil {
			t.Fatal(err)
		}
	}
	parts, err := shard.Open(files, header)
	if err != nil {
		t.Fatal(err)
	}
	merged, err := verdicttest.Decide(runner.Shards{Plan: plan, Parts: parts}.Merge(t.Context(), runner.Options{Pool: children}))
	if err != nil {
		t.Fatal(err)
	}
	want, got := whole.Scenarios[0].Strategies[0], merged.Scenarios[0].Strategies[0]
	if diff := cmp.Diff(want.Explained, got.Explained); diff != "" || got.Commands != want.Commands || merged.Defects[0].Proof.Rested {
		t.Errorf("%d commands, want %d (-whole +merged):\n%s", got.Commands, want.Commands, diff)
	}
}
