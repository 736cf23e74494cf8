package terminal

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// overview writes the results of several scenarios: a comparison of the locks, and the
// defects of each lock that the run is about.
func (t *printer) overview(r results.Results) {
	subjects, locks := wording.Subjects(r), wording.LeadNames(r)
	t.gap()
	many := len(r.Scenarios) > results.FewScenarios
	if !many && t.showsCounts(r) {
		t.counts(r)
	}
	if many && len(locks) > 1 {
		t.tallies(r, locks)
	}
	if many && len(subjects) == 0 {
		t.comparison(r)
	}
	for _, lock := range subjects {
		if len(locks) > 1 {
			g, sentence := wording.LockHeadline(r, lock)
			t.headline(wording.Mark(g, verdict.OfLock(r, lock)), sentence)
			t.gap()
		}
		t.review(wording.ReviewOf(r, lock))
		t.gap()
	}
	for sc, s := range wording.Cells(r) {
		reviewed := slices.Contains(subjects, s.Name) && (wording.FailsByDefects(s) || !wording.Fails(s))
		if s.Verdict != results.Pass && !reviewed {
			t.problems(s, sc.Name+", "+s.Name, "", false)
		}
	}
	t.gap()
	worst, found := wording.Worst(r)
	proved := slices.Contains(subjects, worst.Cell.Name) && len(worst.Cell.Explained) > 0 && !worst.Cell.IsNamed()
	if found && !proved && !t.o.Steps {
		t.outline(worst.Scenario+", "+worst.Cell.Name, worst.Cell)
		t.command(t.label("replay"), worst.Cell.FirstViolation.Replay)
	}
}

// showsCounts reports whether the counts are the point of a run. After a test of the user's lock alone,
// they would only push its defects off the screen.
func (t *printer) showsCounts(r results.Results) bool {
	return t.o.Details || len(r.Scenarios) == 1 || len(wording.StrategyNames(r)) > 1 || len(wording.OwnLocks(r)) == 0
}

// tallies counts the scenarios of each lock by result.
func (t *printer) tallies(r results.Results, locks []string) {
	rows := [][]string{t.row(dim, "worst result")}
	var tallies []wording.Tally
	for _, lock := range locks {
		rows, tallies = append(rows, t.row(plain, lock)), append(tallies, wording.TallyOf(r, lock))
	}
	for _, h := range wording.Harms {
		if !slices.ContainsFunc(tallies, func(n wording.Tally) bool { return n.Harms[h] > 0 }) {
			continue
		}
		rows[0] = append(rows[0], t.harm(h))
		for i, n := range tallies {
			rows[i+1] = append(rows[i+1], text.Number(n.Harms[h]))
		}
	}
	t.table(table{rows: rows, fixed: 1, right: true})
}
