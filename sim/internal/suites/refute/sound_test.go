//go:build ci

package main

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// The runs of a guarantee count for the verdict, and go to the very end of the lease.
func TestASoundLockPassesARunAtItsLimit(t *testing.T) {
	testneeds.OnlyAtNight(t)
	on := newTrial(t, 1, 0)
	for _, c := range []struct{ name, lock, scenario string }{
		{"a clean-up of several requests", "plain-watch/lease=10s+max-work=2s", "limit-late-grant9800ms-any-work2s-lease10s"},
		{
			"a step before the work outlasts the lease", "third/" + service + "+job-record+lease=10s+max-work=15s",
			"limit-partition20s-any-work15s-lease10s",
		},
		{"a renewal beside that step", "half/as-handler+stock+lease=10s+max-work=15s", "limit-late-grant10010ms-any-work15s-lease10s-held"},
	} {
		sc, err := scenarios.Load(c.scenario)
		if err != nil {
			t.Fatal(err)
		}
		kit.Register(c.lock)
		plan := gotest.PlanFor(kit.Lock(c.lock), runner.Input{Scenario: sc})
		plan.First, plan.Count = 1, 1
		r, err := verdicttest.Decide(runner.Run(t.Context(), plan, runner.Options{Pool: on.children}))
		if err != nil {
			t.Fatal(err)
		}
		if harms := r.Scenarios[0].Strategies[0].Explained; r.Verdict != results.Pass || len(harms) == 0 {
			t.Errorf("%s: got the verdict %s with %+v, want harm that is no defect", c.name, r.Verdict, harms)
		}
	}
}
