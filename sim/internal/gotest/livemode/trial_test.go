package livemode

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

func load(t *testing.T, name string) *scenarios.Scenario {
	t.Helper()
	sc, err := scenarios.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return sc
}

// Virtual runs of reference locks stand in for live runs. A lock with "!" meets a long stall.
func TestOnlyRealTimeBlames(t *testing.T) {
	for _, tt := range []struct {
		name, scenario string
		runs           []string // the lock of each attempt
		timeout        time.Duration
		want, note     string
	}{
		{name: "sound", scenario: "expiry", runs: []string{"guarded"}},
		{name: "sound, on a busy machine", scenario: "expiry", runs: []string{"guarded!"}},
		{name: "broken by the scale", scenario: "expiry", runs: []string{"token", "guarded"}},
		{name: "broken", scenario: "expiry", runs: []string{"token", "token"}, want: "fails"},
		{name: "broken by a stall", scenario: "expiry", runs: []string{"token", "token!", "guarded"}},
		{name: "always stalled", scenario: "expiry", runs: []string{"token", "token!", "token!", "token!"}, want: "too busy"},
		{name: "a flaw twice", scenario: "refused-release", runs: []string{"token", "token"}, want: "fails"},
		{name: "a flaw once", scenario: "refused-release", runs: []string{"token", "guarded"}, note: "release-not-retried in refused-release"},
		{name: "too long", scenario: "expiry", timeout: 20 * time.Second, want: "-timeout"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			lock := shape{traits: &history.Traits{Keyed: true, Waits: true}, scales: true}
			p := &player{log: func(line string) { t.Log(line) }, probe: &prober{first: lock, exact: lock, done: make(chan struct{})}}
			close(p.probe.done)
			left := tt.runs
			p.play = func(_ context.Context, j engine.Job, _ float64, _ func(live.Played)) (run live.Played, _ error) {
				if len(left) == 0 {
					t.Fatal("one run too many")
				}
				name, stalls := strings.CutSuffix(left[0], "!")
				reference, _ := strategy.Lookup(name)
				left, j.Strategy.New = left[1:], reference.New
				if run.Outcome = virtual.Run(bubble.In(t), j); stalls {
					run.Stalls = []live.Stall{{From: 0, To: 10 * time.Second}}
				}
				return run, nil
			}
			ctx := t.Context()
			if tt.timeout > 0 {
				var stop func()
				ctx, stop = context.WithTimeout(ctx, tt.timeout)
				defer stop()
			}
			j := engine.Job{Scenario: load(t, tt.scenario), Strategy: strategy.Strategy{Name: "ours"}, Seed: 1, Record: true}
			out, err := p.Run(ctx, j)
			if err != nil || len(left) > 0 {
				t.Fatalf("error %v, and %d runs too few", err, len(left))
			}
			got := out.Report.Unknown
			if len((&trial{job: j}).judge(live.Played{Outcome: out}, 1).failures) > 0 {
				got = "fails"
			}
			if !strings.Contains(got, tt.want) || (got == "") != (tt.want == "") {
				t.Errorf("the result is %q, want %q", got, tt.want)
			}
			if note := p.seen.note(); !strings.Contains(note, tt.note) || (note == "") != (tt.note == "") {
				t.Errorf("the note is %q, want %q", note, tt.note)
			}
		})
	}
}

func TestScalesKeepTheLeaseWholeAndLong(t *testing.T) {
	for _, sc := range scenarios.Builtin() {
		scale, fits := shape{scales: true}.firstScale(sc, 9*time.Minute)
		lease := time.Duration(float64(sc.Lease) / scale)
		if !fits || scale > 1 && (lease < shortestLease || lease%time.Second != 0) {
			t.Errorf("%s: at scale %v its lease is %v; it fits: %v", sc.Name, scale, lease, fits)
		}
	}
	var scales []float64
	for _, lock := range []shape{{scales: true}, {scales: true, poll: time.Second}, {}} {
		scale, _ := lock.firstScale(load(t, "expiry"), time.Hour)
		scales = append(scales, scale)
	}
	if want := []float64{6, 3, 1}; !slices.Equal(scales, want) {
		t.Errorf("the scales of a quick lock, a slow waiter and a fixed lease are %v, want %v", scales, want)
	}
}

func TestOneUndisturbedRunWithTwoHoldersCounts(t *testing.T) {
	overlap := check.Violation{Property: "overlap", At: int64(time.Minute), Causes: []check.Attribution{{Name: "no-renewal"}}}
	var run live.Played
	run.Header.Scenario, run.Report.Violations = "expiry", []check.Violation{overlap}
	if !sightingOf("no-renewal", run, 1).proven() {
		t.Error("two holders in real time need a second run")
	}
	run.Stalls = []live.Stall{{From: 59 * time.Second, To: time.Minute}}
	if sightingOf("no-renewal", run, 1).proven() {
		t.Error("two holders after a stall count")
	}
}
