package gotest

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/lockchaos/simrun/internal/base/egress"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
)

// callEnv tells a child which call to serve.
const callEnv = wire.CallVariable

// call identifies the nth call of [Test] or [Explore] in a test.
type call struct {
	test     string
	nth      int64
	warnings *pool.Warnings
	logs     []string // that the set-up has opened
	program  string   // of its children; empty for the running one

	processes          string // its [processPlan]; empty for the bubble
	overridesProcesses bool   // the strategy asks for them, but a flag decides
}

func (c call) String() string { return fmt.Sprintf("%s %d", c.test, c.nth) }

// calls counts the calls of each running *testing.T. Names repeat under go test -count.
var calls sync.Map

// enter identifies a call, and names an unnamed strategy after the test. In a child that was
// started for this call, it serves the parent, and then ends the test.
func enter(t *testing.T, s *strategy.Strategy) (at call, child bool) {
	at, child = enterWith(t, s, func(s strategy.Strategy) {
		pool.ChildIn(bubble.In(t), asPlanned(t, s))
		skipToTeardown(t)
	})
	if !child {
		ownerOfSetUp(t).Cleanup(children.End)
	}
	return at, child
}

// enterWith is enter with another way to serve the parent.
func enterWith(t *testing.T, s *strategy.Strategy, serve func(strategy.Strategy)) (at call, child bool) {
	if err := disableCache(); err != nil {
		t.Fatalf("simrun cannot keep go test from caching this result; pass -count=1: %v", err)
	}
	count, _ := calls.LoadOrStore(t, new(atomic.Int64))
	t.Cleanup(func() { calls.Delete(t) })
	at = call{test: t.Name(), nth: count.(*atomic.Int64).Add(1), warnings: new(pool.Warnings)}
	s.Name = cmp.Or(s.Name, t.Name())
	wanted := os.Getenv(callEnv)
	if wanted == at.String() {
		os.Unsetenv(callEnv)
		serve(*s)
	}
	if child = wanted != "" || pool.IsChild(); !child {
		noteStartUpGoroutine()
		at.logs = openLogs()
	}
	return at, child
}

// knownLogs has the path of each log so far. Once children have written to one, this process is no longer at its end.
var knownLogs sync.Map

func openLogs() (paths []string) {
	for _, path := range egress.OpenLogs() {
		knownLogs.Store(path, true)
	}
	for path := range knownLogs.Range {
		paths = append(paths, path.(string))
	}
	return paths
}

// fatalIf ends the test after an error of the harness.
func (c call) fatalIf(t *testing.T, err error) {
	t.Helper()
	if lost, ok := errors.AsType[pool.NotHookedError](err); ok {
		why := "A child ended earlier and printed:\n" + lost.Output
		if lost.WaitsAt != "" {
			why = "A child still waits at " + lost.WaitsAt + ". If that is for a file that this process has locked, give each process its own, as t.TempDir does."
		}
		t.Fatalf("simrun runs the lock in child processes, where %s must reach this call again. %s", c.test, why)
	}
	if err != nil {
		t.Fatalf("simrun: %v", err)
	}
}

// Tests may change the arguments and the folder with which this process started.
var (
	startArgs   = slices.Clone(os.Args)
	startDir, _ = os.Getwd() // after an error, children start in the current folder
)

// quiet overrides go test's flags: a child runs one test once, has no timeout, and writes none
// of the parent's files.
var quiet = []string{
	"-test.count=1", "-test.v=false", "-test.timeout=0", "-test.parallel=1", "-test.cpu=", "-test.skip=", "-test.shuffle=off", "-test.list=",
	"-test.bench=", "-test.fuzz=", "-test.failfast=false", "-test.paniconexit0=false", "-test.testlogfile=", "-test.artifacts=false",
	"-test.coverprofile=", "-test.gocoverdir=", "-test.cpuprofile=", "-test.memprofile=", "-test.blockprofile=", "-test.mutexprofile=", "-test.trace=",
}

// start returns the command of a child. It keeps the user's flags, because they may decide
// whether the test reaches the call.
func (c call) start() (*exec.Cmd, error) {
	exe, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("finding this program to start it again: %w", err)
	}
	flags, rest := startArgs[1:], []string(nil)
	if n := len(flags) - flag.NArg(); n >= 0 && slices.Equal(flags[n:], flag.Args()) {
		flags, rest = flags[:n], flags[n:]
	}
	if n := len(flags) - 1; n >= 0 && flags[n] == "--" {
		flags, rest = flags[:n], append([]string{"--"}, rest...)
	}
	cmd := exec.Command(cmp.Or(c.program, exe), slices.Concat(flags, quiet, []string{"-test.run=" + only(c.test)}, rest)...)
	cmd.Dir = startDir
	cmd.Env = append(os.Environ(), callEnv+"="+c.String(), processesEnv+"="+c.processes)
	return cmd, nil
}
