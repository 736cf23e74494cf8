//go:build ci

package main

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/internal/suites/kit/subtle"
)

// subtleDefects names the defect of each broken lock.
var subtleDefects = map[string]string{
	"first-try":            "false-alarm",
	"growing-lease":        "long-lease",
	"late-watchdog":        "acquire-leaves-key",
	"local-mutex":          "release-keeps-state",
	"shared-listener":      "missed-wakeup",
	"drifting-turn":        "stale-queue-entry",
	"expelled-waiter":      "unexplained",
	"heartbeat-gap":        "non-atomic-acquire",
	"old-deadline":         "livelock",
	"cleared-late":         "release-leaves-key",
	"failed-subscription":  "sticky-error",
	"first-expires":        "refusal-ignored",
	"left-in-queue":        "stale-queue-entry",
	"exists-after-release": "wrong-answer",
}

func TestTheDefaultTestTellsEachPairApart(t *testing.T) {
	testneeds.OnlyAtNight(t)
	broken := slices.DeleteFunc(slices.Sorted(maps.Keys(subtle.Locks())), func(name string) bool { return strings.HasSuffix(name, subtle.Sound) })
	all := scenarios.Builtin()
	forTwin := testneeds.AllAtNight(t, 10, all)
	for _, name := range testneeds.Size([]string{"late-watchdog"}, testneeds.Sample(t, len(broken), broken)) {
		t.Run(name, func(t *testing.T) {
			o, defect := runner.Options{Pool: newPool(t)}, subtleDefects[name]
			wantDefect(t, playAll(t, o, kit.Lock(name), defect, all, nil), defect)
			wantPass(t, "the sound twin", playAll(t, o, kit.Lock(name+subtle.Sound), "", forTwin, workloads()))
		})
	}
}

func play(t *testing.T, o runner.Options, s strategy.Strategy, first uint64, seeds int, sc *scenarios.Scenario) results.Results {
	t.Helper()
	plan := gotest.PlanFor(s, runner.Input{Scenario: sc})
	plan.First, plan.Count, plan.Repeat = first, seeds, 0
	r, err := verdicttest.Decide(runner.Run(t.Context(), plan, o))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// playAll runs scenarios with three seeds, and then sweeps the workloads, or all if there are none. It stops
// at the given defect, because the runs of a broken lock can be long.
func playAll(t *testing.T, o runner.Options, s strategy.Strategy, until string, in []*scenarios.Scenario, workloads []string) results.Results {
	t.Helper()
	r := results.Results{Verdict: results.Pass}
	for _, sc := range in {
		if !gotest.About(s, sc) {
			continue
		}
		r.Add(play(t, o, s, 1, 3, sc))
		if r.Defects = verdict.Defects(r); slices.Contains(failing(r), until) {
			return r
		}
	}
	swept, err := verdicttest.Decide(explore.Sweep{Strategy: s.Info(), ByKind: true, Workloads: workloads, Beside: r, Options: o}.Run(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	r.Add(swept)
	r.Defects = verdict.Defects(r)
	return r
}

func wantDefect(t *testing.T, r results.Results, want string) {
	t.Helper()
	if want == "" {
		wantPass(t, "the broken lock", r)
	} else if got := failing(r); r.Verdict != results.Fail || !slices.Contains(got, want) {
		t.Errorf("the broken lock has the verdict %s and the defects %q, want %q", r.Verdict, got, want)
	}
}
