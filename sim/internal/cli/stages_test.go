//go:build ci

package cli

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

func TestAPassInStagesMakesTheRunsOfAWholeTest(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	run := func(command string) (results.Results, string) {
		dir := t.TempDir()
		costFile := filepath.Join(dir, "cost")
		cmd := exec.Command("simrun", command, "../../../examples/testing/lock.yaml", "-seeds", "2", "-q", "-no-png", "-out", dir)
		cmd.Env = append(os.Environ(), pool.CostEnv+"="+costFile)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, out)
		}
		r, err := reports.Read(dir)
		must(t, err)
		cost, err := os.ReadFile(costFile)
		must(t, err)
		// Each child repeats the runs that show the moments, so their number depends on which child gets which seed.
		var runs, commands, starts, ofMoments int
		_, err = fmt.Sscan(string(cost), &runs, &commands, &starts)
		must(t, err)
		reasons := slices.DeleteFunc(strings.Fields(string(cost))[3:], func(reason string) bool {
			_, err := fmt.Sscanf(reason, "moments=%d", &ofMoments)
			return err == nil
		})
		return r, fmt.Sprintln(runs-ofMoments, reasons)
	}
	whole, wholeCost := run("all")
	staged, stagedCost := run("test")
	if wholeCost != stagedCost {
		t.Errorf("runs and extra runs:\nwhole:     %sin stages: %s", wholeCost, stagedCost)
	}
	isRealTime := func(p cmp.Path) bool { return p.Last().String() == ".WallSeconds" || p.Last().String() == ".Made" }
	if diff := cmp.Diff(whole, staged, cmp.FilterPath(isRealTime, cmp.Ignore()), cmpopts.EquateApprox(1e-12, 0)); diff != "" {
		t.Errorf("the results differ (-whole +in stages):\n%s", diff)
	}
}
