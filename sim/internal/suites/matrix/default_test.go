//go:build ci

package main

import (
	"maps"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/dev/verdicttest"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/internal/suites/kit/subtle"
)

// comparedLocks lists each sound style, one lock for each mistake, the subtle locks and the pollers.
func comparedLocks() (names []string) {
	for _, c := range soundCells() {
		names = append(names, c.name())
	}
	for i, m := range kit.Mistakes[1:] {
		styles := slices.DeleteFunc(slices.Clone(kit.Styles), func(s kit.Style) bool { return !m.CanOccurIn(s) })
		first := slices.IndexFunc(styles, func(s kit.Style) bool { return slices.Index(kit.Styles, s) >= i%len(kit.Styles) })
		names = append(names, styles[max(first, 0)].Name+"/"+m.Name)
	}
	return slices.Concat(names, slices.Sorted(maps.Keys(subtle.Locks())), slices.Sorted(maps.Keys(kit.Pollers)))
}

func TestTheDefaultTestFindsWhatTheCompleteOneDoes(t *testing.T) {
	all := comparedLocks()
	for _, lock := range testneeds.Size([]string{"plain/no-undo"}, testneeds.Rotation(t, 3, all)) {
		t.Run(lock, func(t *testing.T) {
			children := newPool(t)
			beside := playSeeds(t, children, kit.Lock(lock), gotest.FewSeeds, testneeds.Size(played()[:1], played())...)
			withSweep := func(byKind bool) results.Results {
				s := explore.Sweep{Strategy: kit.Lock(lock).Info(), ByKind: byKind, Workloads: workloads(), Beside: beside, Options: runner.Options{Pool: children}}
				r, err := verdicttest.Decide(s.Run(t.Context()))
				if err != nil {
					t.Fatal(err)
				}
				r.Add(beside)
				r.Defects = verdict.Defects(r)
				return r
			}
			usual, complete := withSweep(true), withSweep(false)
			if usual.Verdict != complete.Verdict || !slices.Equal(failing(usual), failing(complete)) {
				t.Errorf("the default test gives %s %q, and the complete one %s %q", usual.Verdict, failing(usual), complete.Verdict, failing(complete))
			}
		})
	}
}
