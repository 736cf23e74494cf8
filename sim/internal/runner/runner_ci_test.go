//go:build ci

package runner

import (
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

func TestMisbehaviourIsAFinding(t *testing.T) {
	t.Parallel() // it mostly waits
	quick := Options{Options: pool.Options{Procs: 1, Stall: 500 * time.Millisecond, Silence: 2 * time.Second}}
	for _, tt := range []struct {
		strategy, class, detail, stack string
		seed                           uint64
		count                          int
		verdict                        results.Verdict
	}{
		{"panics", "panic", "the lock is broken", "goroutine N", 4, 1, results.Fail},
		{"exits", "panic", "exit status 7", "", 3, 1, results.Fail},
		{"spins", "spin", "spins", "behave", 2, 1, results.Fail},
		{"stops-time", "stuck-time", "a mutex is held across I/O", "stopTime", 2, 1, results.Unknown},
		{"freezes", "stuck-time", "fell silent", "", 2, 1, results.Unknown},
	} {
		t.Run(tt.strategy, func(t *testing.T) {
			t.Parallel()
			expect := map[string]expectations{tt.strategy: {"overlap": scenarios.None}}
			r := runPlan(t, planOf(t, 5, expect, tt.strategy), quick)
			got := r.Scenarios[0].Strategies[0]
			if got.Runs != 5 || got.UnknownRuns != 1 {
				t.Errorf("%d runs, %d unknown; want 5 runs, 1 unknown", got.Runs, got.UnknownRuns)
			}
			if len(got.Findings) != 1 {
				t.Fatalf("findings: %+v", got.Findings)
			}
			f := got.Findings[0]
			if f.Class != tt.class || f.Seed != tt.seed || f.Count != tt.count ||
				!strings.Contains(f.Detail, tt.detail) || !strings.Contains(f.Stack, tt.stack) {
				t.Errorf("finding: %+v", f)
			}
			if got.Verdict != tt.verdict {
				t.Errorf("verdict is %s, want %s", got.Verdict, tt.verdict)
			}
		})
	}
}
