//go:build ci

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func judge(t *testing.T, children *pool.Pool, name string, seeds int, in runner.Input) results.Strategy {
	t.Helper()
	s, _ := strategy.Lookup(name)
	plan := gotest.PlanFor(s, in)
	plan.First, plan.Count = 1, seeds
	got, err := verdicttest.Decide(runner.Run(t.Context(), plan, runner.Options{Pool: children}))
	if err != nil {
		t.Fatal(err)
	}
	return got.Scenarios[0].Strategies[0]
}

func builtin(t *testing.T, name string) runner.Input {
	t.Helper()
	sc, err := scenarios.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return runner.Input{Scenario: sc}
}

func TestAnEarlierRunDoesNotFailALaterOne(t *testing.T) {
	children := pool.New(pool.Options{Procs: 1})
	defer children.Close()
	if r := judge(t, children, "third/digest-in-package", 3, builtin(t, "crash")); r.Verdict != results.Pass {
		t.Errorf("%s: %+v", r.Verdict, r.Explained)
	}
	if r := judge(t, children, "third/digest-in-package", 1, builtin(t, "scripts-lost")); r.Verdict != results.Fail {
		t.Errorf("the real defect gets %s", r.Verdict)
	}
}

func TestACopyOfAScenarioGivesItsVerdict(t *testing.T) {
	children := newPool(t)
	locks := []string{"patient/only-asked+like=watchdog", "spec/unchecked-release", "plain/none", "third/plain-delete", "token", "plain/none+lease=2s"}
	for _, sc := range testneeds.AllAtNight(t, 4, scenarios.Builtin()) {
		file := filepath.Join(t.TempDir(), sc.Name+".yaml")
		if err := os.WriteFile(file, scenarios.Text(sc.Name), 0o600); err != nil {
			t.Fatal(err)
		}
		copied, source, err := scenarios.Read(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range testneeds.Sample(t, 3, locks) {
			original := judge(t, children, name, 1, runner.Input{Scenario: sc})
			ofCopy := judge(t, children, name, 1, runner.Input{Scenario: copied, Source: source})
			// The expectations of a file are the user's, so one that cannot be checked does not pass.
			isUnchecked := original.Named && original.NotApplicable != ""
			if isUnchecked && original.Verdict == results.Pass && ofCopy.Verdict == results.Unknown {
				original.Verdict = results.Unknown
			}
			describe := func(r results.Strategy) string {
				return fmt.Sprint(r.Verdict, r.Guarantee, verdict.FailingCauses(r), r.Violations, r.AvoidableBy, r.Inherent)
			}
			if want, got := describe(original), describe(ofCopy); got != want {
				t.Errorf("%s, %s: the copy gives\n%s, and the original\n%s", sc.Name, name, got, want)
			}
		}
	}
}
