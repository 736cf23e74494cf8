//go:build ci

package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// Searches drew these scenarios. Limits explain all that sound locks do in them.
func TestExploreBlamesNoStyleForBadLuck(t *testing.T) {
	testneeds.OnlyAtNight(t)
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

// outlastsLease says for some locks without renewals whether their declared work is too long.
var outlastsLease = map[string]bool{
	"patient-plain/none+lease=1h+max-work=2s": false,
	"patient-plain/none+max-work=6s":          false,
	"patient-plain/none+lease=8s+max-work=7s": false,
	"patient-plain/none+lease=1s+max-work=2s": true,
}

func TestExploreComparesDeclaredWorkWithTheDeclaredLease(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for name, want := range outlastsLease {
		s := explore.Search{Seed: 1, Runs: 12, Faults: []string{"pause"}}
		s.Strategy, _ = strategy.LookupInfo(name)
		r, err := explore.Run(t.Context(), s)
		isBlamed := slices.ContainsFunc(r.Found, func(f explore.Found) bool { return f.Defect == "no-renewal" })
		if err != nil || isBlamed != want || len(r.Found) == 0 {
			t.Errorf("%s: no-renewal is %t, %v: %+v", name, isBlamed, err, r.Found)
		}
	}
}
