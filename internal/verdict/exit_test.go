package verdict

import (
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// ended judges runs with the given findings, one seed for each list.
func ended(accept string, runs ...[]check.Finding) results.Results {
	sc, lock := &scenarios.Scenario{Name: "ends"}, lockinfo.Lock{Name: "mine", Accept: []string{accept}}
	cell := cellOf(sc, lock, nil, NewRun(1, check.Report{Findings: runs[0]}))
	for i, findings := range runs[1:] {
		cell.Add(NewRun(uint64(i+2), check.Report{Findings: findings}))
	}
	cell.Planned = len(runs)
	return results.Results{Scenarios: []results.Scenario{Named(sc, cell.Judge())}}
}

var (
	anExit = []check.Finding{{Class: "panic", Code: check.Exit}}
	aPanic = []check.Finding{{Class: "panic"}}
	both   = []check.Finding{anExit[0], aPanic[0]}
)

func TestAnAcceptedExitHidesNoPanic(t *testing.T) {
	for name, tt := range map[string]struct {
		got  results.Results
		want results.Verdict
	}{
		"an exit":              {ended("minor", anExit), results.Fail},
		"an accepted exit":     {ended("exits-on-error", anExit), results.Pass},
		"a panic":              {ended("exits-on-error", aPanic), results.Fail},
		"a panic in a rerun":   {ended("exits-on-error", anExit, aPanic), results.Fail},
		"a panic after it":     {ended("exits-on-error", both), results.Fail},
		"panic accepts either": {ended("panic", anExit, aPanic), results.Pass},
	} {
		if got := tt.got.Scenarios[0].Strategies[0].Verdict; got != tt.want {
			t.Errorf("%s: got %s, want %s", name, got, tt.want)
		}
	}
}

func TestAPanicInABaselineCoversAnExit(t *testing.T) {
	panics, exits, mixed := ended("minor", aPanic, aPanic), ended("minor", anExit, anExit), ended("minor", anExit, both)
	for _, now := range []results.Results{exits, mixed} {
		if got := results.Compare(panics, now).Cells[0]; got.Change != results.Unchanged {
			t.Errorf("after a panic, got %+v", got)
		}
	}
	if got := results.Compare(exits, mixed).Cells[0]; got.Change != results.Worse {
		t.Errorf("a new panic is no regression: %+v", got)
	}
}
