package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
)

// Searches drew these scenarios. Limits explain all that sound locks do in them.
func TestExploreBlamesNoStyleForBadLuck(t *testing.T) {
	testneeds.InCI(t)
	for name, scenario := range map[string]string{
		"hash/none": "# seed 379687\nclients: 1\nlease: 1500ms\nwork: 1350ms..1650ms\n" +
			"faults: [redis-restart: {data: lost, for: 4696ms, on: entered, after: 500ms}]",
		"third/none": "clients: 2\nlease: 5s\nwork: 1us\nfaults: [delayed-write: {by: 9s, on: entered}, crash: {on: entered, after: 1s}]",
		"half/none": "clients: 2\nlease: 2s\nwork: 3s\nthink: 0s\n" +
			"faults: [clock-rate: {rate: 4, for: 1s, on: entered}, partition: {for: 2s, on: entered, after: 5ms}]",
		"fencing/none": "# seed 516801\nclients: 2\nlease: 900ms\nwork: 500ms\nthink: 0s\n" +
			"faults: [delete: {keys: all, on: command, command: EVAL, nth: 4}]",
	} {
		s := explore.Search{Seed: 1, Runs: 1, Dir: t.TempDir()}
		s.Strategy, _ = strategy.LookupInfo(name)
		if err := os.WriteFile(filepath.Join(s.Dir, "a.yaml"), []byte("name: a\nsummary: A test.\nsections: 1\n"+scenario), 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := explore.Run(t.Context(), s)
		if v, why := r.Verdict(); err != nil || v != results.Pass || len(r.Found) == 0 {
			t.Errorf("%s: %s: %s, %v: %+v", name, v, why, err, r.Found)
		}
	}
}
