package live_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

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

// The test binary serves as worker and reaper, as any program that embeds simrun
// does.
func TestMain(m *testing.M) {
	if lock := os.Getenv(declaresEnv); lock != "" {
		os.Exit(servePrefixed(lock))
	}
	if worker.Is() {
		os.Exit(worker.Main(os.Stdin, os.Stdout, os.Stderr))
	}
	if redisserver.IsHost(os.Args[1:]) {
		redisserver.RunHost()
	}
	_ = flag.Set("test.parallel", "6") // a live run mostly waits
	os.Exit(m.Run())
}

func isStandstill(f check.Finding) bool { return f.Class == check.Standstill }

// run is for tests of what a fault does. They do not depend on timing, so it ignores
// that a busy machine stood still, unless the stall also hid the key from simrun or kept a fault from its effect.
func run(t *testing.T, scenario, name string, o live.Options) engine.Outcome {
	t.Helper()
	s, err := scenarios.Load(scenario)
	if err != nil {
		t.Fatal(err)
	}
	var out engine.Outcome
	r := &out.Report
	testneeds.Undisturbed(t, func() string {
		out = runOnce(t, scenario, name, o)
		spoils := func(f check.Finding) bool { return f.Class == check.Unwatched || f.Class == check.Missed }
		unfired := len(s.Faults) > 0 && !slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Fired })
		if slices.ContainsFunc(r.Findings, isStandstill) && (unfired || slices.ContainsFunc(r.Findings, spoils)) {
			return r.Unknown
		}
		return ""
	})
	if i := slices.IndexFunc(r.Findings, isStandstill); i >= 0 {
		if strings.Contains(r.Unknown, "the machine disturbed the run") {
			r.Unknown = ""
		}
		r.Findings = slices.Delete(r.Findings, i, i+1)
	}
	return out
}

// undisturbed is for tests of a verdict. It returns a run in which the machine did not stand still.
func undisturbed(t *testing.T, run func() engine.Outcome) (out engine.Outcome) {
	t.Helper()
	testneeds.Undisturbed(t, func() string {
		out = run()
		if i := slices.IndexFunc(out.Report.Findings, isStandstill); i >= 0 {
			return fmt.Sprintf("%+v", out.Report.Findings[i])
		}
		return ""
	})
	return out
}

func runOnce(t *testing.T, scenario, name string, o live.Options) engine.Outcome {
	t.Helper()
	s, err := scenarios.Load(scenario)
	if err != nil {
		t.Fatal(err)
	}
	st, ok := strategy.Lookup(name)
	if !ok {
		t.Fatalf("no strategy %s", name)
	}
	out := runJob(t, engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true}, o)
	if os.Getenv("SIMRUN_DUMP") != "" {
		for _, e := range out.Events {
			if e.Kind != history.Command {
				fmt.Printf("%4d %10.3f %-10s %s s%d owner=%s v=%d ver=%d f=%d dur=%.3f %s %s %s\n", e.Seq, float64(e.At)/1e9, e.Kind, e.Client, e.Section, e.Owner, e.Value, e.Version, e.Fence, float64(e.Dur)/1e9, e.Fault, e.Detail, e.Text)
			}
		}
		fmt.Printf("%+v\n", out.Report)
	}
	return out
}

// A pause is a stopped process, a crash a killed one, a partition a toxic that
// Toxiproxy's API lists: the fired event contains the proof.
func TestFaultsAreReal(t *testing.T) {
	t.Parallel()
	tests := []struct{ scenario, strategy, proof string }{
		{"gc-pause", "fenced", "state T"},
		{"crash", "token", "killed by signal 9"},
		{"partition", "guarded", "seen at Toxiproxy's API"},
	}
	for _, tt := range tests {
		t.Run(tt.scenario, func(t *testing.T) {
			t.Parallel()
			out := run(t, tt.scenario, tt.strategy, live.Options{Scale: 100})
			if out.Report.Unknown != "" || len(out.Report.Findings) > 0 {
				t.Fatalf("unknown %q, findings %+v", out.Report.Unknown, out.Report.Findings)
			}
			for _, e := range out.Events {
				if e.Kind == history.Fired && strings.Contains(e.Detail, tt.proof) {
					return
				}
			}
			t.Errorf("no fired event proves %q", tt.proof)
		})
	}
}

// An interrupt ends a run even while a fault holds its client up, and gives no
// outcome.
func TestInterrupt(t *testing.T) {
	t.Parallel()
	s, err := scenarios.Load("hung-holder")
	if err != nil {
		t.Fatal(err)
	}
	st, _ := strategy.Lookup("watchdog")
	session, err := live.Open(context.Background(), live.Options{Scale: 30})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	atTheHang := func(e *history.Event) {
		if e.Kind == history.Fired {
			cancel()
		}
	}
	out := undisturbed(t, func() (out engine.Outcome) { // after a stall, the run may end before anybody hangs
		out, err = session.Run(ctx, engine.Job{Scenario: s, Strategy: st, Seed: 1, Listen: atTheHang})
		return out
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("run gave %+v and %v, want the context's error", out.Report, err)
	}
}
