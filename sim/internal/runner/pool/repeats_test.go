package pool

import (
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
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
		if _, moved := withEarlierFaults(engine.Job{Scenario: s}, out); moved != c.moves {
			t.Errorf("%s with %s: the fault moves: %t", c.scenario, c.cause, moved)
		}
	}
}

func TestEachRepeatIsCheckedAndCounted(t *testing.T) {
	s, err := scenarios.Load("crash")
	if err != nil {
		t.Fatal(err)
	}
	original := Simulate
	t.Cleanup(func() { Simulate = original })
	var last engine.Job
	Simulate = func(_ bubble.Host, j engine.Job) engine.Outcome {
		last = j
		moved := j.Scenario.Faults[0].Nth == 1
		return engine.Outcome{Starts: 1, Overslept: moved, Unfired: []string{s.Faults[0].ID}, Report: check.Report{Unknown: "a fault never fired"}}
	}
	var p Player
	p.Play(engine.Job{Scenario: s, Seed: 1}, Order{Twice: []uint64{1}, Reason: engine.ForHistory})
	if got, want := p.cost.line(), "4 0 4 determinism=1 earlier-fault=1 history=1 lock-out=1"; got != want {
		t.Errorf("the cost is %q, want %q", got, want)
	}
	if !last.PollsThroughLockOut || last.Scenario.Faults[0].Nth != 1 {
		t.Error("the check of determinism lacks the changes of the repeats")
	}
}
