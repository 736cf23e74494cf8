package gotest

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/shim"
	"github.com/lockchaos/simrun/sim/internal/shim/golang"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// This file gives each client a simulated process.

// processesEnv passes a [processPlan] to a child.
const processesEnv = "SIMRUN_PROCESSES"

type processPlan struct {
	golang.Test
	Tried shim.GoTrial
}

// asWanted returns the call with processes if the flag, or else the strategy, asks for them. It notes that choice in s.
func (c call) asWanted(ctx context.Context, t *testing.T, s *strategy.Strategy) call {
	t.Helper()
	if isGiven(processesFlag[1:]) {
		c.overridesProcesses, s.Processes = s.Processes, testflags.Processes
	}
	if s.Processes && !suitsProcesses(*s) {
		announce(t, "simrun: warning: a lock spec or a lock with Serve runs without processes")
		s.Processes = false
	}
	if !s.Processes {
		return c.guarded(ctx, t, s)
	}
	c, err := c.withProcesses(ctx, t, *s)
	if err != nil {
		t.Fatal(text.Lines(whyNoProcesses(err)))
	}
	return c
}

func suitsProcesses(s strategy.Strategy) bool { return s.Serve == nil && !s.Info().Spec }

// built is this test binary for wasip1. All its tests share it.
var built struct {
	sync.Mutex
	*golang.Built
}

// withProcesses builds the processes, and tries the lock once in them. It returns the call whose children use them.
func (c call) withProcesses(ctx context.Context, t *testing.T, s strategy.Strategy) (call, error) {
	t.Helper()
	plan := processPlan{Test: golang.Test{
		File: filepath.Join(t.TempDir(), "test.wasm"), Dir: startDir, Call: c.String(),
		Args: append(testsOwn(startArgs[1:], flag.CommandLine), "-test.run="+only(c.test), fmt.Sprint("-test.short=", testing.Short())),
	}}
	program, err := compile(ctx, t, &plan.Test)
	if ctx.Err() != nil {
		return c, fmt.Errorf("%w while the processes were built; raise -timeout", context.Cause(ctx))
	}
	if err != nil {
		return c, err
	}
	defer func() { _ = program.Close() }()
	var warning string
	if plan.Tried, warning, err = shim.TryGo(s, starterOf(program)); err != nil {
		return c, err
	}
	if warning != "" {
		announce(t, "simrun: warning: "+warning)
	}
	described, err := json.Marshal(plan)
	c.processes = string(described)
	return c, err
}

// compile writes the test's file, and fills its cache.
func compile(ctx context.Context, t *testing.T, test *golang.Test) (_ *golang.Program, err error) {
	built.Lock()
	defer built.Unlock()
	defer showBuild(t, "the processes")()
	if built.Built == nil {
		if built.Built, err = golang.Build(ctx, startDir); err != nil {
			return nil, err
		}
	}
	if err := checkSources(t, built.Sources); err != nil {
		return nil, err
	}
	if test.Cache, err = golang.CacheFor(built.Binary); err != nil { // as in a container without a home
		test.Cache = t.TempDir()
	}
	if err := os.WriteFile(test.File, built.Binary, 0o600); err != nil {
		return nil, err
	}
	return golang.Load(ctx, *test)
}

// showBuild prints the progress of a long build until stop is called.
func showBuild(t *testing.T, what string) (stop func()) {
	began := time.Now()
	return every(10*time.Second, func() {
		fmt.Printf("%s: building %s for %v; the first build can take some minutes\n", t.Name(), what, time.Since(began).Round(time.Second))
	})
}

// checkSources returns an error if the processes would test other code than the user's.
func checkSources(t *testing.T, sources golang.Sources) error {
	function, _, _ := strings.Cut(t.Name(), "/")
	all, used := sources.Differences(function)
	if len(used) > 0 {
		return fmt.Errorf("the result is unknown, because the test may use files that wasip1 and this system do not share: %s\n"+
			"Let both build the same files, as with //go:build unix || wasip1", fileList(used))
	}
	if len(all) > 0 {
		announce(t, "simrun: warning: wasip1 and this system do not share these files, which the test does not refer to: "+fileList(all))
	}
	return nil
}

func fileList(files []string) string {
	var names []string
	for _, file := range files {
		relative, _ := filepath.Rel(startDir, file) // empty after an error
		names = append(names, cmp.Or(relative, file))
	}
	return strings.Join(names, ", ")
}

func starterOf(p *golang.Program) shim.Program {
	return func(temp string) shim.Instance { return p.Start(temp) }
}

// warner returns a function that prints each new warning at once, and keeps it for the results.
func (c call) warner() func(string) {
	return c.warnings.Collect(func(w string) { fmt.Printf("%s: simrun: warning: %s\n", c.test, text.OneLine(w)) })
}

// poolOptions says how to start the children of the call.
func (c call) poolOptions() pool.Options {
	o := pool.Options{Start: c.start, Logs: c.logs, Children: children}
	if c.processes == "" {
		o.Warn = c.warner()
		return o
	}
	const loading = 3 * time.Minute // of a large program, under the race detector
	o.Stateless, o.Isolated, o.Silence, o.ExtraMemory = true, true, loading, golang.Memory
	return o
}

// asPlanned returns the strategy that a child serves.
func asPlanned(t *testing.T, s strategy.Strategy) strategy.Strategy {
	described := os.Getenv(processesEnv)
	if s.Processes = false; described == "" {
		return s
	}
	os.Unsetenv(processesEnv)
	var plan processPlan
	if err := json.Unmarshal([]byte(described), &plan); err != nil {
		t.Fatal(err)
	}
	// A child's limit is for its runs. The program and its snapshots come on top.
	limit := debug.SetMemoryLimit(golang.Memory)
	program, err := golang.Load(t.Context(), plan.Test)
	if err != nil {
		t.Fatal(err)
	}
	var loaded runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&loaded)
	debug.SetMemoryLimit(max(limit, limit+int64(loaded.HeapAlloc)+golang.MaxSnapshots))
	return shim.InProcesses(s, starterOf(program), plan.Tried)
}
