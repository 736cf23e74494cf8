package virtual_test

import (
	"bytes"
	"testing"

	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Neighbours stop, die and restart with their process, and a seed still gives one history.
func TestNeighboursShareTheirProcess(t *testing.T) {
	const faults = "work: 2ms\nthink: 0s..2ms\nfaults: [pause: {on: entered, for: 1s}, crash: {on: entered, nth: 3}]"
	for _, client := range []string{"{neighbours: keys, restart: 1s}", "{neighbours: database, restart: 1s}"} {
		for _, name := range []string{"token", "fair"} {
			st, _ := strategy.Lookup(name)
			j := engine.Job{Scenario: scenario(t, using(client, faults)), Strategy: st, Seed: 1, Record: true}
			first, findings := recorded(t, j)
			second, _ := recorded(t, j)
			if findings > 0 || !bytes.Equal(first, second) || !bytes.Contains(first, []byte(`"neighbour"`)) {
				t.Errorf("%s of %s: %d findings, or two histories, or no neighbour in\n%s", client, name, findings, first)
			}
		}
	}
}
