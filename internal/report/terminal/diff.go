package terminal

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// DiffMarkdown implements reports.DiffMarkdown.
func DiffMarkdown(w io.Writer, d results.Diff) error {
	var out strings.Builder
	fmt.Fprintf(&out, "**%s**\n%s", verdict.DiffSummary(d), guaranteeMarkdown(d))
	for i, c := range verdict.ChangedCells(d) {
		if i == 0 {
			out.WriteString("\n| scenario | strategy | was | is | counts |\n| --- | --- | --- | --- | --- |\n")
		}
		is := cellText(c.Is)
		if sign := verdict.ChangeWords[c.Change]; sign != "" {
			is = "**" + sign + ":** " + is
		}
		fmt.Fprintf(&out, "| %s | %s | %s | %s | %s |\n", code(c.Scenario), code(c.Strategy), cellText(c.Was), is, verdict.ShiftsText(c, code))
	}
	notes := verdict.DiffNotes(d, code)
	if why := verdict.WhyUnmatched(d, code); why != "" {
		notes = append(notes, why)
	}
	for i, note := range notes {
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
	t, r := printer{o: o}, verdict.AgainstBaseline(d.New, verdict.Baseline{Path: baseline, Results: d.Old, AcceptUnknown: d.AcceptUnknown})
	t.line()
	t.changes(r)
	t.leftOut(r)
	if o.Exit {
		t.outcome(r.Verdict, wording.Outcome(r))
	}
	return t.flush(w)
}

// code puts a user's text into a code span of a Markdown table, where it cannot be
// markup or mention anybody.
func code(s string) string {
	return "`" + strings.NewReplacer("`", "'", "|", `\|`).Replace(text.OneLine(s)) + "`"
}

// cellText describes the result of a cell.
func cellText(s *results.Strategy) string {
	if s == nil {
		return "–"
	}
	if wording.IsOnlyUnexpected(*s) {
		return wording.Sign(results.Broken) + " not as expected"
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

// guaranteeLines lists the changes of the guarantees, and the thresholds that are not met. Failures come first.
func guaranteeLines(d results.Diff) []verdict.GuaranteeChange {
	all := verdict.GuaranteeChanges(d)
	for _, t := range d.New.Thresholds {
		if t.Verdict() != results.Pass {
			said := "threshold " + wording.ThresholdName(t)
			if t.Status == results.ThresholdUnknown && t.Fix != "" {
				t.Reason += "; " + t.Fix
			}
			all = append(all, verdict.GuaranteeChange{Verdict: t.Verdict(), Word: string(t.Status), Lock: t.Strategy, Text: said, Reason: t.Reason})
		}
	}
	slices.SortStableFunc(all, func(a, b verdict.GuaranteeChange) int { return wording.CompareVerdicts(a.Verdict, b.Verdict) })
	return all
}

func guaranteeMarkdown(d results.Diff) string {
	var out strings.Builder
	for i, c := range guaranteeLines(d) {
		if i == 0 {
			out.WriteString("\n| strategy | guarantee |\n| --- | --- |\n")
		}
		fmt.Fprintf(&out, "| %s | **%s:** %s |\n", code(c.Lock), text.OneLine(c.Word), c.Sentence(code))
	}
	return out.String()
}
