//go:build ci

package main

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// restTrial runs one lock both as a user's test does, and with true polls throughout.
type restTrial struct {
	*testing.T
	children *pool.Pool
	lock     string
}

const (
	withRests = iota
	withTruePolls
)

func (t restTrial) run(scenario string, seed uint64, mode int) (got *pool.Outcome) {
	t.Helper()
	order := pool.Order{Scenario: pool.Definition{Name: scenario}, Strategy: t.lock, First: seed, Count: 1, Repeat: mode}
	err := t.children.Do(t.Context(), order, func(one *pool.Outcome) bool {
		got = one
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// namesIn returns the defects that fail a run, and "unknown" if it is. As in Accept, a violation that suggests
// a defect counts as that defect.
func namesIn(got *pool.Outcome) (names []string) {
	for _, blamed := range got.Blamed {
		if words := strings.Fields(blamed); len(words) > 1 || blamed == lockinfo.Unknown {
			names = append(names, words[len(words)-1])
		}
	}
	return names
}

// sameNames checks that both modes show the same names, and returns them. If seed 1 shows a name in only
// one mode, chance may have decided, so the other mode gets more seeds.
func (t restTrial) sameNames(in []*scenarios.Scenario) []string {
	t.Helper()
	shownIn := [2]map[string][]string{{}, {}}
	for _, sc := range in {
		rested := t.run(sc.Name, 1, withRests)
		polled := rested
		if rested.Skipped > 0 {
			polled = t.run(sc.Name, 1, withTruePolls)
		}
		for mode, got := range []*pool.Outcome{rested, polled} {
			for _, name := range namesIn(got) {
				shownIn[mode][name] = append(shownIn[mode][name], sc.Name)
			}
		}
	}
	for mode, shown := range shownIn {
		for name, where := range shown {
			if other := 1 - mode; shownIn[other][name] == nil && !t.someSeedShows(name, where, other) {
				t.Errorf("%s shows in %v only %s", name, where, [...]string{"with rests", "with true polls"}[mode])
			}
		}
	}
	return slices.Sorted(maps.Keys(shownIn[withRests]))
}

func (t restTrial) someSeedShows(name string, in []string, mode int) bool {
	for seed := uint64(2); seed <= gotest.ManySeeds; seed++ {
		if slices.ContainsFunc(in, func(sc string) bool { return slices.Contains(namesIn(t.run(sc, seed, mode)), name) }) {
			return true
		}
	}
	return false
}

func TestRestsChangeNoNameInTheMatrix(t *testing.T) {
	children := newPool(t)
	for _, c := range testneeds.Sample(t, 339, allCells()) {
		t.Run(c.name(), func(t *testing.T) {
			t.Parallel()
			traits, err := children.Traits(t.Context(), c.name())
			if err != nil {
				t.Fatal(err)
			}
			if traits == nil || traits.Pause == 0 {
				t.Skip("its waiters never rest")
			}
			restTrial{t, children, c.name()}.sameNames(played())
		})
	}
}

func TestRestsChangeNoNameOfAWaiterThatDependsOnItsPolls(t *testing.T) {
	children := newPool(t)
	longWaits := slices.DeleteFunc(played(), func(sc *scenarios.Scenario) bool {
		return !slices.Contains([]string{"expiry", "overrun", "crash"}, sc.Name)
	})
	for _, lock := range testneeds.AllAtNight(t, 3, slices.Sorted(maps.Keys(kit.Pollers))) {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			trial := restTrial{t, children, lock}
			trial.sameNames(slices.Concat(longWaits, testneeds.Sample(t, 40, played())))
			got, want := trial.sameNames(longWaits), kit.Pollers[lock]
			if sound := want == ""; sound && len(got) > 0 || !sound && !slices.Contains(got, want) {
				t.Errorf("the defects are %q, want %q", got, want)
			}
		})
	}
}

func TestAMistakeThatNeedsALongWaitIsCaughtAtEachLease(t *testing.T) {
	children, locks := newPool(t), kit.LongWaiters()
	delete(locks, "waiters/keeps-its-backoff+lease=30s") // whether its pause covers the release is chance
	for _, lock := range testneeds.Sample(t, 5, slices.Sorted(maps.Keys(locks))) {
		if r := runPlan(t, children, planOf(t, lock, 1, "hung-holder")); r.Verdict != results.Fail {
			t.Errorf("%s: the verdict is %s", lock, r.Verdict)
		}
	}
}

func TestADefectIsNamedInTheFirstFifthOfItsScenarios(t *testing.T) {
	plan := planOf(t, brokenForMinutes, 1)
	for _, sc := range played() {
		plan.Scenarios = append(plan.Scenarios, runner.Input{Scenario: sc})
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var at runner.Progress
	o := runner.Options{Options: pool.Options{Procs: 1}, Progress: func(p runner.Progress) { at = p }, Found: func(d results.Defect) {
		if d.Name == "unchecked-release" && !d.Proof.Rested {
			stop()
		}
	}}
	if _, err := runner.Run(ctx, plan, o); err != nil || 5*at.Ran > at.Runs {
		t.Errorf("it took %d of %d runs (%v)", at.Ran, at.Runs, err)
	}
}

const brokenForMinutes = "plain/plain-delete+lease=5m"

func TestAFindingSaysIfItsWaitersRested(t *testing.T) {
	for lock, rested := range map[string]bool{"plain/plain-delete": false, longLease: true} {
		r := playSeeds(t, newPool(t), kit.Lock(lock), 1, builtin(t, "pause-before-write").Scenario)
		if len(r.Defects) == 0 || strings.Contains(r.Defects[0].Evidence, "retries") != rested {
			t.Errorf("%s: want a defect that mentions rests: %t; got %+v", lock, rested, r.Defects)
		}
	}
}

// longLease is a lock whose true polls would exceed simrun's bounds.
const longLease = "plain/plain-delete+lease=24h"
