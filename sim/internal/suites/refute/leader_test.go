//go:build ci

package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/limit/measure"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// pauseInSecondTick begins at the leader's check of its key, when a third of the lease is left. B asks
// just after the key has expired.
const pauseInSecondTick = `name: second-tick
summary: The leader is paused in its second tick.
clients: 2
sections: 2
lease: 30s
work: 2s
think: 18s
wait: 5m
client: {reply-timeout: 1m}
faults:
  - hang: {client: B, at: 0s, for: 30500ms}
  - pause: {client: A, on: command, command: get, nth: 2, for: 11s}
`

func TestNoLimitIsPromisedForAnOlderKey(t *testing.T) {
	testneeds.OnlyAtNight(t)
	faults := []results.FaultClass{results.Pause, results.Outage, results.LateReply, results.ClockJump}
	all := append([]results.FaultClass{results.LongWork}, faults...)
	for _, c := range testneeds.Sample(t, 3, []struct {
		lock    string
		breaks  bool
		unknown []results.FaultClass
	}{
		{"leader/check-then-extend", true, faults},
		{"leader/only-checks-key+accept=late-grant-trusted", true, []results.FaultClass{}}, // a second hold shows that no fault is safe
		{"leader/check-then-extend+by-sections", true, all},
		{"leader/none", false, faults},
		{"plain/claim+keeps-key", false, nil},
		{"plain/claim+keeps-key+by-sections", false, nil},
	}) {
		t.Run(c.lock, func(t *testing.T) {
			on, lock := newTrial(t, 1, 0), c.lock+"+lease=30s+max-work=2s"
			r := withPauseThreshold(t, on, lock, 11*time.Second)
			h, events, err := on.run(t.Context(), lock, pool.Definition{Name: "second-tick", Source: []byte(pauseInSecondTick)}, 1)
			if holders := observe(h, events, 0).holders; err != nil || (holders > 1) != c.breaks {
				t.Errorf("the pause leads to %d holders (%v)", holders, err)
			}
			for _, row := range r.Guarantees[0].Rows {
				if (row.TwoHolders == results.NotMeasured) != slices.Contains(c.unknown, row.Fault) {
					t.Errorf("%s: got %s %v ms, want only %v unknown", row.Fault, row.TwoHolders, row.LimitMS, c.unknown)
				}
			}
			isKnown := c.unknown == nil
			if got := r.Thresholds[0]; (got.Status == results.ThresholdMet) != isKnown || (got.GuaranteedMS > 0) != isKnown {
				t.Errorf("the threshold is %+v", got)
			}
			if lines := fmt.Sprint(r.Guarantees[0].Lines); strings.Contains(lines, "later ticks") == isKnown {
				t.Errorf("the lines are %s", lines)
			}
		})
	}
}

// withPauseThreshold returns results with a guarantee. The declared work stands in for the lock's whole test.
func withPauseThreshold(t *testing.T, on trial, lock string, pause time.Duration) results.Results {
	t.Helper()
	kit.Register(lock)
	g := measure.Guarantee{Lock: kit.Lock(lock).Info(), Options: runner.Options{Pool: on.children}}
	g.Lock.Thresholds.Pause = pause
	// The runs of the guarantee prove these for only-checks-key, whose timer takes a check for a renewal.
	g.Lock.Accept = append(g.Lock.Accept, "own-token-trusted", "lease-counted-from-reply", "no-margin")
	traits, err := on.children.Traits(t.Context(), lock)
	if err != nil {
		t.Fatal(err)
	}
	plan := gotest.PlanFor(kit.Lock(lock), runner.Input{})
	plan.Scenarios, plan.First, plan.Count = measure.DeclaredWork(g.Lock, traits), 1, 1
	f, err := runner.Run(t.Context(), plan, g.Options)
	if err != nil {
		t.Fatal(err)
	}
	limits, err := g.Measure(t.Context(), verdict.Decide(f, nil))
	f.Add(limits)
	f.Own = []verdict.OwnLock{{Lock: g.Lock, Whole: true}}
	r := verdict.Decide(f, nil)
	if err != nil || len(r.Guarantees) != 1 {
		t.Fatalf("no guarantee: the verdict is %s, with %v (%v)", r.Verdict, wording.Map(r.Defects, wording.DefectTitle), err)
	}
	return r
}

func TestALimitHoldsForTheHoldAfterAFailedRelease(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, lock := range testneeds.Size(resumers[:1], resumers) {
		on := newTrial(t, 1, testneeds.Size(30, 300))
		s, err := on.subjectOf(t.Context(), lock)
		if err != nil {
			t.Fatal(err)
		}
		if row, _ := s.guarantee.Row(results.Outage); row.TwoHolders != results.AtAnyTime {
			t.Errorf("%s: the row is %+v, want two holders after any outage", lock, row)
		}
		if sum, err := on.refute(t.Context(), s); err != nil || len(sum.refutations) > 0 {
			t.Errorf("%s: the refutations are %v (%v)", lock, sum.refutations, err)
		}
	}
}
