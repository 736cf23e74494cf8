//go:build ci

package live_test

import (
	"context"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// Each server of a scenario is one of its own: what hits some of them leaves the others
// alone.
func TestSeveralServers(t *testing.T) {
	testneeds.RedisServer(t)
	t.Parallel()
	s, err := scenarios.Parse("three.yaml", []byte(`
name: three
summary: Two of three servers lose their data while a holder works.
servers: 3
clients: 2
sections: 1
work: 15s
faults:
  - partition: {server: 3, on: entered, for: 5s}
  - redis-restart: {data: lost, server: [2, 3], on: entered, after: 2s, for: 2s}
`))
	if err != nil {
		t.Fatal(err)
	}
	session, err := live.Open(context.Background(), live.Options{Redis: "redis-server", Servers: 3})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	st, _ := strategy.Lookup("watchdog")
	out := undisturbed(t, func() engine.Outcome {
		out, err := session.Run(context.Background(), engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true})
		if err != nil {
			t.Fatal(err)
		}
		return out
	})
	if out.Report.Unknown != "" || len(out.Report.Findings)+len(out.Report.Violations) > 0 {
		t.Errorf("unknown %q, findings %v, violations %v", out.Report.Unknown, out.Report.Findings, out.Report.Violations)
	}
	var hit []int
	for _, e := range out.Events {
		if e.Kind == history.Fired {
			hit = append(hit, e.Server)
		}
	}
	if want := []int{3, 2, 3}; !slices.Equal(hit, want) {
		t.Errorf("faults hit the servers %v, want %v", hit, want)
	}
}
