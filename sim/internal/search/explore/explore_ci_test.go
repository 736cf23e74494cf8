//go:build ci

package explore

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestASearchDoesNotDependOnTheNumberOfProcesses(t *testing.T) {
	testneeds.OnlyAtNight(t)
	var got [2]Result
	for i := range got {
		o := Search{Seed: 1, Runs: 2 * window, Faults: []string{"pause"}, Pool: pool.Options{Procs: 1 + 2*i}}
		o.Strategy, _ = strategy.LookupInfo("watchdog")
		var err error
		if got[i], err = Run(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(got[0], got[1]); diff != "" || len(got[0].Found) == 0 {
		t.Errorf("%d kinds; one process against three:\n%s", len(got[0].Found), diff)
	}
}
