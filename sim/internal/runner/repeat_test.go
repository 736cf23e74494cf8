package runner

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// A lock that breaks nothing and runs differently each time is found, once it is run twice.
func TestARunThatDiffersWithoutAViolation(t *testing.T) {
	expect := map[string]expectations{"wavers": {"overlap": scenarios.None}, "steady": {"overlap": scenarios.None}}
	for _, tt := range []struct {
		percent float64
		want    results.Determinism
		verdict results.Verdict
	}{
		{100, results.Determinism{Percent: 100, Requested: true, Runs: 20, Differ: 8}, results.Fail},
		{10, results.Determinism{Percent: 10, Requested: true, Runs: 2, Differ: 1}, results.Fail},
		{1, results.Determinism{Percent: 1, Requested: true}, results.Pass},
	} {
		p := planOf(t, 10, expect, "wavers", "steady")
		p.Repeat = tt.percent
		r := runPlan(t, p, Options{Options: procs(2)})
		if diff := cmp.Diff(&tt.want, r.Determinism); diff != "" || r.Verdict != tt.verdict {
			t.Errorf("%v %%: %s (-want +got):\n%s", tt.percent, r.Verdict, diff)
		}
		wavers, steady := r.Scenarios[0].Strategies[0], r.Scenarios[0].Strategies[1]
		if wavers.Name != "wavers" {
			wavers, steady = steady, wavers
		}
		if len(steady.Findings) != 0 {
			t.Errorf("%v %%: steady: %+v", tt.percent, steady.Findings)
		}
		if tt.want.Differ == 0 {
			continue
		}
		f := wavers.Findings
		if len(f) != 1 || f[0].Class != check.NotDeterministic || f[0].Count != tt.want.Differ ||
			!strings.Contains(f[0].Detail, "its history differs from event 2 on: first end at ") {
			t.Errorf("%v %%: wavers: %+v", tt.percent, f)
		}
	}
}

// The sample is never larger than its percentage, and spread over all runs.
func TestRepeatedRunsAreSpread(t *testing.T) {
	for _, percent := range []float64{0, 0.1, 1, 3, 7.5, 33, 50, 99, 100} {
		n, last := 0, -1
		for i := range 10_000 {
			if !repeated(i, percent) {
				continue
			}
			if gap := float64(i - last); gap > 100/percent+1 {
				t.Errorf("%v %%: no run from %d to %d", percent, last, i)
			}
			n, last = n+1, i
		}
		if want := int(percent * 100); n != want {
			t.Errorf("%v %% of 10000 runs: %d", percent, n)
		}
	}
}
