package terminal

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// countsTable returns the head of a table of [printer.countsRow]. A narrow terminal gets the
// cost in a block of its own.
func (t *printer) countsTable() table {
	return table{fixed: 1, left: 2, split: 4, right: true, rows: [][]string{
		t.row(dim, "", "", "two", "lost", "sections", "rolled", "extra"),
		t.row(dim, "", "", "holders", "updates", "finished", "back", "lock-out"),
	}}
}

// countsRow returns a lock's line: its result, its counts and its cost.
func (t *printer) countsRow(indent string, sc results.Scenario, s results.Strategy, result string) []string {
	count := func(of func(results.Strategy) wording.Figure, h check.Harm) string {
		f := of(s)
		if f.Value == 0 {
			return f.Text
		}
		if calm, found := wording.FaultFreeCount(s, of); found {
			return t.paint(harmTones[h], f.Text) + " (" + calm.Text + ")"
		}
		return t.paint(harmTones[h], f.Text)
	}
	lost := safeguardMarks[wording.SavedBy(s)] + count(wording.LostUpdates, check.WrongData)
	return []string{
		indent + text.OneLine(s.Name), result, count(wording.Overlaps, check.TwoInside), lost,
		wording.Finished(s).Text, wording.RolledBack(s).Text, wording.ShownLockOut(sc, s).Text,
	}
}

// safeguardMarks stand before a count of 0 lost updates that may mislead.
var safeguardMarks = map[wording.Safeguard]string{wording.Rollback: "*", wording.Timing: "**"}

// countsLegend explains the marks in the rows of [printer.countsRow].
func (t *printer) countsLegend(scenarios ...results.Scenario) {
	if said := bracketsLegend(scenarios); said != "" {
		t.line(t.dim(said))
	}
	for _, by := range wording.Safeguards(scenarios) {
		t.line(t.dim(safeguardMarks[by] + "0: " + by.Note()))
	}
}

// bracketsLegend explains the first count that has another in brackets, or returns "".
func bracketsLegend(scenarios []results.Scenario) string {
	for _, s := range wording.Cells(results.Results{Scenarios: scenarios}) {
		for _, of := range []func(results.Strategy) wording.Figure{wording.Overlaps, wording.LostUpdates} {
			if without, found := wording.FaultFreeCount(s, of); found && of(s).Value > 0 {
				return fmt.Sprintf("%[1]s (%[2]s): %[1]s with the fault, and %[2]s in the same runs without it", of(s).Text, without.Text)
			}
		}
	}
	return ""
}

// result returns the sign and the word for a lock's harm.
func (t *printer) result(s results.Strategy) string {
	h := wording.HarmOf(s)
	return t.paint(harmTones[h], wording.Sign(wording.Mark(s.Guarantee, s.Verdict))+" "+h.String())
}

// locks writes a line for each lock of a single scenario.
func (t *printer) locks(sc results.Scenario) {
	grid := t.countsTable()
	for _, s := range sc.Strategies {
		result := t.result(s)
		if s.Guarantee != results.NotApplicable { // that reason is too long for a column
			result = strings.TrimSpace(result + " " + text.OneLine(wording.Extent(s)))
		}
		if wording.IsOnlyUnexpected(s) {
			result = t.paint(harm, wording.Sign(results.Broken)+" not as expected")
		} else if s.Expectation == results.Changed && !wording.FailsByDefects(s) {
			result += ", " + t.paint(harm, "not as expected")
		}
		grid.rows = append(grid.rows, t.countsRow("", sc, s, result))
	}
	t.table(grid)
	t.countsLegend(sc)
	t.workNotes(sc)
	t.jobCounts(sc, "")
	lockOut := func(s results.Strategy) string { return wording.LockOutText(sc, s) }
	for _, remark := range wording.Remarks(sc, lockOut) {
		t.note(dim, "· "+strings.Join(remark.Names, ", "), remark.Text, "")
	}
	for _, remark := range wording.Remarks(sc, func(s results.Strategy) string { return s.NotApplicable }) {
		if remark.First.Guarantee == results.NotApplicable {
			t.note(dim, "– "+strings.Join(remark.Names, ", "), remark.Text, "")
		}
	}
}

