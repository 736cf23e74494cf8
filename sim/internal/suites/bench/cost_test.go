//go:build ci

package bench

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// The bounds are 2 % above the counts, which another release of go-redis may move a little.
func TestTheDefaultTestCostsNoMore(t *testing.T) {
	testneeds.OnlyAtNight(t)
	for test, most := range map[string]pool.Cost{
		"TestPoller":          {Runs: 849, Commands: 83_581, Starts: 2269},
		"TestLockOut":         {Runs: 494, Commands: 216_308, Starts: 1501},
		"TestShortWait 43200": {Runs: 885, Commands: 248_869, Starts: 2342},
	} {
		test, lease, _ := strings.Cut(test, " ")
		file := filepath.Join(t.TempDir(), "cost")
		cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-count=1", "-run", test, "./testdata/locks")
		cmd.Env = append(os.Environ(), pool.CostEnv+"="+file, "BENCH_LEASE="+lease)
		printed, _ := cmd.CombinedOutput() // the locks have defects
		counts, _ := os.ReadFile(file)
		var got pool.Cost
		if _, err := fmt.Sscan(string(counts), &got.Runs, &got.Commands, &got.Starts); err != nil {
			t.Fatalf("%s left no counts (%v):\n%s", test, err, printed)
		}
		if got.Runs > most.Runs || got.Commands > most.Commands || got.Starts > most.Starts || got.Runs < most.Runs/2 {
			t.Errorf("%s costs %+v, want a little less than %+v", test, got, most)
		}
	}
}
