package margin

import (
	"context"
	"math"
	"os"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// TestMain lets the test binary serve as its own child.
func TestMain(m *testing.M) {
	if pool.IsChild() {
		pool.Child()
	}
	os.Exit(m.Run())
}

func search(t *testing.T, file, lock string, r Range) *Finder {
	t.Helper()
	sc, src, err := scenarios.Read(file)
	if err != nil {
		t.Fatal(err)
	}
	f, err := New(Search{Input: runner.Input{Scenario: sc, Source: src}, Parameters: []Range{r}, Strategies: []string{lock}, Runs: 2})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// What is measured is what arithmetic says, within a step of the search.
func TestBoundaryIsWhereArithmeticPutsIt(t *testing.T) {
	testneeds.InCI(t)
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
	testneeds.InCI(t)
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

func TestARollbackFailsOnlyIfNoneIsExpected(t *testing.T) {
	for lock, harm := range map[string]string{"guarded": "aborted", "fenced": ""} {
		m, err := search(t, "testdata/rollback.yaml", lock, Range{"partition.for", "1s", "15s"}).Find(t.Context(), runner.Options{})
		if err != nil {
			t.Fatal(err)
		}
		got := m.Locks[0]
		if b, last := got.Boundaries[0], got.Points[len(got.Points)-1]; b.Harm != harm || last.AbortedRuns == 0 {
			t.Errorf("%s has the boundary %+v and the last point %+v, want the harm %q and rollbacks", lock, b, last, harm)
		}
	}
}

// An interrupt in the middle of the grid keeps what is done, and says so.
func TestInterruptKeepsWhatIsKnown(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	o := runner.Options{Options: pool.Options{Procs: 1}, Progress: func(p runner.Progress) {
		if p.Ran == 5*(2+len(history.WorstMoments)) {
			stop()
		}
	}}
	m, err := search(t, "testdata/pause.yaml", "token", Range{"pause.for", "1s", "21s"}).Find(ctx, o)
	if err != nil || !m.Interrupted {
		t.Fatalf("interrupted %t, %v", m.Interrupted, err)
	}
	if b := m.Locks[0].Boundaries; len(b) != 1 || b[0].Holds == nil || *b[0].Holds != 5000 || b[0].Breaks != nil {
		t.Errorf("got %+v, want what held at the first 5 values", b)
	}
}

func TestCapKeepsItsTimeWhileTheLeaseVaries(t *testing.T) {
	f := search(t, "testdata/pause.yaml", "capped", Range{"lease", "3s", "60s"})
	f.CapTime = 28 * time.Second
	for lease, want := range map[time.Duration]int{3 * time.Second: 27, 21 * time.Second: 3, 30 * time.Second: 1, time.Minute: 1} {
		in, err := f.input(f.Input, pair{int64(lease)})
		if err != nil {
			t.Fatal(err)
		}
		written, err := scenarios.Parse("written.yaml", in.Source)
		if err != nil {
			t.Fatal(err)
		}
		if in.Scenario.Cap != want || written.Cap != want {
			t.Errorf("lease %v: a cap of %d renewals runs and one of %d is written, want %d", lease, in.Scenario.Cap, written.Cap, want)
		}
	}
}

// A fault at entry is tried at every moment, unless the user has set its moment.
func TestOnlyASetMomentStays(t *testing.T) {
	for _, tt := range []struct {
		set       []runner.Setting
		anyMoment bool
	}{{nil, true}, {[]runner.Setting{{Name: "pause.after", Value: "1s"}}, false}} {
		f := search(t, "testdata/pause.yaml", "token", Range{"pause.for", "1s", "2s"})
		f.Given.Set = tt.set
		m, err := f.Find(t.Context(), runner.Options{})
		if err != nil || m.AnyMoment != tt.anyMoment {
			t.Errorf("with the settings %v, the moments are %q: %v", tt.set, m.Moments, err)
		}
	}
}