// jobCounts writes the counts of periodic jobs, which have no column.
func (t *printer) jobCounts(sc results.Scenario, lead string) {
	for _, remark := range wording.Remarks(sc, wording.JobCounts) {
		t.note(dim, "· "+lead+strings.Join(remark.Names, ", "), remark.Text, "")
	}
}

// counts writes a line for each lock in each of a few scenarios.
func (t *printer) counts(r results.Results) {
	grid := t.countsTable()
	grid.spans = map[int]string{}
	title := func(line string) {
		grid.spans[len(grid.rows)] = line
		grid.rows = append(grid.rows, make([]string, len(grid.rows[0])))
	}
	for _, sc := range r.Scenarios {
		title(strings.TrimSpace(t.strong(sc.Name) + gap + t.dim(wording.Settings(sc))))
		if fault := wording.FaultText(sc); fault != "" {
			title(gap + t.dim(fault))
		}
		for _, s := range sc.Strategies {
			result := t.result(s)
			if wording.Idle(s) {
				result += t.paint(warn, idle)
			}
			grid.rows = append(grid.rows, t.countsRow(gap, sc, s, result))
		}
	}
	t.table(grid)
	for _, sc := range r.Scenarios {
		t.jobCounts(sc, sc.Name+", ")
	}
	t.countsLegend(r.Scenarios...)
	t.workNotes(r.Scenarios...)
	t.gap()
}

func (t *printer) workNotes(scenarios ...results.Scenario) {
	for _, note := range wording.WorkNotes(results.Results{Scenarios: scenarios}) {
		t.line(text.OneLine(text.Capital(note)), ".")
	}
}

// idle follows the "ok" of a lock that finished no section.
const idle = ", 0 done"

// comparison writes a line for each of many scenarios. Those with the same results stand together.
func (t *printer) comparison(r results.Results) {
	locks, rare := wording.Columns(r)
	byName := map[string]results.Scenario{}
	for _, sc := range r.Scenarios {
		byName[sc.Name] = sc
	}
	rows := [][]string{append([]string{""}, t.row(strong, locks...)...)}
	var sound []string
	for _, p := range wording.Patterns(r, locks) {
		for _, name := range p.Scenarios {
			row := wording.Map(locks, func(lock string) string { return t.brief(wording.FindStrategy(byName[name], lock)) })
			if slices.ContainsFunc(row, func(entry string) bool { return entry != t.harm(check.OK) }) {
				rows = append(rows, append(t.row(plain, name), row...))
			} else {
				sound = append(sound, name)
			}
		}
	}
	if len(rows) > 1 {
		t.line(t.dim("Numbers are mutual-exclusion violations/lost updates."))
		t.table(table{rows: rows, fixed: 1, right: true})
	}
	if len(sound) > 0 {
		t.list("all "+t.harm(check.OK)+gap, sound)
		t.gap()
	}
	for _, lock := range rare {
		t.line(t.strong(lock), " ran in ", text.Count(wording.TallyOf(r, lock).Cells, "scenario"))
		rows = nil
		for sc, s := range wording.Cells(r) {
			if s.Name == lock {
				rows = append(rows, []string{gap + text.OneLine(sc.Name), t.brief(&s)})
			}
		}
		t.table(table{rows: rows, fixed: 1, right: true})
	}
}

// brief returns a lock's two counts, or its result if they do not show it.
func (t *printer) brief(s *results.Strategy) string {
	if s == nil {
		return t.dim("not run")
	}
	switch h, lost := wording.HarmOf(*s), wording.LostUpdates(*s); {
	case h == check.TwoInside && wording.Overlaps(*s).Value > 0, lost.Value > 0:
		return t.paint(harmTones[h], wording.Overlaps(*s).Text+"/"+lost.Text)
	case h == wording.NotApplicable:
		return t.dim("n/a")
	case wording.Idle(*s):
		return t.harm(h) + t.paint(warn, idle)
	default:
		return t.harm(h)
	}
}
