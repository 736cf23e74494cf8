package virtual_test

import (
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// What exploring has found in our own locks, and in simrun itself, and they have been cured of.
func TestWhatExploringFound(t *testing.T) {
	files, err := filepath.Glob("testdata/found/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("there are no scenarios: %v", err)
	}
	for _, file := range files {
		s := builtin(t, file)
		for _, name := range []string{"watchdog", "capped", "guarded", "fenced", "fair", "redlock"} {
			t.Run(s.Name+"/"+name, func(t *testing.T) {
				st, _ := strategy.Lookup(name)
				for seed := uint64(1); seed <= testneeds.Size[uint64](2, 10); seed++ {
					run := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: seed})
					for _, v := range run.Report.Violations {
						t.Errorf("seed %d: %s: %s", seed, v.Property, v.Text)
					}
					for _, f := range run.Report.Findings {
						t.Errorf("seed %d: %s: %s", seed, f.Class, f.Detail)
					}
				}
			})
		}
	}
}
