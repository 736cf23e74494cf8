package risk

import (
	"context"
	"math"
	"os"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

func TestMain(m *testing.M) {
	if pool.IsChild() {
		pool.Child()
	}
	os.Exit(m.Run())
}

// estimate pauses a process 1,000 times a year.
func estimate(ctx context.Context, t *testing.T, lock, lease, pause string, work time.Duration) results.RiskCell {
	t.Helper()
	q := Question{Work: work, Runs: testneeds.Size(20, 200)}
	var err error
	if q.Leases, err = Leases([]string{lease}, Lock{Name: lock}); err != nil {
		t.Fatal(err)
	}
	if q.Pauses, err = Pauses([]string{pause}, year/1000); err != nil {
		t.Fatal(err)
	}
	r, err := Estimate(ctx, q, t.TempDir(), runner.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return r.Cells[0][0]
}

func TestArithmeticLiesInTheInterval(t *testing.T) {
	testneeds.InCI(t)
	for _, tt := range []struct {
		lock, lease, pause string
		work               time.Duration
		want               float64
	}{
		// The key has 20 s to 30 s left when the pause begins.
		{"guarded", "30s/10s", "19s", 20 * time.Second, 0},
		{"guarded", "30s/10s", "22s", 20 * time.Second, 200},
		{"watchdog", "redisson", "25s", 20 * time.Second, 500},
		{"guarded", "30s/10s", "31s", 20 * time.Second, 1000},
		// Without renewals, work and pause together must exceed 8 s.
		{"token", "8s", "1s..11s", 2 * time.Second, 500},
	} {
		c := estimate(t.Context(), t, tt.lock, tt.lease, tt.pause, tt.work)
		t.Logf("%+v: %v", tt, c)
		if _, low, high := c.PerYear(); c.Unknown != "" || tt.want < math.Floor(low) || tt.want > math.Ceil(high) {
			t.Errorf("%+v: got %v %s", tt, c, c.Unknown)
		}
	}
}

func TestUnfinishedCellsAreUnknown(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if c := estimate(ctx, t, "guarded", "30s", "1s", time.Second); c.Unknown != "interrupted" {
		t.Errorf("got %v %s", c, c.Unknown)
	}
}
