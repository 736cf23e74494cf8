package virtual_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// Scenarios delay a client by a hang at 0 s. If the client began first, the hang would hit its work instead.
func TestAFaultAtZeroPrecedesAllClients(t *testing.T) {
	// Each fault comes a little later than the one before it, so many faults leave a client most room.
	s := scenario(t, "name: start\nsummary: All faults come first.\nclients: 20\nsections: 1\nthink: 0s\nwork: 1ms\nfaults:\n"+
		strings.Repeat("  - noop: {client: A, at: 0s}\n", 64))
	naive, _ := strategy.Lookup("naive")
	for _, seed := range testneeds.Seeds(10, 70) {
		events := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: naive, Seed: seed, Record: true}).Events
		first := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Waiting })
		if slices.ContainsFunc(events[first:], func(e history.Event) bool { return e.Kind == history.Fired }) {
			t.Errorf("seed %d: %s begins before a fault", seed, events[first].Client)
		}
	}
}
