package cli_test

import (
	"bytes"
	"os"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// docs/overlap.svg shows the scenario to which `simrun shrink` reduces gc-pause.
func TestDiagramOfTheReadme(t *testing.T) {
	const path = "../../../docs/overlap.svg"
	s, err := scenarios.Parse("gc-pause-shrunk.yaml", []byte(`name: gc-pause-shrunk
summary: A client stops as soon as it has entered, until its lease is over.
clients: 2
sections: 1
lease: 30s
work: 1s
faults:
  - pause: {for: 30s, on: entered}
`))
	if err != nil {
		t.Fatal(err)
	}
	watchdog, _ := strategy.Lookup("watchdog")
	out := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: watchdog, Seed: 1, Record: true})
	if len(out.Report.Violations) == 0 {
		t.Fatal("there is nothing to draw")
	}
	var want bytes.Buffer
	if err := reports.SpaceTime(&want, out.Header, out.Events, out.Report.Violations[0]); err != nil {
		t.Fatal(err)
	}
	if *reporttest.Update {
		if err := os.WriteFile(path, want.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want.Bytes()) {
		t.Errorf("%s is out of date (%v): go test ./sim/internal/cli -run TestDiagramOfTheReadme -update", path, err)
	}
}
