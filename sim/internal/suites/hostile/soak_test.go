//go:build ci && linux

package main

import (
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/kballard/go-shellquote"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/cli"
)

var soak = flag.Duration("soak", testneeds.Size(time.Second, 5*time.Second), "how long workers that misbehave at random are run")

// Whatever workers do at random, simrun stays small, ends with a verdict, and leaves nothing.
func TestSoak(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	codes := map[int]int{}
	for seed, begun := testneeds.Seeds(1, 1)[0], time.Now(); time.Since(begun) < *soak; seed++ {
		_, code, out := simrun(t, "-mode", "live", "-scale", "100", "-strategy", "naive", "-seeds", "3",
			"-worker", shellquote.Join(exe, misbehaving, fmt.Sprint(seed)))
		codes[code]++
		if code != cli.ExitPass && code != cli.ExitFail && code != cli.ExitUnknown {
			t.Errorf("workers of seed %d: exit code %d:\n%.2000s", seed, code, out)
		}
	}
	t.Logf("runs by exit code: %v", codes)
}
