package runner

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
)

func TestAWorkerIsJudgedAsAGoLockIs(t *testing.T) {
	sc, err := scenarios.Load("clock-jump")
	if err != nil {
		t.Fatal(err)
	}
	own, _ := strategy.Lookup("token")
	own.Name, own.Like = "own", "token"
	with := func(property string, size time.Duration) []check.Violation {
		why := map[string]string{"stale-write": "loss-not-reported", "foreign-release": "unchecked-release", "orphan": "release-leaves-key"}
		return []check.Violation{
			{Property: "overlap", Causes: []check.Attribution{{Name: "clock-skew"}}},
			{Property: property, Size: int64(size), Causes: []check.Attribution{{Name: why[property]}}},
		}
	}
	for _, tt := range []struct {
		name   string
		report check.Report
		want   results.Verdict
	}{
		{"as token", check.Report{Violations: with("stale-write", 0)}, results.Pass},
		{"better than token", check.Report{}, results.Pass},
		{"releases by its own clock", check.Report{Violations: with("foreign-release", 1)}, results.Fail},
		{"leaves its key", check.Report{Violations: with("orphan", 29*time.Second)}, results.Fail},
		{"on a machine that stalls", check.Report{Violations: with("orphan", 29*time.Second), Unknown: "disturbed"}, results.Unknown},
	} {
		for name, worker := range map[string]string{"token": "python3 worker.py", "own": ""} {
			p := planOf(t, 1, nil, name)
			p.Scenarios[0].Scenario, p.Own, p.Replay = sc, []lockinfo.Lock{own.Info()}, true
			live := probe.ByName{Own: []strategy.Strategy{own}, Play: func(context.Context, engine.Job) (engine.Outcome, error) {
				return engine.Outcome{Report: tt.report}, nil
			}}
			r := runPlan(t, p, Options{Setup: &results.Setup{Worker: worker}, Live: live})
			if r.Verdict != tt.want {
				t.Errorf("%s, worker %q: %s, want %s", tt.name, worker, r.Verdict, tt.want)
			}
			for _, d := range r.Defects {
				if worker != "" && strings.Contains(d.Repair, "Methods.") {
					t.Errorf("%s: the worker's stored fix is for Go: %s", tt.name, d.Repair)
				}
			}
		}
	}
}

func TestADeclaredSemaphoreIsJudgedAsOne(t *testing.T) {
	r := runPlan(t, planOf(t, 1, nil, "token"), Options{Live: probe.ByName{Play: func(_ context.Context, j engine.Job) (engine.Outcome, error) {
		j.Strategy.Permits = 2
		return engine.Outcome{Declared: new(j.Strategy.Info())}, nil
	}}})
	if got := r.Scenarios[0].Strategies[0].NotJudged; !slices.Contains(got, "lost-update") {
		t.Errorf("not judged: %q, want lost-update among them", got)
	}
}
