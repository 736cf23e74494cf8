package gotest

import (
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

func TestALiveTestTriesTheWorstMoments(t *testing.T) {
	sc, err := scenarios.Parse("any.yaml", []byte("name: any\nsummary: A pause.\nwork: 2s\nfaults: [{pause: {for: 1s, on: entered, after: any}}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	p := runner.Plan{Scenarios: []runner.Input{{Scenario: sc}}, Strategies: func(*scenarios.Scenario) []string { return []string{"token"} }}
	if setLiveSeeds(&p); p.Runs() != p.Count+len(history.WorstMoments) {
		t.Errorf("%d runs for %d seeds", p.Runs(), p.Count)
	}
}
