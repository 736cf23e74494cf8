package simtest_test

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

var (
	shapeName = flag.String("shape", "", "the lock that TestShape tests")
	inFull    = flag.Bool("full", false, "run a lock that should pass in all scenarios")
)

// everyTime has one shape for each API style and each kind of advice. A push adds a sample of the others.
var everyTime = []string{
	"try-only", "callback", "job-context", "close", "claim-undeclared", "prefix", "reenters-and-extends", "database-plain-delete",
	"adapter-swapped", "global-client", "whole-seconds", "dead-renewal",
	"lease-1h-undeclared", "overwrites-and-never-removes", "release-with-wrong-token",
}

// TestShape is a user's test. TestShapes runs it in another process, because it often must fail.
func TestShape(t *testing.T) {
	sh, ok := shapes[*shapeName]
	if !ok {
		t.Skip("run by TestShapes")
	}
	s := sh.strategy
	s.Like = cmp.Or(s.Like, "token")
	if s.New == nil {
		s.New = func(e simtest.Env) (lock.Locker, error) { return sh.build(newPlain(e)), nil }
	}
	if sh.passes && !sh.part && *inFull {
		sh.scenarios = ""
		// plain does not clean up after an error, and has one token for all its acquires.
		s.Accept = append(s.Accept, "acquire-leaves-key", "reused-token")
	}
	simtest.Test(t, s, strings.Fields(sh.scenarios)...)
}

func TestShapes(t *testing.T) {
	names := slices.Clone(everyTime)
	if all := slices.Sorted(maps.Keys(shapes)); testneeds.AtNight() {
		names = all
	} else if testneeds.IsCI() {
		names = append(names, testneeds.Sample(t, 4, all)...)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		t.Run(name, func(t *testing.T) {
			if out := checkShape(t, name, 1); shapes[name].golden {
				reporttest.Golden(t, "shapes/"+name+".txt", []byte(reporttest.Mask(out)))
			}
		})
	}
}

// checkShape runs TestShape, and returns its output.
func checkShape(t *testing.T, name string, seeds int, flags ...string) string {
	t.Helper()
	sh, ok := shapes[name]
	if !ok {
		t.Fatalf("there is no shape %q", name)
	}
	args := []string{"-test.run=^TestShape$", "-shape=" + name, "-simrun.processes=false", fmt.Sprint("-simrun.seeds=", max(sh.seeds, seeds))}
	output, err := exec.Command(os.Args[0], append(args, flags...)...).CombinedOutput()
	out := string(output)
	t.Log(out)
	if passes := err == nil; passes != sh.passes {
		t.Errorf("the test passes: %v, want %v", passes, sh.passes)
	}
	for _, want := range sh.once {
		if n := strings.Count(out, want); n != 1 {
			t.Errorf("the output has %q %d times, want once", want, n)
		}
	}
	if sh.never != "" && strings.Contains(out, sh.never) {
		t.Errorf("the output has %q", sh.never)
	}
	return out
}
