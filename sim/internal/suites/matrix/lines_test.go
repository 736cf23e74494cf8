//go:build ci

package main

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

func TestADefectStandsAtItsLine(t *testing.T) {
	children := newPool(t)
	for _, tt := range []struct{ lock, scenario, code string }{
		{"third/plain-delete", "eviction", "m.Redis.Del(ctx, m.Key)"},
		{"third/extends-any-key", "check-then-extend", "m.Redis.PExpire(ctx, m.Key, m.Lease)"},
		{"third/script-loaded-once", "scripts-lost", "m.Redis.EvalSha("},
		{"third/deadlocks", "flash-sale", "<-ctx.Done()"},
		{"third/deletes-under-context", "cancelled-release", "m.Redis.Del(ctx, m.Key)"},
		{"drains-unrenewed", "drain", "<-released"},
		{"subscriber/keeps-subscription", "cancelled-release", "Subscribe("},
	} {
		t.Run(tt.lock, func(t *testing.T) {
			sc, err := scenarios.Load(tt.scenario)
			if err != nil {
				t.Fatal(err)
			}
			plan := gotest.PlanFor(kit.Lock(tt.lock), runner.Input{Scenario: sc})
			plan.First, plan.Count = 1, 1
			got, err := verdicttest.Decide(runner.Run(t.Context(), plan, runner.Options{Pool: children}))
			if err != nil || len(got.Defects) == 0 {
				t.Fatalf("got %v, %v; want a defect", got.Defects, err)
			}
			if d := got.Defects[0]; !strings.Contains(blamedCode(d), tt.code) {
				t.Errorf("%s stands at %s: %q; want a line with %s", d.Name, d.Source, blamedCode(d), tt.code)
			}
		})
	}
}

// blamedCode returns the line in the middle of a defect's excerpt, or "".
func blamedCode(d results.Defect) string {
	if d.Code == nil {
		return ""
	}
	return d.Code.Lines[len(d.Code.Lines)/2]
}
