package reports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// overview writes the results of several scenarios: a comparison of the locks, and a
// to-do list for each lock that the run is about.
func (t *terminal) overview(r Results) {
	subjects, locks := wording.Subjects(r), wording.LeadNames(r)
	t.headline(wording.Headline(r))
	t.gap()
	t.counts(r)
	many := len(r.Scenarios) > wording.FewScenarios
	if many && len(locks) > 1 {
		t.tallies(r, locks)
	}
	if many && len(subjects) == 0 {
		t.comparison(r)
	}
	for _, lock := range subjects {
		if len(locks) > 1 {
			t.headline(wording.LockHeadline(r, lock))
			t.gap()
		}
		t.todo(r, lock)
	}
	for sc, s := range wording.Cells(r) {
		if s.Verdict != results.Pass && (!slices.Contains(subjects, s.Name) || !todoExplains(s)) {
			t.problems(s, sc.Name+", "+s.Name, "", false)
		}
	}
	t.gap()
	if worst, found := wording.Worst(r); found && !t.o.Steps {
		t.outline(worst.Scenario+", "+worst.Cell.Name, worst.Cell)
		t.command(t.label("replay"), worst.Cell.FirstViolation.Replay)
	}
}

// tallies counts the scenarios of each lock by result.
func (t *terminal) tallies(r Results, locks []string) {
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

// todo writes the results of one lock as a to-do list.
func (t *terminal) todo(r Results, lock string) {
	var tested []wording.Item
	for _, g := range wording.Todo(r, lock) {
		if g.Heading != wording.Skipped {
			tested = append(tested, g.Items...)
		}
		t.line(t.strong(fmt.Sprintf("%s (%d)", g.Heading, len(g.Items))))
		switch g.Heading {
		case wording.Fix, wording.Improve:
			t.fixes(g.Items)
		case wording.Holds:
			t.list(gap, wording.ScenariosOf(g.Items))
		default:
			for _, items := range groupBy(g.Items, t.reason) {
				t.hang(gap, t.reason(items[0].Cell)+":")
				t.list(gap+gap, wording.ScenariosOf(items))
			}
		}
		t.gap()
	}
	if advice := wording.LongLeaseText(r, lock); advice != "" {
		t.note(dim, "· "+lock, advice, "")
	}
	for _, about := range []func(results.Strategy) string{wording.LimitText, wording.UnjudgedText} {
		for _, items := range groupBy(tested, about) {
			where := text.Count(len(items), "scenario")
			if len(items) <= 3 {
				where = text.List(wording.ScenariosOf(items))
			}
			if remark := about(items[0].Cell); remark != "" {
				t.note(dim, "· "+lock+" in "+where, remark, "")
			}
		}
	}
	t.gap()
}

// fixes lists broken cells under the advice that they share.
func (t *terminal) fixes(items []wording.Item) {
	width := widest(items, func(i wording.Item) string { return i.Scenario })
	shown := map[string]bool{} // a lock that panics tends to do so in every scenario
	for _, group := range groupBy(items, wording.RemedyText) {
		t.hang(gap, text.OneLine(cmp.Or(wording.RemedyText(group[0].Cell), "fix the error in the lock's code"))+":")
		for _, item := range group {
			s := item.Cell
			var causes []string
			if f := s.FirstViolation; f != nil {
				causes = append(causes, fmt.Sprintf("%s, seed %d", f.Property, f.Seed))
			}
			findings := slices.DeleteFunc(slices.Clone(s.Findings), func(f results.Finding) bool { return f.Class == check.NotDeterministic })
			for _, f := range findings {
				causes = append(causes, fmt.Sprintf("%s, seed %d", f.Class, f.Seed))
			}
			t.line(gap, gap, pad(text.OneLine(item.Scenario), width), gap, t.harm(wording.TodoHarm(s)), gap,
				t.dim(text.OneLine(strings.Join(slices.Compact(causes), "; "))))
			for _, f := range findings {
				if !shown[f.Class] {
					shown[f.Class] = true
					t.hang(gap+gap+gap, text.OneLine(wording.FindingText(f)))
					t.command(gap+gap+gap, f.Replay)
				}
			}
		}
	}
}

// reason says why a cell is unknown or does not apply. For a broken cell it names the harm,
// and any lock that does less harm.
func (t *terminal) reason(s results.Strategy) string {
	switch h, relief := wording.HarmOf(s), wording.Relief(s); {
	case h == wording.Unknown:
		return text.OneLine(cmp.Or(s.UnknownReason, "too little evidence"))
	case h == wording.NotApplicable:
		return text.OneLine(s.NotApplicable)
	case relief != "":
		return t.harm(h) + " (" + text.OneLine(relief) + ")"
	default:
		return t.harm(h)
	}
}

// todoExplains reports whether the to-do list shows why a cell did not pass. It does not,
// for example, if the lock did better than the scenario expects.
func todoExplains(s results.Strategy) bool {
	switch wording.HeadingOf(s) {
	case wording.Undecided:
		return !wording.Fails(s)
	case wording.Fix:
		return len(s.Mismatches) == 0 || slices.ContainsFunc(s.Mismatches, func(m results.Mismatch) bool {
			return m.Want == "none" && s.Violations[m.Property].Count > 0
		})
	}
	return false
}

func groupBy(items []wording.Item, key func(results.Strategy) string) [][]wording.Item {
	return wording.GroupBy(items, func(i wording.Item) string { return key(i.Cell) })
}
