package live_test

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

// A test that stops a child of this process does not run in parallel, because other tests have children too.

const (
	stallScale  = 150
	stallLength = 400 * time.Millisecond // longer than the lease at that scale
)

// childWith returns the first child of this process whose command line contains word.
func childWith(t *testing.T, word string) int {
	t.Helper()
	files, _ := filepath.Glob("/proc/[0-9]*/status")
	for _, file := range files {
		status, _ := os.ReadFile(file)
		command, _ := os.ReadFile(filepath.Join(filepath.Dir(file), "cmdline"))
		if bytes.Contains(status, fmt.Appendf(nil, "\nPPid:\t%d\n", os.Getpid())) && bytes.Contains(command, []byte(word)) {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file)))
			return pid
		}
	}
	t.Errorf("no child has %q in its command line", word)
	return 0
}

// stallingJob is a job without faults, in which the first entry stops a child once.
func stallingJob(t *testing.T, lock, child string) engine.Job {
	t.Helper()
	s, err := scenarios.Parse("long.yaml", []byte("{name: long, summary: x, clients: 2, sections: 1, work: 35s}"))
	if err != nil {
		t.Fatal(err)
	}
	st, _ := strategy.Lookup(lock)
	stall := sync.OnceFunc(func() {
		if pid := childWith(t, child); pid != 0 {
			syscall.Kill(pid, syscall.SIGSTOP)
			time.AfterFunc(stallLength, func() { syscall.Kill(pid, syscall.SIGCONT) })
		}
	})
	return engine.Job{Scenario: s, Strategy: st, Seed: 1, Listen: func(e *history.Event) {
		if e.Kind == history.Entered && child != "" {
			stall()
		}
	}}
}

func openSession(t *testing.T, o live.Options) *live.Session {
	t.Helper()
	o.Scale = cmp.Or(o.Scale, stallScale)
	session, err := live.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { session.Close() })
	return session
}

func TestAStallOfOneProcessIsNoFinding(t *testing.T) {
	self, err := worker.Self()
	if err != nil {
		t.Fatal(err)
	}
	// simrun does not know this command line for its own, and so sends no pings.
	foreign := worker.Command{Path: "env", Args: []string{self.Path, worker.Verb}}
	for _, tt := range []struct {
		name, child string
		options     live.Options
		onEachPush  bool
	}{
		{"a client", worker.Verb, live.Options{}, false},
		{"miniredis", redisserver.HostVerb, live.Options{}, false},
		{"a foreign worker", worker.Verb, live.Options{Worker: foreign}, true},
		{"redis-server", redisserver.RedisServer, live.Options{Redis: redisserver.RedisServer}, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.onEachPush {
				testneeds.RedisServer(t)
			}
			var reported float64
			ctx := engine.OnRepeat(t.Context(), func(_ string, scale float64) { reported = scale })
			out, err := openSession(t, tt.options).Run(ctx, stallingJob(t, "guarded", tt.child))
			if err != nil {
				t.Fatal(err)
			}
			if out.Scale == stallScale || reported != out.Scale {
				t.Errorf("the last run had scale %v, and the last repeat was reported with %v", out.Scale, reported)
			}
			ofLock := slices.ContainsFunc(out.Report.Findings, func(f check.Finding) bool { return !isStandstill(f) })
			if r := out.Report; ofLock || len(r.Violations)+len(r.Aborts) > 0 {
				t.Errorf("findings %+v, violations %+v, aborts %+v", r.Findings, r.Violations, r.Aborts)
			}
		})
	}
}

func TestABrokenLockFailsInAnUndisturbedRun(t *testing.T) {
	t.Parallel()
	// The rival has 5 s to enter, which at stallScale would be only 33 ms of real time.
	session := openSession(t, live.Options{Scale: live.DefaultScale})
	out := undisturbed(t, func() engine.Outcome {
		out, err := session.Run(t.Context(), stallingJob(t, "token", ""))
		if err != nil {
			t.Fatal(err)
		}
		return out
	})
	if !slices.ContainsFunc(out.Report.Violations, func(v check.Violation) bool { return v.Property == "overlap" }) {
		t.Errorf("a lock without renewals has no two holders: %+v", out.Report)
	}
}
