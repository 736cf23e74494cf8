//go:build ci

package main

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// TestRecordAgain simulates the recorded cases: some on a push, and all at night.
// With -update, it stores the histories that are missing instead.
func TestRecordAgain(t *testing.T) {
	children := newPool(t)
	sample := testneeds.AllAtNight(t, 12, recordedCases())
	for _, c := range recordedCases() {
		isInSample := slices.ContainsFunc(sample, func(s recorded.Case) bool { return s.Name == c.Name })
		if !isDue(c, isInSample) {
			continue
		}
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			file := ""
			if *update || c.WithoutLinks {
				file = filepath.Join(t.TempDir(), "history.jsonl")
			}
			run := simulate(t, children, c, cmp.Or(c.Seed, 1), file)
			if diff := gocmp.Diff(c.Diagnosis, diagnose(t, c, run, file)); diff != "" {
				t.Fatalf("(-want +got):\n%s", diff)
			}
			checkVerdict(t, c, resultsOf(t, children, c, run))
			if *update {
				store(t, c, file)
			}
		})
	}
}

// simulatedOnEachPush names the files whose cases internal/dev/mutants needs on a push.
var simulatedOnEachPush = []string{"background", "kinds", "partial-fixes", "shutdown"}

func isDue(c recorded.Case, isInSample bool) bool {
	if *update {
		_, err := os.Stat(c.File())
		return err != nil && !c.Dies
	}
	// Any change to the lock would turn such a seed into another run. The judge's tests read its stored history.
	needsSeedOfReferenceLock := c.Seed != 0 && lockinfo.IsBuiltin(c.Lock)
	file, _, _ := strings.Cut(c.Name, "/")
	return !needsSeedOfReferenceLock && (isInSample || slices.Contains(simulatedOnEachPush, file))
}

func TestOtherSeedsShowNoOtherDefect(t *testing.T) {
	testneeds.OnlyAtNight(t)
	children := newPool(t)
	cases := slices.DeleteFunc(slices.Clone(recordedCases()), func(c recorded.Case) bool { return c.Seed != 0 || c.Dies })
	for _, c := range testneeds.Sample(t, 29, cases) {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			seeds := gotest.FewSeeds
			if c.Defects == "" { // a false alarm is rarer than a second name
				seeds = gotest.ManySeeds
			}
			for _, seed := range testneeds.Seeds(2, seeds) {
				for defect := range strings.FieldsSeq(recorded.Diagnose(simulate(t, children, c, seed, "")).Defects) {
					if !slices.Contains(c.Causes(), defect) {
						t.Errorf("seed %d shows %s", seed, defect)
					}
				}
			}
		})
	}
}

func diagnose(t *testing.T, c recorded.Case, run *verdict.Run, file string) recorded.Diagnosis {
	t.Helper()
	if !c.WithoutLinks {
		return recorded.Diagnose(run)
	}
	h, events, err := history.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return c.Judge(h, events)
}

func store(t *testing.T, c recorded.Case, file string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err == nil {
		err = c.Store(text)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// checkVerdict checks that the lock fails for the defects that it does not accept, and for nothing else.
// A built-in lock is left out, because a scenario may expect it to fail.
func checkVerdict(t *testing.T, c recorded.Case, r results.Results) {
	t.Helper()
	if lockinfo.IsBuiltin(c.Lock) {
		return
	}
	got := slices.DeleteFunc(failing(r), func(name string) bool { return cause.KindOf(name) == cause.Limit })
	want := blamedDefects(c)
	if !slices.Equal(slices.Compact(got), want) {
		t.Errorf("the lock fails for the defects %q, want %q", got, want)
	}
	switch cell := r.Scenarios[0].Strategies[0]; {
	case c.Fails != "" && !slices.Contains(slices.Concat(blamedFor(cell), failing(r)), c.Fails):
		t.Errorf("%s for %v, want it to fail for %s", cell.Verdict, blamedFor(cell), c.Fails)
	case c.Fails != "" || len(want) > 0:
		if cell.Verdict != results.Fail {
			t.Errorf("the verdict is %s", cell.Verdict)
		}
	case c.Doubt == "" || c.Doubt == "does-not-apply":
		wantPass(t, "the lock", r)
	}
}

// blamedDefects returns the defects of a case that its lock does not accept.
func blamedDefects(c recorded.Case) (names []string) {
	lock, _ := strategy.LookupInfo(c.Lock)
	for defect := range strings.FieldsSeq(c.Defects) {
		if name, _, _ := strings.Cut(defect, "?"); lock.Blames(name, "") {
			names = append(names, name)
		}
	}
	return slices.Compact(names)
}

// simulate runs one seed of a case. It writes the history to the file, unless that is "".
func simulate(t *testing.T, children *pool.Pool, c recorded.Case, seed uint64, file string) (run *verdict.Run) {
	t.Helper()
	order := pool.Order{Scenario: definitionOf(c), Strategy: c.Lock, First: seed, Count: 1, Record: file}
	err := children.Do(t.Context(), order, func(got *pool.Outcome) bool {
		run = &got.Run
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	return run
}

func definitionOf(c recorded.Case) pool.Definition {
	if source := c.Source(); source != nil {
		return pool.Definition{Name: "case", File: "case.yaml", Source: source}
	}
	return pool.Definition{Name: c.Scenario}
}

// resultsOf returns the results that a user's test would give for one run of a case.
func resultsOf(t *testing.T, children *pool.Pool, c recorded.Case, run *verdict.Run) results.Results {
	t.Helper()
	sc, err := definitionOf(c).Read()
	if err != nil {
		t.Fatal(err)
	}
	lock, _ := strategy.LookupInfo(c.Lock)
	r, err := verdicttest.Decide(runner.Proof(t.Context(), runner.Input{Scenario: sc, Source: c.Source()}, lock, []*verdict.Run{run}, runner.Options{Pool: children}))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

var recordedCases = sync.OnceValue(recorded.Cases)

func caseNamed(t *testing.T, name string) recorded.Case {
	t.Helper()
	i := slices.IndexFunc(recordedCases(), func(c recorded.Case) bool { return c.Name == name })
	if i < 0 {
		t.Fatalf("internal/dev/recorded/cases has no case %s", name)
	}
	return recordedCases()[i]
}

// failing returns the sorted names of the defects that fail a lock.
func failing(r results.Results) []string { return slices.Sorted(slices.Values(failingDefects(r))) }

func wantPass(t *testing.T, what string, r results.Results) {
	t.Helper()
	if r.Verdict != results.Pass {
		t.Errorf("%s has the verdict %s and the defects %q", what, r.Verdict, failing(r))
	}
}
