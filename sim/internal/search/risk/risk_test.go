package risk

import (
	"context"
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

func TestUnfinishedCellsAreUnknown(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if c := estimate(ctx, t, "guarded", "30s", "1s", time.Second); c.Unknown != "interrupted" {
		t.Errorf("got %v %s", c, c.Unknown)
	}
}
