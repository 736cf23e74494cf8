//go:build ci

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// review plays scenarios with the seeds 1 to n, and returns the defects that fail the lock.
func review(t *testing.T, children *pool.Pool, s strategy.Strategy, seeds int, in ...*scenarios.Scenario) []string {
	t.Helper()
	return failingDefects(playSeeds(t, children, s, seeds, in...))
}

func playSeeds(t *testing.T, children *pool.Pool, s strategy.Strategy, seeds int, in ...*scenarios.Scenario) results.Results {
	t.Helper()
	plan := gotest.PlanFor(s, runner.Input{})
	plan.Scenarios, plan.Repeat = nil, 0
	plan.First, plan.Count = 1, seeds
	for _, sc := range in {
		plan.Scenarios = append(plan.Scenarios, runner.Input{Scenario: sc, Source: sourceOf(sc)})
	}
	got, err := verdicttest.Decide(runner.Run(t.Context(), plan, runner.Options{Pool: children}))
	if err != nil {
		t.Fatal(err)
	}
	return got
}

func failingDefects(r results.Results) (names []string) {
	for _, d := range r.Defects {
		if d.Fails {
			names = append(names, d.Name)
		}
	}
	return names
}

// sourceOf returns the text of a scenario that children cannot find by its name, or else nil.
func sourceOf(sc *scenarios.Scenario) []byte {
	if sc.IsBuiltin() {
		return nil
	}
	return []byte(scenarios.Format(sc))
}

func newPool(t *testing.T) *pool.Pool {
	children := pool.New(pool.Options{Stateless: true})
	t.Cleanup(children.Close)
	return children
}

// explains reports whether the fix of a defect undoes the mistake.
func explains(m kit.Mistake, defect string) bool {
	return slices.Contains(strings.Fields(m.Defects), defect)
}

// explainedBy also knows the style: a lock that renews late survives a failed renewal if it renews more often.
// A cap that does not stop its holder is silent; beside a fault, the run only shows that the renewals stop.
func (c cell) explainedBy(defect string) bool {
	mishandlesFailedRenewal := c.mistake.Name == "error-renews" || c.mistake.Name == "error-ends-renewals"
	hasSilentCap := c.style.Renewals > 0 && c.mistake.Name == "never-tells"
	return explains(c.mistake, defect) ||
		defect == "rare-renewal" && c.style.RenewsLate() && mishandlesFailedRenewal ||
		(defect == "silent-cap" || defect == "renewal-stops") && hasSilentCap
}

func likelyScenarios(m kit.Mistake) []*scenarios.Scenario {
	return slices.DeleteFunc(played(), func(s *scenarios.Scenario) bool { return !slices.Contains(strings.Fields(m.Likely), s.Name) })
}

// A broken lock is told of its mistake first, and is given no repair that it already has.
func TestDefectsNameTheMistake(t *testing.T) {
	testneeds.OnlyAtNight(t)
	children, broken, named := newPool(t), 0, 0
	for _, c := range testneeds.Sample(t, 226, brokenCells()) {
		t.Run(c.name(), func(t *testing.T) {
			s, seeds := kit.Lock(c.name()), 1
			r := playSeeds(t, children, s, seeds, played()...)
			if len(failingDefects(r)) == 0 {
				seeds = gotest.ManySeeds
				r = playSeeds(t, children, s, seeds, likelyScenarios(c.mistake)...)
			}
			checkAcceptLine(t, children, s, seeds, r)
			got := failingDefects(r)
			if broken++; len(got) > 0 && c.explainedBy(got[0]) {
				named++
			}
			for _, name := range got {
				if !c.explainedBy(name) && !cause.IsObservation(name) {
					t.Errorf("%s is no part of the mistake: %v", name, got)
				}
			}
			t.Log(got)
		})
	}
	if t.Logf("the first defect names the mistake in %d of %d locks", named, broken); 10*named < 9*broken {
		t.Error("want nine in ten")
	}
}

// checkAcceptLine checks that the printed entries let a lock pass, and that it needs each of them.
func checkAcceptLine(t *testing.T, children *pool.Pool, s strategy.Strategy, seeds int, first results.Results) {
	t.Helper()
	notPassed := slices.DeleteFunc(played(), func(sc *scenarios.Scenario) bool {
		return !slices.ContainsFunc(first.Scenarios, func(r results.Scenario) bool { return r.Name == sc.Name && r.Verdict != results.Pass })
	})
	if len(notPassed) == 0 {
		return
	}
	entries := wording.ReviewOf(first, s.Name).ToAccept()
	s.Accept = append(slices.Clip(s.Accept), entries...)
	again := playSeeds(t, children, s, seeds, notPassed...)
	for _, sc := range again.Scenarios {
		if cell := sc.Strategies[0]; cell.Verdict != results.Pass {
			t.Errorf("with %q accepted, %s gives %s: %v %v %s", entries, sc.Name, cell.Verdict, verdict.FailingCauses(cell), cell.Mismatches, cell.UnknownReason)
		}
	}
	for _, entry := range wording.ReviewOf(again, s.Name).Gone {
		if slices.Contains(entries, entry) {
			t.Errorf("%q has the needless entry %s", entries, entry)
		}
	}
}

func TestAcceptingASuspectedDefectAcceptsItsViolation(t *testing.T) {
	sc, err := scenarios.Parse("case.yaml", []byte("name: case\nsummary: A case.\nclients: 2\nsections: 1\nthink: 0s\nwork: 1s\nwait: 1m"))
	if err != nil {
		t.Fatal(err)
	}
	children, s := newPool(t), kit.Lock("third/deadlocks")
	for accept, want := range map[string][]string{"long-backoff": nil, "sticky-error": {"unexplained"}} {
		if s.Accept = []string{accept}; !slices.Equal(review(t, children, s, 2, sc), want) {
			t.Errorf("with %s accepted, want the defects %q", accept, want)
		}
	}
}
