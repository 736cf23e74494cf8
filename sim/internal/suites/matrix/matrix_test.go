//go:build ci

package main

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

var update = flag.Bool("update", false, "store the histories that are missing")

// TestMain registers the locks, so that all tests can share their child processes.
func TestMain(m *testing.M) {
	serveIfChild(registerLockOrSpecs)
	for _, c := range recordedCases() {
		kit.Register(c.Lock)
	}
	for _, p := range slices.Concat(drawnPairs(), misdeclaredPairs()) {
		kit.Register(p.name())
	}
	for style, declaration := range wrongDeclarations {
		kit.Register(style + "/" + declaration.Name)
	}
	for _, c := range findingCases {
		kit.Register(c.lock)
	}
	for _, style := range kit.Styles {
		kit.Register(style.Name + "/enters-after-five-tries")
	}
	for _, c := range cureCases {
		kit.Register(c.lock, c.fixedLock())
	}
	for _, c := range neighbourCases {
		kit.Register(c.lock)
	}
	kit.Register("third/digest-in-package", "shared/passes-key", "shared/one-sender", "forms/all/right", "plain/none+lease=2s")
	kit.Register(slices.Sorted(maps.Keys(kit.LongWaiters()))...)
	kit.Register(slices.Concat(slices.Collect(maps.Keys(kit.Pollers)), sharingState, randomDelays, setups, []string{longLease, brokenForMinutes})...)
	kit.Register(slices.Sorted(maps.Keys(outlastsLease))...)
	kit.Register(slices.Sorted(maps.Keys(kit.DecidingSteps()))...)
	kit.Register(reachedLocks()...)
	kit.Register(slices.Sorted(maps.Keys(kit.Breakers()))...)
	kit.Register(reusesToken, "quorum/sound", "quorum/returns-early", "quorum/releases-under-request", "quorum/plain-delete")
	registerSpecs()
	register()
	os.Exit(m.Run())
}

func brokenCells() []*cell { return slices.DeleteFunc(allCells(), (*cell).sound) }

func soundCells() []*cell {
	return slices.DeleteFunc(allCells(), func(c *cell) bool { return !c.sound() })
}

// wantRightVerdicts returns the number of right verdicts.
func wantRightVerdicts(t *testing.T, on trial, cells []*cell) (right int) {
	t.Helper()
	if err := on.judge(t.Context(), cells, func(*cell) {}); err != nil {
		t.Fatal(err)
	}
	for _, c := range cells {
		if c.right() {
			right++
		} else {
			t.Error(c)
		}
	}
	return right
}

func wantInManual(t *testing.T, format string, figures ...any) {
	t.Helper()
	const page = "docs/detection.md"
	text, err := os.ReadFile("../../../../" + page)
	if err != nil {
		t.Fatal(err)
	}
	if want := fmt.Sprintf(format, figures...); !strings.Contains(string(text), want) {
		t.Errorf("%s should say %q", page, want)
	}
}

// oneCellEach returns one broken cell for each mistake. The styles take turns, so each has some.
func oneCellEach() (cells []*cell) {
	turns := map[string]int{}
	for _, m := range kit.Mistakes[1:] {
		row := slices.DeleteFunc(brokenCells(), func(c *cell) bool { return c.mistake.Name != m.Name })
		c := slices.MinFunc(row, func(a, b *cell) int { return turns[a.style.Name] - turns[b.style.Name] })
		turns[c.style.Name]++
		cells = append(cells, c)
	}
	return cells
}

func TestBrokenLocksAreCaught(t *testing.T) {
	cells := testneeds.Size(oneCellEach(), brokenCells())
	for _, style := range kit.Styles {
		if !slices.ContainsFunc(cells, func(c *cell) bool { return c.style.Name == style.Name }) {
			t.Errorf("no broken lock has the style %s", style.Name)
		}
	}
	wantRightVerdicts(t, trial{scenarios: played(), seeds: gotest.FewSeeds}, cells)
	wantInManual(t, "| broken locks that are caught | %d of %[1]d |", len(brokenCells()))
	wantInManual(t, "each of %d well-known", len(kit.Mistakes)-1)
}

// Short work excuses a lock for having no renewals, and for reporting no loss unless it has a cap. It excuses nothing else.
func TestShortWorkHidesNoMistake(t *testing.T) {
	on := trial{scenarios: played(), seeds: gotest.FewSeeds, maxWork: 100 * time.Millisecond}
	isExcused := func(c *cell) bool { return c.mistake.Name == "never-tells" && c.style.Renewals == 0 }
	wantRightVerdicts(t, on, testneeds.Sample(t, 118, slices.DeleteFunc(brokenCells(), isExcused)))
}

func TestSoundStylesPass(t *testing.T) {
	on := trial{scenarios: played(), firstSeed: testneeds.FirstSeed(), seeds: testneeds.Size(1, gotest.FewSeeds), soundSeeds: testneeds.Size(1, gotest.ManySeeds)}
	cells := soundCells()
	wantInManual(t, "| sound locks that pass | %d of %d |", wantRightVerdicts(t, on, cells), len(cells))
}

func TestEachMistakeIsRecorded(t *testing.T) {
	cases := recordedCases()
	for _, m := range kit.Mistakes[1:] {
		shows := func(c recorded.Case) bool {
			fits := func(property string) bool { return slices.Contains(strings.Fields(m.Fits), property) }
			return strings.HasSuffix(c.Lock, "/"+m.Name) && fits(c.Fails) && slices.ContainsFunc(c.Causes(), func(name string) bool { return explains(m, name) })
		}
		if !slices.ContainsFunc(cases, shows) {
			t.Errorf("%s: add a case that fails for it to internal/dev/recorded/cases/mistakes.yaml", m.Name)
		}
	}
}

func TestMistakesNameKnownPropertiesAndScenarios(t *testing.T) {
	all := played()
	for _, m := range kit.Mistakes {
		for name := range strings.FieldsSeq(m.Fits) {
			if name != "blocked" && !slices.Contains(check.Names(), name) {
				t.Errorf("%s: there is no property %s", m.Name, name)
			}
		}
		for name := range strings.FieldsSeq(m.Likely) {
			if !slices.ContainsFunc(all, func(s *scenarios.Scenario) bool { return s.Name == name }) {
				t.Errorf("%s: there is no scenario %s", m.Name, name)
			}
		}
	}
}

func TestOnlyAFittingFailureIsACatch(t *testing.T) {
	accepted := map[string]results.Breach{"overlap": {Count: 1}}
	for want, r := range map[outcome]results.Strategy{
		passed:  {Verdict: results.Pass, Violations: accepted},
		unknown: {Verdict: results.Unknown, Violations: accepted},
		failed:  {Verdict: results.Fail, Violations: accepted, Mismatches: []results.Mismatch{{Property: "leak"}}},
		caught:  {Verdict: results.Fail, Mismatches: []results.Mismatch{{Property: "overlap"}}},
	} {
		c := cell{mistake: kit.Mistake{Fits: "overlap"}}
		if c.add("any", r); c.outcome != want {
			t.Errorf("outcome %d, want %d", c.outcome, want)
		}
	}
}
