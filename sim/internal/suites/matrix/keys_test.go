//go:build ci

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/guarantee/statement"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

func TestATestStopsIfItCanWatchNoneOfSeveralKeys(t *testing.T) {
	children := newPool(t)
	schedules := []pipeline.Sizes{{}, {InStages: true}, {Schedule: pipeline.OneByOne, SetSeeds: func(*runner.Plan) {}}}
	for _, c := range []struct {
		lock               string
		verdict            results.Verdict
		scenarios, defects int
		advice             string
	}{
		{"keys/for-each-order", results.Unknown, 1, 0, "order:1, then order:2"},
		{"keys/charges-twice", results.Fail, 1, 1, ""},
		{"keys/transfer", results.Unknown, 2, 0, `[]string{"payee:" + key, "payer:" + key}`},
		{"keys/transfer-watched", results.Pass, 3, 0, ""},
	} {
		for i, sizes := range schedules {
			plan := gotest.PlanFor(kit.Lock(c.lock), builtin(t, "flash-sale"), builtin(t, "crash-between-commands"), builtin(t, "crash"))
			plan.First, plan.Count = 1, 1
			test := pipeline.Test{Plan: plan, Sizes: sizes, Options: runner.Options{Pool: children}}
			r, err := test.Run(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if r.Verdict != c.verdict || len(failingDefects(r)) != c.defects {
				t.Errorf("%s, schedule %d: %s with the defects %q", c.lock, i, r.Verdict, failingDefects(r))
			}
			if len(r.Scenarios) != c.scenarios || (r.Stopped == nil) != (c.verdict == results.Pass) {
				t.Errorf("%s, schedule %d: %d scenarios ran, and the stop is %+v", c.lock, i, len(r.Scenarios), r.Stopped)
			}
			if advice := wording.ReviewOf(r, c.lock).ObstacleText(); !strings.Contains(advice, c.advice) || c.advice == "" && advice != "" {
				t.Errorf("%s, schedule %d: the advice is %q", c.lock, i, advice)
			}
		}
	}
}

func TestAPassWithUnwatchedKeysKeepsThePlansOrder(t *testing.T) {
	plan := gotest.PlanFor(kit.Lock("keys/transfer"), builtin(t, "failed-work"), builtin(t, "flash-sale"))
	plan.First, plan.Count = 1, 1
	for range 2 {
		slices.Reverse(plan.Scenarios)
		test := pipeline.Test{Plan: plan, Options: runner.Options{Pool: newPool(t)}}
		r, err := test.Run(t.Context())
		if err != nil || r.Verdict != results.Pass {
			t.Fatalf("got %s (%v), want a pass", r.Verdict, err)
		}
		if got, want := r.Scenarios[0].Name, plan.Scenarios[0].Scenario.Name; got != want {
			t.Errorf("the results begin with %s, want %s", got, want)
		}
	}
}

func TestTheGuaranteeNamesASecondLock(t *testing.T) {
	children := newPool(t)
	for lock, want := range map[string][]string{"keys/second-lock": {"wallet"}, "keys/marks-each-order": nil, "keys/transfer-watched": nil} {
		traits, err := children.Traits(t.Context(), lock)
		if err != nil || traits.Unwatched != nil || !slices.Equal(traits.OtherLocks, want) {
			t.Fatalf("%s: got %+v (%v), want the other locks %q", lock, traits, err, want)
		}
		lines := statement.Test{Lock: kit.Lock(lock).Info(), Traits: *traits}.State(results.LockGuarantee{}).Lines
		namesKey := slices.ContainsFunc(lines, func(l results.GuaranteeLine) bool { return strings.Contains(l.Text, "wallet") })
		if namesKey != (want != nil) {
			t.Errorf("%s: the guarantee says %v", lock, lines)
		}
	}
}
