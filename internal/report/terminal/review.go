package terminal

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Review returns the review of one lock for go test: its headline, and all that the command line says of it.
func Review(v wording.Review, o Options) string {
	t := printer{o: o}
	t.line("the lock ", v.Headline())
	t.gap()
	mayAccept := t.assessment(v)
	t.advice(v, "")
	t.stop(v.Stopped)
	if t.gap(); mayAccept {
		t.accept(v)
	}
	return strings.TrimRight(t.out.String(), "\n")
}

// Findings returns the findings of single runs of one lock, each with its line, steps, fix and replay.
// It is empty if there are none.
func Findings(runs []results.Scenario, o Options) string {
	if len(runs) == 0 {
		return ""
	}
	t := printer{o: o, single: true}
	for _, sc := range runs {
		t.findings(withoutDefects(sc.Strategies[0]), sc.Name, true)
	}
	t.gap()
	t.defects(wording.ReviewOf(results.Results{Scenarios: runs}, runs[0].Strategies[0].Name), true)
	return t.out.String()
}

// review writes the defects of a lock and how to accept them, or else the risks that remain.
func (t *printer) review(v wording.Review) {
	if t.assessment(v) {
		t.accept(v)
	}
}

// assessment writes the guarantee, the obstacle, or the defects and risks. It reports whether it got to the last.
func (t *printer) assessment(v wording.Review) (mayAccept bool) {
	t.guarantee(v)
	if t.thresholds(v, v.Verdict); v.Guarantee != nil && !t.o.Details {
		return false
	}
	t.obstacle(v)
	t.defects(v, t.o.Details || v.OneScenario())
	if v.Obstacle().Kind != verdict.NoObstacle && !t.o.Details {
		return false // the rest only follows from it
	}
	for _, g := range v.Groups() {
		if g.Fails || t.o.Details || v.Passes() && !g.Detail {
			t.group(g)
		}
	}
	return true
}

func (t *printer) obstacle(v wording.Review) {
	for line := range strings.Lines(v.ObstacleText()) {
		if said := text.OneLine(strings.TrimSpace(line)); strings.HasPrefix(line, wording.CodeIndent) {
			t.command(gap, said)
		} else {
			t.line(t.paint(warn, said))
		}
	}
	t.gap()
}

// advice writes a labelled line for each remark on a lock. lead begins each, if several locks ran.
func (t *printer) advice(v wording.Review, lead string) {
	for _, note := range v.Advice(t.o.Details) {
		t.hang(t.label(note.Label), text.OneLine(lead+note.Text))
	}
}

// defects writes the leading findings in full, and one line for each other. With all, it writes each in full.
func (t *printer) defects(v wording.Review, all bool) {
	leading, others := wording.Leading(v.Serious())
	minor := v.Minor()
	if all {
		leading, others, minor = append(v.Serious(), minor...), nil, nil
	} else if len(leading) == 0 {
		leading, minor = wording.Leading(minor)
	}
	losesData := func(d results.Defect) bool { return d.LosesData }
	leading = append(leading, slices.DeleteFunc(slices.Clone(minor), func(d results.Defect) bool { return !losesData(d) })...)
	minor = slices.DeleteFunc(minor, losesData)
	if slices.ContainsFunc(leading, func(d results.Defect) bool { return len(d.Proof.Outline) > 0 }) {
		t.hang("", t.dim(v.ProofKey()))
		t.gap()
	}
	for _, d := range leading {
		t.defect(v, d)
		t.gap()
	}
	t.defectLines(v, wording.OthersHeading, others)
	t.defectLines(v, wording.MinorHeading, minor)
	if len(others)+len(minor) > 0 {
		t.line(t.dim(wording.MoreProofs))
	}
	t.gap()
	t.flaws(v)
}

func (t *printer) defectLines(v wording.Review, heading string, defects []results.Defect) {
	if len(defects) > 0 {
		t.gap()
		t.line(t.strong(heading))
	}
	for _, d := range defects {
		t.line(text.OneLine(wording.DefectLine(d)))
		t.cured(v, d)
	}
}

