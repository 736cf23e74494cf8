package terminal

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// DiffMarkdown implements reports.DiffMarkdown.
func DiffMarkdown(w io.Writer, d results.Diff) error {
	var out strings.Builder
	fmt.Fprintf(&out, "**%s**\n%s", diffSummary(d), guaranteeMarkdown(d))
	for i, c := range changedCells(d) {
		if i == 0 {
			out.WriteString("\n| scenario | strategy | was | is | counts |\n| --- | --- | --- | --- | --- |\n")
		}
		is := cellText(c.Is)
		if sign := changeWords[c.Change]; sign != "" {
			is = "**" + sign + ":** " + is
		}
		fmt.Fprintf(&out, "| %s | %s | %s | %s | %s |\n", code(c.Scenario), code(c.Strategy), cellText(c.Was), is, shiftsText(c, code))
	}
	for i, note := range diffNotes(d, code) {
		if i == 0 {
			out.WriteByte('\n')
		}
		fmt.Fprintf(&out, "- %s\n", note)
	}
	_, err := io.WriteString(w, out.String())
	return err
}

// Diff implements reports.TerminalDiff.
func Diff(w io.Writer, baseline string, d results.Diff, o Options) error {
	t := printer{o: o}
	missing, verdict := d.Count(results.Removed), d.Verdict()
	d.Cells = slices.DeleteFunc(slices.Clone(d.Cells), func(c results.CellDiff) bool { return c.Change == results.Removed })
	t.line()
	t.line("compared with ", text.OneLine(baseline), ": ", diffSummary(d))
	t.guaranteeDiff(d)
	for _, c := range changedCells(d) {
		t.line(fmt.Sprintf("  %-7s %s %s  %s → %s", changeWords[c.Change], text.OneLine(c.Scenario), text.OneLine(c.Strategy),
			cellText(c.Was), cellText(c.Is)))
		if counts := shiftsText(c, text.OneLine); counts != "" {
			t.hang(pad("", 10), counts)
		}
	}
	notes := diffNotes(d, text.OneLine)
	if missing > 0 { // not a change: the run may cover only some scenarios
		notes = append(notes, fmt.Sprintf("results that are only in the baseline, not in this run: %d", missing))
	}
	if n := len(slices.DeleteFunc(slices.Clone(d.Cells), func(c results.CellDiff) bool { return !c.StaysUnknown() })); n > 0 {
		remedy := "-accept-unknown lets that pass"
		if d.AcceptUnknown {
			remedy = "accepted"
		}
		notes = append(notes, "unknown, as in the baseline: "+text.Count(n, "result")+"; "+remedy)
	}
	for _, note := range notes {
		t.line("  ", note)
	}
	if o.Exit && d.GuaranteeVerdict() == results.Fail {
		t.outcome(verdict, guaranteeLead(d))
	} else if o.Exit {
		t.outcome(verdict, baselineOutcomes[verdict])
	}
	return t.flush(w)
}

// baselineOutcomes explain the exit code of a run with a baseline.
var baselineOutcomes = map[results.Verdict]string{
	results.Pass:    "nothing got worse than the baseline; with a baseline, only that decides",
	results.Fail:    "something got worse than the baseline",
	results.Unknown: "unknown: too little evidence to compare with the baseline",
}

// code puts a user's text into a code span of a Markdown table, where it cannot be
// markup or mention anybody.
func code(s string) string {
	return "`" + strings.NewReplacer("`", "'", "|", `\|`).Replace(text.OneLine(s)) + "`"
}

var changeWords = map[results.Change]string{
	results.Worse: "worse", results.Better: "better", results.Otherwise: "changed", results.Replaced: "differs", results.Added: "new",
}

func changedCells(d results.Diff) []results.CellDiff {
	return slices.DeleteFunc(slices.Clone(d.Cells), func(c results.CellDiff) bool { return c.Change == results.Unchanged })
}

