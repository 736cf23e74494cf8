//go:build ci && linux

package main

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/cli"
)

var kills = flag.Int("kills", testneeds.Size(1, 2), "how many runs in virtual time, and live ones, have a process killed")

// Whichever process of a run is killed, at whatever moment: the results are whole or absent,
// no seed counts twice, what is missing is said, and nothing is left running.
func TestKills(t *testing.T) {
	t.Parallel()
	for world, w := range map[string]killed{
		"virtual": {100, []string{"-procs", "2"}},
		"live":    {2, []string{"-mode", "live"}},
	} {
		t.Run(world, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(uint64(os.Getpid()), 0)) // processes differ in time anyway
			whole := w.kill(t, rng, 0)
			for range *kills {
				if took := w.kill(t, rng, whole); took > 0 {
					whole = min(whole, took)
				}
			}
		})
	}
}

// killed are runs in one world.
type killed struct {
	seeds int // of each lock
	args  []string
}

// kill kills one process of one run, at any moment within a time; at none if that is 0. If the
// run ends first, it returns how long that took.
func (k killed) kill(t *testing.T, rng *rand.Rand, within time.Duration) (took time.Duration) {
	t.Helper()
	started := time.Now()
	cmd, tmp := prepare(t, append(k.args, "-strategy", "naive,token", "-seeds", fmt.Sprint(k.seeds))...)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() { _ = cmd.Wait(); close(ended) }() // its code is looked at below
	victim, was := 0, "nobody"
	if within > 0 {
		select {
		case <-ended:
		case <-time.After(time.Duration(rng.Int64N(int64(within)))):
			all := family(tmp)
			if pids := slices.Sorted(maps.Keys(all)); len(pids) > 0 {
				victim = pids[rng.IntN(len(pids))]
				was = all[victim]
				_ = syscall.Kill(victim, syscall.SIGKILL) // it may have ended
			}
		}
	}
	<-ended
	begun := time.Now()
	if victim == 0 {
		took = begun.Sub(started)
	}
	waitForAll(t, tmp)
	left, _ := filepath.Glob(filepath.Join(tmp, "[^.]*")) // but for a file that was being written
	code := cmd.ProcessState.ExitCode()
	t.Logf("killed %.60q: exit code %d, all gone after %v", was, code, time.Since(begun).Round(time.Millisecond))
	if len(left) > 0 {
		t.Errorf("after %q was killed, %q is left", was, left)
	}
	r, err := reports.Read(filepath.Join(cmd.Dir, "r"))
	if victim == cmd.Process.Pid && errors.Is(err, fs.ErrNotExist) {
		return took
	}
	if err != nil {
		t.Fatalf("after %q was killed, exit code %d: %v", was, code, err)
	}
	k.check(t, was, filepath.Join(cmd.Dir, "r"), r, code)
	return took
}

// check checks the results of a run in which something was killed.
func (k killed) check(t *testing.T, was, dir string, r reports.Results, code int) {
	t.Helper()
	if code != cli.ExitPass && code != cli.ExitUnknown && code != -1 {
		t.Errorf("after %q was killed, the exit code is %d", was, code)
	}
	for _, sc := range r.Scenarios {
		for _, s := range sc.Strategies {
			if s.Verdict == results.Fail || s.Verdict == results.Unknown && s.UnknownReason == "" {
				t.Errorf("after %q was killed, %s: %s (%s) %+v %+v %+v", was, s.Name, s.Verdict, s.UnknownReason, s.Findings, s.Mismatches, s.Violations)
			}
			if s.History == "" {
				continue
			}
			if _, _, err := history.ReadFile(filepath.Join(dir, s.History)); err != nil {
				t.Error(err)
			}
		}
		for _, s := range sc.Strategies {
			if s.Runs > k.seeds {
				t.Errorf("after %q was killed, %s has %d runs of %d", was, s.Name, s.Runs, k.seeds)
			}
			if s.Runs < k.seeds && !slices.ContainsFunc(r.NotRun, func(n results.NotRun) bool { return n.Strategy == s.Name }) {
				t.Errorf("after %q was killed, %s has %d runs of %d, and nothing says so", was, s.Name, s.Runs, k.seeds)
			}
		}
	}
	if _, err := os.Stat(filepath.Join(dir, reports.ReportFile)); err != nil && code != -1 {
		t.Error(err)
	}
}
