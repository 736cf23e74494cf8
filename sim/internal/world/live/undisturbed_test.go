package live_test

import (
	"testing"

	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// Other tests skip if each of their runs looks disturbed. This one fails instead, so that a false report of a stall
// cannot turn them all off. Its run is short, and in real time it tolerates the longest stalls.
func TestSomeRunIsUndisturbed(t *testing.T) {
	t.Parallel()
	s, err := scenarios.Parse("brief.yaml", []byte(`
name: brief
summary: A holder pauses briefly.
clients: 2
sections: 1
work: 200ms
think: 0s
faults:
  - pause: {for: 100ms, on: entered}
`))
	if err != nil {
		t.Fatal(err)
	}
	session, err := live.Open(t.Context(), live.Options{Scale: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = session.Close() }()
	token, _ := strategy.Lookup("token")
	out, err := session.Run(t.Context(), engine.Job{Scenario: s, Strategy: token, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	if out.Report.Unknown != "" || len(out.Report.Findings) > 0 {
		t.Errorf("the run has no verdict: %s; findings: %+v", out.Report.Unknown, out.Report.Findings)
	}
}
