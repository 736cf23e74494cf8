package live

import (
	"testing"

	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

func TestWhatLiveModeLacksDoesNotApply(t *testing.T) {
	for fault, applies := range map[string]bool{
		"failover: {lag: 1s, at: 1s}":                true,
		"failover: {lag: 1s, old: primary, at: 1s}":  false,
		"failover: {lag: 1s, old: hangs, at: 1s}":    false,
		"failover: {lag: 1s, old: replica, at: 1s}":  false,
		"message: {do: drop, at: 1s}":                true,
		"message: {do: half-open, at: 1s}":           false,
		"cancel: {on: waiting}":                      false,
		"client-clock: {by: +1s, at: 1s}":            false,
		"replica-stall: {for: 1s, at: 1s}":           false,
		"refuse: {error: READONLY, for: 1s, at: 1s}": true,
	} {
		sc, err := scenarios.Parse("case.yaml", []byte("name: case\nsummary: A case.\nwork: 1s\nfaults: ["+fault+"]"))
		if err != nil {
			t.Fatal(err)
		}
		if why := NeedsVirtualTime(engine.Job{Scenario: sc}); (why == "") != applies {
			t.Errorf("%s: got %q, want that it applies: %t", fault, why, applies)
		}
	}
}