// stop says what a stopped test has left out. s may be nil.
func (t *printer) stop(s *results.Stop) {
	if s == nil {
		return
	}
	said := text.OneLine(wording.StopText(*s))
	if s.Command == "" {
		t.hang(t.label("skipped"), said)
		return
	}
	t.hang(t.label("skipped"), said+". To run everything:")
	t.command(t.label(""), s.Command)
}

// flaws writes one line for each flaw of a library. A replay, which has one scenario, shows their proofs.
func (t *printer) flaws(v wording.Review) {
	for i, d := range v.Flaws() {
		if i == 0 {
			t.line(t.strong(text.OneLine(v.FlawsHeading()) + ":"))
		}
		if t.o.Details || v.OneScenario() || d.LosesData {
			t.defect(v, d)
			t.gap()
		} else {
			t.line(text.OneLine(wording.FlawLine(d)))
		}
	}
	t.gap()
}

func (t *printer) defect(v wording.Review, d results.Defect) {
	title := wording.DefectLine(d)
	switch isLimit := d.Kind == string(cause.Limit); {
	case isLimit && t.single:
		title += " (" + wording.LimitKind(d.Name) + ")"
	case isLimit || t.o.Details:
		title = wording.DefectTitle(d)
	}
	t.line(t.paint(harmTones[check.Harm(d.Harm)], text.OneLine(title)))
	label := func(name string) string { return gap + t.label(name+":") }
	for _, step := range v.Proof(d) {
		if step.IsFrame {
			t.command(gap+step.Time, step.Text)
		} else {
			t.hang(gap+t.dim(step.Time), step.Text)
		}
	}
	for _, note := range v.Circumstances(d) {
		t.hang(label(note.Label), note.Text)
	}
	t.hang(label("cause"), wording.CauseText(d))
	for _, note := range v.Fixes(d) {
		if note.IsCommand {
			t.command(label(note.Label), note.Text)
		} else {
			t.hang(label(note.Label), note.Text)
		}
		for _, step := range note.Steps {
			t.hang(gap+t.label("")+"- ", step)
		}
	}
	t.command(label("replay"), d.Proof.Replay)
	t.cured(v, d)
}

func (t *printer) cured(v wording.Review, d results.Defect) {
	for _, other := range v.CuredWith(d) {
		t.hang(gap+t.label("also:"), text.OneLine(wording.CuredText(other, d)))
	}
}

// accept writes the commands of a baseline, and the line that accepts the open defects.
func (t *printer) accept(v wording.Review) {
	for _, step := range v.BaselineSteps() {
		t.line(t.strong(step.Label + ":"))
		t.command(gap, step.Text)
	}
	t.gap()
	const most = 20 // a longer list is of no use: nearly every scenario fails
	switch where, line := v.AcceptLine(); {
	case line == "":
	case len(v.ToAccept()) > most && !t.o.Details:
		first := "Fix the first defect"
		if len(v.Open) == 0 {
			first = "Remove the reason for the unknown results"
		}
		t.line(first + ", and test again. -v prints the line that accepts all this.")
	default:
		t.line(t.strong(where + ":"))
		t.command(gap, line)
	}
	t.gap()
}

// group writes the rows of a group that say more than the headline does.
func (t *printer) group(g wording.Group) {
	rows := slices.DeleteFunc(g.Rows, func(row wording.Row) bool { return row.Harm == check.OK })
	if len(rows) > 0 {
		t.line(t.strong(g.Heading + ":"))
	}
	for _, row := range rows {
		said := cmp.Or(row.Text, row.Harm.String()) // as for "ok, 0 done"
		switch {
		case row.Harm == wording.Unknown:
			said += " (" + text.Some(row.Scenarios) + ")"
		case g.Fails || g.Detail || t.o.Details:
			said += " (" + text.FewScenarios(row.Scenarios) + ")"
		}
		if row.Name == "" {
			t.hang(gap, text.OneLine(strings.TrimSpace(said)))
			continue
		}
		t.line(gap, t.paint(harmTones[row.Harm], text.OneLine(row.Name)), ": ", text.OneLine(said))
		if row.Help != "" {
			t.hang(gap+gap+t.dim("what helps: "), text.OneLine(row.Help))
		}
	}
	t.gap()
}
