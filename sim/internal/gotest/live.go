package gotest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os/exec"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
)

// Live is live mode. The caller supplies it, because package simtest must not import it.
type Live struct {
	// Serve makes this process a client, and never returns.
	Serve func(strategy.Strategy)
	// Open starts live mode. Each client is a copy of the command. log gets the details of the progress.
	Open func(ctx context.Context, s strategy.Strategy, client *exec.Cmd, log func(string)) (Player, error)
}

// Player plays the live runs of one lock, many at once.
type Player interface {
	Run(context.Context, engine.Job) (engine.Outcome, error)
	// Estimate returns how long a job takes if it needs no repetition, and whether it fits into the timeout.
	Estimate(context.Context, engine.Job) (_ time.Duration, fits bool)
	// OwnLease returns the lease that the lock takes instead of Env.Lease, or 0.
	OwnLease() time.Duration
	Setup() *results.Setup
	Traits() *history.Traits                  // nil until the probe is complete
	ProvedIn(defect string) (scenario string) // where a run in real time has shown it; may be empty
	Notes() []string                          // what the results do not say; each may be empty
	Close() error
}

// TestLive is [Test] in real time. All scenarios run side by side.
func TestLive(t *testing.T, s strategy.Strategy, mode Live, names ...string) {
	t.Helper()
	s.Processes = false // these processes are real
	at, child := enterWith(t, &s, mode.Serve)
	if child {
		return
	}
	if slices.Contains(names, sweepName) {
		t.Fatal("simrun: the sweep needs virtual time; use simtest.Test for it")
	}
	inputs := inputsFor(t, s, names, false)
	if s.Quorum && len(names) == 0 {
		inputs = withSeveralServers(t, inputs)
	}
	began := time.Now()
	baseline := baselineOf(t, at)
	dir, kept := resultFolder(t, at, PlanFor(s, inputs...))
	ctx, stop := beforeTimeout(t)
	defer stop()
	all := newSession(ctx, t, at, s, inputs, dir)
	defer all.giveUp(nil)
	all.test.Baseline = baseline
	client, err := at.start()
	at.fatalIf(t, err)
	player, err := mode.Open(all.ctx, s, client, func(line string) {
		if testing.Verbose() {
			fmt.Printf("%s: live for %v: %s\n", t.Name(), time.Since(began).Round(time.Second), line)
		}
	})
	at.fatalIf(t, err)
	defer func() {
		if err := player.Close(); err != nil {
			t.Errorf("simrun: %v", err)
		}
	}()
	all.live, all.test.Sizes = player, pipeline.Sizes{Schedule: pipeline.AllAtOnce, SetSeeds: setLiveSeeds}
	o := &all.test.Options
	o.Live, o.Setup, o.Probed = probe.ByName{Play: player.Run, Own: []strategy.Strategy{s}}, player.Setup(), true
	all.announce(all.ctx, inputs)
	defer all.running.show(t.Name(), began)()
	all.run(kept, began)
}

func setLiveSeeds(p *runner.Plan) {
	p.First, p.Count, p.Replay = 1, int(max(testflags.Seeds, 1)), true
	p.KeepsWorstSeeds = testflags.Seed == 0
	if testflags.Seed > 0 {
		p.First, p.Count = testflags.Seed, 1
	}
}

// withSeveralServers leaves out the scenarios that get several servers only in virtual time, and says so.
func withSeveralServers(t *testing.T, inputs []runner.Input) []runner.Input {
	t.Helper()
	announce(t, "a live test of a quorum lock runs only the redlock scenarios; use simtest.Test for failing work, cancellation, crashes and outages")
	return slices.DeleteFunc(inputs, func(in runner.Input) bool { return in.Scenario.Servers <= 1 })
}

// announce says how long the test will take. It ends a test that would leave out half of its scenarios.
func (s *session) announce(ctx context.Context, inputs []runner.Input) {
	s.t.Helper()
	var longest time.Duration
	leftOut := 0
	for _, in := range inputs {
		length, fits := s.live.Estimate(ctx, engine.Job{Scenario: in.Scenario, Strategy: s.strategy})
		if longest = max(longest, length); !fits && !slices.Contains(s.strategy.Accept, lockinfo.Unknown+":"+in.Scenario.Name) {
			leftOut++
		}
	}
	if lease := s.live.OwnLease(); lease > 0 && leftOut > 0 && !filtersSubtests(s.t) {
		said := fmt.Sprintf("a live test needs Env.Lease: with the lock's own lease of %s, go test's -timeout is too short for %d of %s. "+
			"Pass e.Lease to the lock, or use simtest.Test, which takes any lease.", text.Duration(lease), leftOut, text.Count(len(inputs), "scenario"))
		if 2*leftOut >= len(inputs) {
			s.t.Fatal(said)
		}
		announce(s.t, said)
	}
	minutes := int(math.Ceil(longest.Minutes()))
	fmt.Printf("%s: live; this takes about %s, and a few more to confirm a failure\n", s.t.Name(), text.Count(max(minutes, 1), "minute"))
}

var errFailFast = errors.New("stopped at the first failure")

// withSolidProof returns the defect with a proof from the scenario that has shown it in real time.
// In another scenario, the scale or a stall may have imitated it.
func (s *session) withSolidProof(d results.Defect) results.Defect {
	if s.live == nil {
		return d
	}
	for _, sc := range s.judged {
		if sc.Name != s.live.ProvedIn(d.Name) {
			continue
		}
		for _, shown := range wording.DefectsOf(sc.Name, sc.Strategies[0]) {
			if shown.Name == d.Name {
				d.Cause, d.Proof = shown.Cause, shown.Proof
			}
		}
	}
	return d
}

// roster knows which scenarios are running.
type roster struct {
	mu      sync.Mutex
	started int
	running []string
}

func (r *roster) add(name string) (done func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.started++
	r.running = append(r.running, name)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.running = slices.DeleteFunc(r.running, func(other string) bool { return other == name })
	}
}

func (r *roster) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	line := fmt.Sprintf("%d of %s done", r.started-len(r.running), text.Count(r.started, "scenario"))
	if n := len(r.running); n > 0 && n <= 5 {
		line += "; waiting for " + text.List(slices.Sorted(slices.Values(r.running)))
	}
	return line
}

// show prints the progress until stop is called.
func (r *roster) show(test string, began time.Time) (stop func()) {
	return every(20*time.Second, func() { fmt.Printf("%s: live for %v: %v\n", test, time.Since(began).Round(time.Second), r) })
}

// every calls f at an interval, until stop is called.
func every(interval time.Duration, f func()) (stop func()) {
	stopped := make(chan struct{})
	go func() {
		ticks := time.Tick(interval)
		for {
			select {
			case <-ticks:
				f()
			case <-stopped:
				return
			}
		}
	}()
	return func() { close(stopped) }
}

// holdsMutex reports whether a mutex of the lock has stopped virtual time.
func holdsMutex(sc results.Scenario) bool {
	return slices.ContainsFunc(sc.Strategies[0].Findings, func(f results.Finding) bool { return f.Code == check.MutexHeld })
}
