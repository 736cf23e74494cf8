//go:build ci

package main

import (
	"os"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/sim/internal/suites/habits/compare"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

func TestMain(m *testing.M) {
	serveIfChild()
	os.Exit(m.Run())
}

func TestAHabitChangesNoFinding(t *testing.T) {
	testneeds.OnlyAtNight(t)
	on := trial{seed: testneeds.FirstSeed()}
	n := len(testneeds.Seeds(5, 700)) // a night has a seventh
	all := withSweep(draw(on.seed, n, kit.Habits()), testneeds.Size(0, n/10))
	// A small draw has no lock whose key shows no holder.
	all = append(all, combination{lock: "permits/none", habit: "pending-set"}, combination{lock: "tick/none", habit: "pending-set"},
		combination{lock: "leader/none", habit: "flush-counter"}, combination{lock: "permits/constant-token+as-handler", habit: "inner-lock"})
	all = append(all, combination{lock: "plain/none", habit: "stored-session"}) // its data looks most like a lock
	all = append(all, combination{lock: "leader/no-expiry", habit: "presence"}) // its key looks most like data
	// These change something only for a lock that renews, and for a finding at the line of a missing renewal.
	all = append(all, combination{lock: "third/as-handler", habit: "long-step"}, combination{lock: "plain/simple+none", habit: "keep-alive"})
	err := on.compareAll(t.Context(), all, func(c combination, differences []compare.Difference) {
		for _, d := range differences {
			if excuse(exceptions, c, d) == "" {
				t.Error(on.describe(c, d))
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}

// With this seed, the holder releases while a thread with the same token is still in its step.
func TestASlowStepDoesNotHideTheKeyOnWhichAThreadEntered(t *testing.T) {
	on := trial{seed: 2082000001, scenarios: []string{"refused-tries"}}
	c := combination{lock: "plain/clock-token", habit: "slow-step"}
	for _, d := range differencesOf(t, on, c) {
		t.Error(on.describe(c, d))
	}
	// Two sides that both miss the defect would be equal too.
	got := differencesOf(t, on, combination{lock: "plain/slow-step", habit: "clock-token"})
	if !slices.Contains(got, compare.Difference{Gained: true, Name: "reused-token", Scenario: "refused-tries"}) {
		t.Errorf("the differences from a sound lock are %v, want reused-token", got)
	}
}

func differencesOf(t *testing.T, on trial, c combination) (got []compare.Difference) {
	t.Helper()
	err := on.compareAll(t.Context(), []combination{c}, func(_ combination, differences []compare.Difference) { got = differences })
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func TestAMistakeInPlaceOfAHabitIsADifference(t *testing.T) {
	for _, scenario := range []string{"crash-between-commands", "sweep-tiny"} {
		var got []compare.Difference
		on, all := trial{seed: 1, scenarios: []string{scenario}}, []combination{{lock: "plain/none", habit: "set-then-expire"}}
		err := on.compareAll(t.Context(), all, func(_ combination, differences []compare.Difference) { got = differences })
		if err != nil || !slices.ContainsFunc(got, func(d compare.Difference) bool { return d.Gained && d.Name == "no-expiry" }) {
			t.Errorf("%s: the differences are %v (%v), want no-expiry", scenario, got, err)
		}
	}
}

// A draw seldom meets an exception, so each brings its example.
func TestEachExceptionIsNeeded(t *testing.T) {
	testneeds.OnlyAtNight(t)
	sweepsLeft := testneeds.Size(0, len(exceptions)) // each takes half a minute
	for _, e := range exceptions {
		if _, ofSweep := sweep.Parse(e.exampleScenario); ofSweep {
			if sweepsLeft--; sweepsLeft < 0 {
				continue
			}
		}
		c := combination{lock: e.exampleLock, habit: e.exampleHabit}
		got := differencesOf(t, trial{seed: 1, scenarios: []string{e.exampleScenario}}, c)
		for _, name := range slices.Concat(e.gains, e.loses, e.moves) {
			if !slices.ContainsFunc(got, func(d compare.Difference) bool { return d.Name == name && e.covers(c, d) }) {
				t.Errorf("%s+%s needs no exception for %s; remove it (the differences are %v)", c.lock, c.habit, name, got)
			}
		}
	}
}

func TestWhatHabitsHaveInCommon(t *testing.T) {
	for habit, want := range map[string][2]bool{
		"ping-first": {true, false}, "presence": {true, true}, "cache-before": {}, "cache-inside": {}, "counter": {},
		"invalidate": {false, true}, "progress": {false, true}, "keep-alive": {false, true}, "created-marker": {false, true},
	} {
		if got := [2]bool{kit.FailsBeforeLock(habit), kit.SendsBeforeRelease(habit)}; got != want {
			t.Errorf("%s fails before its lock, and sends before the release: %v, want %v", habit, got, want)
		}
	}
}

func TestAnExceptionCoversOnlyWhatItNames(t *testing.T) {
	listed := []exception{{
		lock: "^plain/", scenario: "^crash$", habits: only("slow-step"), gains: []string{"no-margin"}, loses: []string{"no-expiry"},
		moves: []string{"fails-open"}, reason: "slow",
	}}
	c := combination{lock: "plain/none", habit: "slow-step"}
	gained := compare.Difference{Gained: true, Name: "no-margin", Scenario: "crash"}
	lost := compare.Difference{Name: "no-expiry", Scenario: "crash"}
	got := []string{
		excuse(listed, c, gained),
		excuse(listed, c, lost),
		excuse(listed, c, compare.Difference{Name: gained.Name, Scenario: "crash"}),
		excuse(listed, c, compare.Difference{Gained: true, Name: lost.Name, Scenario: "crash"}),
		excuse(listed, c, compare.Difference{Name: lost.Name, Scenario: "expiry"}),
		excuse(listed, combination{lock: "third/none", habit: c.habit}, gained),
		excuse(listed, combination{lock: c.lock, habit: "counter"}, gained),
		excuse(listed, combination{lock: c.lock, habit: c.habit, sweep: true}, lost),
		excuse(listed, c, compare.Difference{Name: "fails-open", Detail: "lock.go:7", Scenario: "crash"}),
		excuse(listed, c, compare.Difference{Name: "fails-open", Scenario: "crash"}),
	}
	if want := []string{"slow", "slow", "", "", "", "", "", "", "slow", ""}; !slices.Equal(got, want) {
		t.Errorf("the reasons are %q, want %q", got, want)
	}
}

// Its leaked renewals make the run so long that the judge forgets the first requests.
func TestALongRunDoesNotTakeAStepForAnOrphan(t *testing.T) {
	testneeds.OnlyAtNight(t)
	on := trial{seed: 1, scenarios: []string{"flash-sale"}}
	c := combination{lock: "second/simple+renews-after-release", habit: "long-step"}
	for _, d := range differencesOf(t, on, c) {
		t.Error(on.describe(c, d))
	}
}
