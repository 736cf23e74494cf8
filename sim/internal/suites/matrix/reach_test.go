//go:build ci

package main

import (
	"maps"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

var (
	// staleLocks has the defects of locks that enter after an error, but only in a later try or hold.
	staleLocks = map[string]string{
		"requests/stale-after-reply": "fails-open",
		"requests/unchecked-retry":   "fails-open",
		"requests/cancelled-retry":   "enters-without-grant",
	}
	// longWaiters has the defect that each lock shows after thousands of tries, or "".
	longWaiters = map[string]string{
		"requests/gives-up":      "",
		"requests/falls-through": "enters-without-grant",
		"requests/breaks-lock":   "waiter-deletes-key",
		"requests/expires-lock":  "waiter-renews-key",
	}
	// missedLocks has sound locks, each with a scenario whose fault waits for more events than the lock shows.
	missedLocks = map[string]string{
		"requests/timeout-18s": "delayed-write",
		"requests/timeout-20s": "delayed-write",
		"requests/timeout-22s": "delayed-write",
		"queues/blocks":        "late-grant",
		"queues/listens":       "late-grant",
	}
)

const brokenQueue = "queues/trusts-grant"

func reachedLocks() []string {
	return slices.Concat(slices.Sorted(maps.Keys(staleLocks)), slices.Sorted(maps.Keys(longWaiters)), slices.Sorted(maps.Keys(missedLocks)), []string{brokenQueue})
}

func TestASweepByKindReachesLaterTriesAndHolds(t *testing.T) {
	o := runner.Options{Pool: newPool(t)}
	for _, lock := range slices.Sorted(maps.Keys(staleLocks)) {
		t.Run(lock, func(t *testing.T) {
			r, err := verdicttest.Decide(explore.Sweep{Strategy: kit.Lock(lock).Info(), ByKind: true, Workloads: []string{"brisk", "hasty"}, Options: o}.Run(t.Context()))
			if err != nil {
				t.Fatal(err)
			}
			wantDefect(t, r, staleLocks[lock])
		})
	}
}

func TestAHungHolderUsesUpAWaitersTries(t *testing.T) {
	children := newPool(t)
	for lock, defect := range longWaiters {
		t.Run(lock, func(t *testing.T) {
			wantDefect(t, playSeeds(t, children, kit.Lock(lock), 1, builtin(t, "hung-holder").Scenario), defect)
		})
	}
}

func TestAnOutageOpensEachBreaker(t *testing.T) {
	testneeds.OnlyAtNight(t)
	children := newPool(t)
	for _, lock := range slices.Sorted(maps.Keys(kit.Breakers())) {
		t.Run(lock, func(t *testing.T) {
			r := runPlan(t, children, planOf(t, lock, 1, "failed-tries", "failed-connections", "half-hour-outage"))
			wantDefect(t, r, "fails-open")
		})
	}
}

func TestABuiltinFaultReachesALockThatShowsFewEvents(t *testing.T) {
	children := newPool(t)
	for lock, scenario := range missedLocks {
		t.Run(lock, func(t *testing.T) {
			r := playSeeds(t, children, kit.Lock(lock), gotest.ManySeeds, builtin(t, scenario).Scenario)
			wantPass(t, lock, r)
			if cell := r.Scenarios[0].Strategies[0]; cell.UnknownRuns > 0 || cell.NotApplicable != "" {
				t.Errorf("it was not tested: %s%s", cell.UnknownReason, cell.NotApplicable)
			}
		})
	}
	if r := playSeeds(t, children, kit.Lock(brokenQueue), gotest.FewSeeds, builtin(t, "late-grant").Scenario); len(failing(r)) == 0 {
		t.Errorf("%s has the verdict %s", brokenQueue, r.Verdict)
	}
}
