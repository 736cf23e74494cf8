package picture

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/reports/results"
)

func TestSweepDrawsTheWorstSeed(t *testing.T) {
	r := reporttest.Swept(t, t.TempDir(), 3)
	got := mustSay(t, Sweep(r, r.Sweeps[0]), "|token: 1 defect after ", "|1|release-not-retried|", "|deaf|", "Pairs of faults: ", "Gave up: ")
	if _, cells, _ := strings.Cut(got, "|tiny|"); !strings.HasPrefix(cells, "!|~|1|?|") {
		t.Errorf("the cells that do not hold are %.20s, want an accepted defect, a limit, defect 1 and an unknown run", cells)
	}
}

func TestSweepWrapsALongWorkload(t *testing.T) {
	r := reporttest.Swept(t, t.TempDir(), 1)
	w := &r.Sweeps[0].Workloads[0]
	w.Messages = slices.Repeat(w.Messages, 40)
	if got := mustSay(t, Sweep(r, r.Sweeps[0]), "|tiny, continued|"); strings.Count(got, "|!|") != 41 {
		t.Errorf("want the accepted defect in 40 cells and in the legend: %s", got)
	}
}

// The calls of a script share a cell, which must not look better than any of them.
func TestCellOfAScriptShowsItsWorstCall(t *testing.T) {
	g := NewSweepGrid(reporttest.Swept(t, t.TempDir(), 2).Sweeps[0])
	at := slices.IndexFunc(g.Tried, func(f results.SweptFault) bool { return f.Name == "fail-call" })
	for seed, want := range []results.SweepOutcome{results.SweptNotReached, results.SweptDefect} {
		if runs := g.Cells(g.Groups[0].Seeds[seed].Messages[1])[at]; len(runs) != 3 || runs[0].Outcome != want {
			t.Errorf("the cell has %v, want 3 runs, and first one with the outcome %s", runs, want)
		}
	}
}
