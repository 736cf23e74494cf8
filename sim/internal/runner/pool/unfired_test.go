package pool

import (
	"testing"

	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

func TestOnlyACountedBuiltinFaultMoves(t *testing.T) {
	for _, c := range []struct {
		scenario, cause string
		moves           bool
	}{
		{"delayed-write", "cap", true},
		{"crash", "cap", true},
		{"delayed-write", "no-renewal", false},
		{"slow-grant", "cap", false},
		{"sweep-tiny-a-set2-drop", "cap", false},
		{"../../../../scenarios/library/delayed-write.yaml", "cap", false},
	} {
		s, err := scenarios.Load(c.scenario)
		if err != nil {
			t.Fatal(err)
		}
		out := engine.Outcome{Unfired: []string{s.Faults[0].ID}}
		out.Report.Unknown = "a fault never fired"
		out.Report.Aborts = []check.Violation{{Causes: []check.Attribution{{Name: c.cause}}}}
		if moved := withEarlierFaults(engine.Job{Scenario: s}, out) != nil; moved != c.moves {
			t.Errorf("%s with %s: the fault moves: %t", c.scenario, c.cause, moved)
		}
	}
}
