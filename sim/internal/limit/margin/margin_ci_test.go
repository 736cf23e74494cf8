//go:build ci

package margin

import (
	"math"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// What is measured is what arithmetic says, within a step of the search.
func TestBoundaryIsWhereArithmeticPutsIt(t *testing.T) {
	tests := []struct {
		name, file, lock string
		vary             Range
		want             float64 // ms
		below            bool
	}{
		{"a pause, and the lease less the time held", "testdata/pause.yaml", "token", Range{"pause.for", "0s", "20s"}, 6000, false},
		{"a lease, and the time held with a pause of 1 s", "testdata/pause.yaml", "token", Range{"lease", "1s", "12s"}, 5000, true},
		{"a clock, and the margin for drift", "testdata/drift.yaml", "guarded", Range{"clock-jump.by", "100ms", "5s"}, 1002, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := search(t, tt.file, tt.lock, tt.vary)
			f.Given.Set = []runner.Setting{{Name: "partition.after", Value: "0s"}, {Name: "clock-jump.after", Value: "10s"}}
			m, err := f.Find(t.Context(), runner.Options{Dir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			b := m.Locks[0].Boundaries[0]
			if b.Holds == nil || b.Breaks == nil || b.Below != tt.below || b.Dip != nil || b.Harm != "late-notice" {
				t.Fatalf("got %+v, want a boundary at %v", b, tt.want)
			}
			if b.Safe == nil || (*b.Safe > tt.want) != tt.below || math.Abs(*b.Safe-tt.want) > tt.want/6 {
				t.Errorf("got %+v, want a safe value a little short of %v", b, tt.want)
			}
			if math.Abs(*b.Breaks-tt.want) > tt.want/20 {
				t.Errorf("the first failure at %v is more than 5 %% off %v", *b.Breaks, tt.want)
			}
		})
	}
}

// Seeds that the search never saw find no failure at its safe value.
func TestSafeValueSurvivesFreshSeeds(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for _, tt := range testneeds.Sample(t, 3, []struct {
		scenario, lock string
		vary           Range
	}{
		{"partition", "watchdog", Range{"partition.for", "", "60s"}},
		{"gc-pause", "guarded", Range{"pause.for", "", "60s"}},
		{"gc-pause", "fenced", Range{"lease", "10s", "120s"}},
	}) {
		t.Run(tt.vary.Name, func(t *testing.T) {
			f := search(t, tt.scenario, tt.lock, tt.vary)
			f.Runs = testneeds.Size(2, 10) // at night, the default of the command line
			m, err := f.Find(t.Context(), runner.Options{})
			if err != nil {
				t.Fatal(err)
			}
			b := m.Locks[0].Boundaries[0]
			if b.Safe == nil {
				t.Fatalf("no safe value: %+v", b)
			}
			anyMoment, err := f.Input.AtAnyMoment()
			if err != nil {
				t.Fatal(err)
			}
			in, err := f.input(anyMoment, pair{f.axes[0].value(*b.Safe)})
			if err != nil {
				t.Fatal(err)
			}
			seeds := testneeds.Seeds(10, 1000)
			fresh := runner.Plan{Scenarios: []runner.Input{in}, First: 1_000_000 + seeds[0], Count: len(seeds)}
			fresh.Strategies = func(*scenarios.Scenario) []string { return f.Strategies }
			r, err := verdicttest.Decide(runner.Run(t.Context(), fresh, runner.Options{}))
			if err != nil {
				t.Fatal(err)
			}
			got, _ := withoutAcceptedOrphans(r.Scenarios[0].Strategies[0])
			t.Logf("%s, first failure at %v ms: %d of %d runs broke", in.Scenario.Name, *b.Breaks, got.BrokenRuns, got.Runs)
			if got.Runs != fresh.Count || got.Harm != "" || got.UnknownRuns > 0 {
				t.Errorf("want no failure; %d runs are unknown", got.UnknownRuns)
			}
		})
	}
}
