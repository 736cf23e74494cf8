//go:build ci

package languages

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

func TestAnAdapterGetsFewSeedsAndASmallCrowd(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".py")
	got := simrun(t, filepath.Join(examples, "python/libraries/redis_py.py"), []string{"crash", "thundering-herd"})
	got.wantSound(t)
	timed, race := got.Scenarios[0].Strategies[0], got.Scenarios[1].Strategies[0]
	if timed.Runs != 1 || race.Runs != 3 || race.Sections != 3*8 {
		t.Errorf("crash has %d runs, and the herd %d with %d sections; want 1, and 3 with 24", timed.Runs, race.Runs, race.Sections)
	}
}

// The trial has one interpreter, and the probe another. The run needs a third only if the probe's may be spoilt.
func TestARunUsesTheInterpreterOfACleanProbe(t *testing.T) {
	testneeds.OnlyAtNight(t)
	need(t, ".cjs")
	counter := writeFile(t, "node", fmt.Sprintf("#!/bin/sh\necho >>\"$0.starts\"\nexec %q \"$@\"\n", nodeProgram()))
	if err := os.Chmod(counter, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("SIMRUN_NODE", counter)
	alone := writeFile(t, "alone.yaml", "name: alone\nsummary: One hold.\nclients: 1\nsections: 1\nwork: 1ms\n")
	const leavesSimulation = `if (require("os").hostname() !== "host-a") require("child_process").execSync("true")`
	for code, want := range map[string]int{"": 2, leavesSimulation: 3} {
		o := simrun(t, statement{".cjs", code, ""}.adapter(t), []string{alone}, "-seed", "1")
		starts, _ := os.ReadFile(counter + ".starts") // Remove reports a missing file
		if err := os.Remove(counter + ".starts"); err != nil || len(starts) != want {
			t.Errorf("with %q, Node started %d times, want %d (%v):\n%s", code, len(starts), want, err, o.printed)
		}
	}
}
