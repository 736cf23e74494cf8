package margin

import (
	"context"
	"os"
	"testing"
	"time"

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
