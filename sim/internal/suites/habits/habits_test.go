package main

import (
	"os"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/suites/habits/compare"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

func TestMain(m *testing.M) {
	serveIfChild()
	os.Exit(m.Run())
}

func TestAHabitChangesNoFinding(t *testing.T) {
	testneeds.InCI(t)
	on := trial{seed: testneeds.FirstSeed()}
	n := len(testneeds.Seeds(20, 700)) // a night has a seventh
	all := withSweep(draw(on.seed, n, kit.Habits()), testneeds.Size(0, n/10))
	// A small draw has no lock whose key shows no holder.
	all = append(all, combination{lock: "permits/none", habit: "pending-set"}, combination{lock: "tick/none", habit: "pending-set"},
		combination{lock: "leader/none", habit: "flush-counter"}, combination{lock: "permits/constant-token+as-handler", habit: "inner-lock"})
	all = append(all, combination{lock: "plain/none", habit: "stored-session"}) // its data looks most like a lock
	all = append(all, combination{lock: "leader/no-expiry", habit: "presence"}) // its key looks most like data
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
	all := []combination{{lock: "plain/clock-token", habit: "slow-step"}}
	err := on.compareAll(t.Context(), all, func(c combination, differences []compare.Difference) {
		for _, d := range differences {
			t.Error(on.describe(c, d))
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestAMistakeInPlaceOfAHabitIsADifference(t *testing.T) {
	for _, scenario := range testneeds.AllInCI(t, 2, []string{"crash-between-commands", "sweep-tiny"}) {
		var got []compare.Difference
		on, all := trial{seed: 1, scenarios: []string{scenario}}, []combination{{lock: "plain/none", habit: "set-then-expire"}}
		err := on.compareAll(t.Context(), all, func(_ combination, differences []compare.Difference) { got = differences })
		if err != nil || !slices.ContainsFunc(got, func(d compare.Difference) bool { return d.Gained && d.Name == "no-expiry" }) {
			t.Errorf("%s: the differences are %v (%v), want no-expiry", scenario, got, err)
		}
	}
}

func TestAnExceptionCoversOnlyWhatItNames(t *testing.T) {
	listed := []exception{{lock: "^plain/", habit: "slow-step", difference: "gains no-margin", reason: "slow"}}
	c, d := combination{lock: "plain/none", habit: "slow-step"}, compare.Difference{Gained: true, Name: "no-margin"}
	got := []string{
		excuse(listed, c, d),
		excuse(listed, c, compare.Difference{Name: d.Name}),
		excuse(listed, combination{lock: "third/none", habit: c.habit}, d),
		excuse(listed, combination{lock: c.lock, habit: "counter"}, d),
	}
	if want := []string{"slow", "", "", ""}; !slices.Equal(got, want) {
		t.Errorf("the reasons are %q, want %q", got, want)
	}
}
