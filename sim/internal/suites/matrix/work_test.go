//go:build ci

package main

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

func TestARenewingLockNeedNotReportALossIfItsWorkFits(t *testing.T) {
	children := newPool(t)
	for changes, defect := range map[string]string{
		"max-work=2s":                     "",
		"max-work=28s":                    "loss-not-reported",
		"max-work=2s+extends-any-key":     "unchecked-renewal",
		"max-work=2s+resurrects":          "renewal-retakes-key",
		"max-work=2s+error-ends-renewals": "renewal-stops",
	} {
		plan := gotest.PlanFor(kit.Lock("third/never-tells+"+changes), builtin(t, "gc-pause"), builtin(t, "resurrect"), builtin(t, "failover"), builtin(t, "renewal-fails-once"))
		plan.First, plan.Count = 1, 1
		test := pipeline.Test{Plan: plan, Options: runner.Options{Pool: children}}
		r, err := test.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if found := failingDefects(r); defect == "" && r.Verdict != results.Pass || defect != "" && !slices.Contains(found, defect) {
			t.Errorf("%s: %s with the defects %q, want %q", changes, r.Verdict, found, defect)
		}
	}
}
