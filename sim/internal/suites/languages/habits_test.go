//go:build ci

package languages

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/habits/compare"
)

var habitScenarios = flag.String("habits.in", "",
	"test each habit that -run selects in these `scenarios`, separated by commas; all is the whole test with its sweep")

// commonHabits are in each file of testdata/habits.
var commonHabits = []string{
	"cache-before", "rate-limit", "cache-inside", "status", "progress", "counter", "heartbeat", "log-time", "log-ttl", "prefix",
}

// fewScenarios have a refusal, a loss, long work, a failure of the work and a wrong clock.
const fewScenarios = "failed-acquire,bare-extend,failed-work,skewed-clocks"

func TestAHabitChangesNoFinding(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	forEach(t, testneeds.AllAtNight(t, 3, []string{"service.py", "service.mjs", "Service.java"}), func(t *testing.T, file string) {
		locks := []string{"plain", "library"}
		if *habitScenarios == "" {
			locks = testneeds.Sample(t, len(locks), locks)
		}
		for _, lock := range locks {
			t.Run(lock, func(t *testing.T) { compareHabits(t, file, lock) })
		}
	})
}

// The partition holds back Redisson's renewals until they have timed out, and its tries, which then leave the key.
func TestNoScriptAfterATimeoutIsNoMissedReload(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	forEach(t, []string{"Service.java"}, func(t *testing.T, file string) {
		o := simrun(t, serviceWith(t, file, "library", "log-ttl"), []string{"sweep-threads-a-pttl2-cut"}, "-seeds", "1")
		leavesKey := slices.ContainsFunc(o.Defects, func(d results.Defect) bool { return d.Name == "acquire-leaves-key" })
		if !leavesKey || o.Verdict != results.Pass {
			t.Errorf("want a pass, with only the library's flaw acquire-leaves-key:\n%s", o.printed)
		}
	})
}

func compareHabits(t *testing.T, file, lock string) {
	habits, scenarios := commonHabits, cmp.Or(*habitScenarios, testneeds.Size(fewScenarios, "all"))
	if *habitScenarios == "" {
		habits = testneeds.Sample(t, testneeds.Size(5, 7), habits) // 7 is odd, so the nights give each lock each habit
	}
	bare := testService(t, serviceWith(t, file, lock, "none"), scenarios)
	if bare.Results.Scenarios[0].Strategies[0].Sections == 0 {
		t.Fatal("nobody got the bare lock, so the comparison would show nothing")
	}
	for _, habit := range habits {
		t.Run(habit, func(t *testing.T) {
			differences, err := compare.Differences(bare, testService(t, serviceWith(t, file, lock, habit), scenarios))
			if err != nil {
				t.Fatal(err)
			}
			for _, d := range differences {
				t.Errorf("%s: SIMRUN_NIGHTLY=small go test -tags ci ./sim/internal/suites/languages -run %s -habits.in %s", d, t.Name(), scenarioOrAll(d.Scenario))
			}
		})
	}
}

// serviceWith writes an adapter. Its lines have the same numbers with each lock and habit.
func serviceWith(t *testing.T, file, lock, habit string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(testdata, "habits", file))
	if err != nil {
		t.Fatal(err)
	}
	const lockLine, habitLine = `LOCK = "plain"`, `HABIT = "none"`
	if !strings.Contains(string(text), lockLine) || !strings.Contains(string(text), habitLine) {
		t.Fatalf("%s needs %s and %s", file, lockLine, habitLine)
	}
	names := strings.NewReplacer(lockLine, fmt.Sprintf("LOCK = %q", lock), habitLine, fmt.Sprintf("HABIT = %q", habit))
	return writeFile(t, file, names.Replace(string(text)))
}

func testService(t *testing.T, adapter, scenarios string) compare.Side {
	t.Helper()
	first := simrun(t, adapter, strings.Split(scenarios, ","), "-seeds", "1").Results
	withMoreRuns := compare.Cached(func(scenario string) (results.Results, error) {
		if scenario == "all" { // the default sweep tries only one message of each kind
			return simrun(t, adapter, []string{"failed-work"}, "-seeds", "1", "-sweep", "1").Results, nil
		}
		return simrun(t, adapter, []string{scenario}, "-seeds", "5").Results, nil
	})
	again := func(scenario string) (results.Results, error) { return withMoreRuns(scenarioOrAll(scenario)) }
	return compare.Side{Results: first, Again: again}
}

// scenarioOrAll returns "all" for a case of the sweep, whose messages a habit renumbers.
func scenarioOrAll(name string) string {
	if _, ofSweep := sweep.Parse(name); ofSweep {
		return "all"
	}
	return name
}
