//go:build ci

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/terminal"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// allPairs has each two mistakes once, in the first style that can have both.
func allPairs() (all []pair) {
	for i, first := range kit.Mistakes {
		for _, second := range kit.Mistakes[:i] {
			style := slices.IndexFunc(kit.Styles, func(s kit.Style) bool { return first.CanOccurIn(s) && second.CanOccurIn(s) })
			if isPair := style >= 0 && first.Name != kit.None.Name && second.Name != kit.None.Name; isPair {
				all = append(all, pair{kit.Styles[style], first, second})
			}
		}
	}
	return slices.DeleteFunc(all, func(p pair) bool { return !p.isIndependent() })
}

func TestTheCauseComesFirstAndLostDataIsPrintedInFull(t *testing.T) {
	testneeds.OnlyAtNight(t)
	children := newPool(t)
	for _, p := range testneeds.Sample(t, 61, allPairs()) {
		t.Run(strings.ReplaceAll(p.name(), "+", ","), func(t *testing.T) {
			r := playSeeds(t, children, kit.Lock(p.name()), 1, likelyScenarios(kit.Mistake{Likely: p.first.Likely + " " + p.second.Likely})...)
			v := wording.ReviewOf(r, r.Locks()[0])
			printed, findings := terminal.Review(v, terminal.Options{Width: terminal.DefaultWidth}), v.Serious()
			for i, d := range findings {
				isCause := func(other results.Defect) bool { return other.Name == d.After && other.After != d.Name }
				if slices.ContainsFunc(findings[i+1:], isCause) && !d.NeedsNoFault {
					t.Errorf("%s has led to %s, but comes later:\n%s", d.After, d.Name, printed)
				}
				losesData := d.Proof.Harm() == check.WrongData && !d.Proof.NoDamage && len(d.Proof.Faults) <= 1
				if losesData && !strings.Contains(strings.Join(strings.Fields(printed), " "), "cause: "+wording.CauseText(d)) {
					t.Errorf("%s loses data, and has only a line:\n%s", d.Name, printed)
				}
			}
		})
	}
}