// diffSentence counts the changes: "1 result got worse, 2 got better, 99 are unchanged".
func diffSentence(d results.Diff) string {
	var parts []string
	for _, p := range []struct {
		change    results.Change
		one, many string
	}{
		{results.Worse, "got worse", "got worse"},
		{results.Better, "got better", "got better"},
		{results.Otherwise, "changed", "changed"},
		{results.Replaced, "has a changed scenario", "have a changed scenario"},
		{results.Added, "is new", "are new"},
		{results.Removed, "is gone", "are gone"},
		{results.Unchanged, "is unchanged", "are unchanged"},
	} {
		n, verb := d.Count(p.change), p.many
		switch {
		case n == 0:
			continue
		case n == 1:
			verb = p.one
		}
		count := text.Number(n)
		if len(parts) == 0 {
			count = text.Count(n, "result")
		}
		parts = append(parts, count+" "+verb)
	}
	counts := strings.Join(parts, ", ")
	if d.Comparable() {
		return counts + "."
	}
	if counts != "" {
		counts = ": " + counts
	}
	return "nothing to compare, since no result is in both" + counts + "."
}

// shiftsText lists the counts that changed: "overlap 40 → 99". name formats the name of a property.
func shiftsText(c results.CellDiff, name func(string) string) string {
	if len(c.Shifts) == 0 {
		return ""
	}
	counts := wording.Map(c.Shifts, func(s results.Shift) string {
		count := fmt.Sprintf("%s %s → %s", name(s.Name), text.Number(s.Was), text.Number(s.Is))
		if s.Change == results.Otherwise && s.Name != results.FinishedSections {
			count += " (may be chance)"
		}
		return count
	})
	runs := text.Count(c.Is.Runs, "run")
	if c.Was.Runs != c.Is.Runs {
		runs = text.Number(c.Was.Runs) + " → " + runs
	}
	return "in " + runs + ": " + strings.Join(counts, ", ")
}

// cellText describes the result of a cell.
func cellText(s *results.Strategy) string {
	if s == nil {
		return "–"
	}
	out := wording.Sign(s.Guarantee) + " " + wording.HarmOf(*s).String()
	switch s.Expectation {
	case results.AsExpected:
		out += "; as expected"
	case results.Changed:
		out += "; not as expected"
	}
	return out
}

// diffNotes lists other differences that may explain the changes.
func diffNotes(d results.Diff, name func(string) string) (notes []string) {
	version := func(r results.Results) string {
		if r.Made == nil {
			return "unknown"
		}
		return r.Made.Simrun
	}
	differ := func(what, was, is string) {
		if was != is {
			notes = append(notes, fmt.Sprintf("%s: %s → %s", what, name(was), name(is)))
		}
	}
	notes = guaranteeNotes(d, name)
	differ("version of simrun", version(d.Old), version(d.New))
	differ("mode", d.Old.Mode, d.New.Mode)
	var changed []string
	for _, c := range changedCells(d) {
		if c.ScenarioChanged && !slices.Contains(changed, name(c.Scenario)) {
			changed = append(changed, name(c.Scenario))
		}
	}
	if len(changed) > 0 {
		notes = append(notes, "the scenario itself changed since the baseline: "+wording.Some(changed))
	}
	if fewer := fewerRuns(d); fewer > 0 {
		notes = append(notes, text.Count(fewer, "result")+" had fewer runs than before, so rare violations may be missing")
	}
	if d.Old.Interrupted {
		notes = append(notes, "the earlier run was interrupted: it is not complete")
	}
	if d.New.Interrupted {
		notes = append(notes, "the later run was interrupted: it is not complete")
	}
	return notes
}

func fewerRuns(d results.Diff) (n int) {
	for _, c := range d.Cells {
		if c.Was != nil && c.Is != nil && c.Is.Runs < c.Was.Runs {
			n++
		}
	}
	return n
}
