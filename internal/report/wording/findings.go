package wording

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/libraries"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// fullFindings is how many findings a terminal prints with their proofs.
const fullFindings = 3

// Leading divides findings into those that a terminal prints in full, and the others. A later finding that only one
// scenario shows is among the others, because it often only follows from the first. What does harm without a
// fault, or leads to two holders or wrong data, is always printed in full.
func Leading(findings []results.Defect) (leading, others []results.Defect) {
	for i, d := range findings {
		isGrave := !d.Minor && (d.NeedsNoFault || verdict.BreaksExclusion(d))
		if isSupported := i == 0 || len(d.Scenarios) > 1; isGrave || isSupported && len(leading) < fullFindings {
			leading = append(leading, d)
		} else {
			others = append(others, d)
		}
	}
	return leading, others
}

// CuredText names such a defect. It has a line only if that is not the one of its finding.
func CuredText(d, finding results.Defect) string {
	said := d.Name + ": " + Mistake(d)
	if line := d.OwnLine(); line != "" && line != finding.OwnLine() {
		said += " (" + path.Base(line) + ")"
	}
	return said
}

func (v Review) findings() int { return len(v.Serious()) + len(v.Minor()) + len(v.Flaws()) }

// DefectCount counts the findings: "5 findings, 3 of them minor".
func (v Review) DefectCount() string {
	flaws := v.Flaws()
	if len(flaws) == 0 {
		return v.fixableCount()
	}
	own := "no defect of yours"
	if len(flaws) < len(v.Open) {
		own = v.fixableCount()
	}
	return own + ", and " + text.Count(len(flaws), "flaw") + " of " + flaws[0].FlawOf
}

func (v Review) fixableCount() string {
	minor := len(v.Minor())
	all := len(v.Serious()) + minor
	switch minor {
	case 0:
		return text.Count(all, "finding")
	case all:
		return text.Count(all, "minor finding")
	}
	return text.Count(all, "finding") + ", " + text.Number(minor) + " of them minor"
}

// ProofKey says how to read the defects and their steps.
func (v Review) ProofKey() string {
	work := "."
	if slices.ContainsFunc(v.Open, provedByStock) {
		work = ", and sells one item: it reads the stock, and writes it back less one."
	}
	steps := "A, B, … are clients. Each enters when it has the lock" + work + " The lease is the key's TTL."
	if v.findings() > 1 {
		return "The worst comes first. " + steps
	}
	return steps
}

// provedByStock is false for the proofs of an application or a periodic job, whose clients do other work.
func provedByStock(d results.Defect) bool {
	return d.Proof.Property == "lost-update" || d.Proof.Property == "stale-write"
}

// These lines stand around the defects in a terminal.
const (
	OthersHeading = "These fail the test too. Test again after each fix, because one fix can remove several:"
	MinorHeading  = "Minor defects, which need a rare fault or do little harm:"
	MoreProofs    = "-v prints the steps, the fix and the replay of every defect."
)

// Mistake says what the code behind a defect does wrong.
func Mistake(d results.Defect) string {
	if flaw := libraries.FlawOf(verdict.AttributionOf(d.Cause)).Flaw; flaw != "" && d.FlawOf != "" {
		return flaw
	}
	entry, _ := cause.Lookup(d.Name)
	return cmp.Or(d.Observed, entry.MistakeIn(rule.FormOf(d.Strategy, d.Worker)), entry.Harm)
}

// DefectLine states a defect as a compiler would: "lock.go:34: unchecked-release: the release deletes …".
func DefectLine(d results.Defect) string {
	if d.Source == "" {
		return d.Name + ": " + Mistake(d)
	}
	line := d.OwnLine() + ": " + d.Name + ": " + Mistake(d)
	if in := LibraryText(d); in != "" {
		line += " (in " + in + ")"
	}
	return line
}

// DefectTitle is [DefectLine] with the harm, and where the defect showed.
func DefectTitle(d results.Defect) string {
	where := text.Count(len(d.Scenarios), "scenario")
	if len(d.Scenarios) == 1 {
		where = d.Scenarios[0]
	}
	if d.Kind == string(cause.Limit) {
		where = LimitKind(d.Name) + ", but not allowed in " + where
	}
	if harm := check.Harm(d.Harm); harm != check.OtherFlaw && !d.Minor {
		where = harm.String() + "; " + where
	}
	return fmt.Sprintf("%s (%s)", DefectLine(d), where)
}

// ProofStep is one line of a proof. Time is empty, or padded so that the texts line up.
type ProofStep struct {
	Time, Text string
	IsFrame    bool // of a stack
}

func (s ProofStep) String() string { return s.Time + s.Text }

// Proof returns the steps of a defect, or the lock's calls if it has a stack.
func (v Review) Proof(d results.Defect) []ProofStep {
	if frames := StackFrames(v.Stacks[d.Proof.Property+d.Proof.Replay]); len(frames) > 0 {
		return Map(frames, func(f frame) ProofStep { return ProofStep{"  ", text.OneLine(f.Call + "  " + f.Place), true} })
	}
	if len(d.Proof.Outline) == 0 { // older results have only lines
		return Map(d.Proof.Steps, func(line string) ProofStep {
			return ProofStep{line[:len(line)-len(strings.TrimLeft(line, " "))], text.OneLine(line), false}
		})
	}
	return Map(d.Proof.Outline, func(s results.Step) ProofStep {
		if s.Source != "" {
			s.Text += " (" + path.Base(s.Source) + ")"
		}
		return ProofStep{results.Step{At: s.At}.String(), text.OneLine(s.Text), false}
	})
}

// Note is a labelled line.
type Note struct{ Label, Text string }

// Circumstances says through which lines the request came, and whether the proof has more work than is declared.
func (v Review) Circumstances(d results.Defect) (notes []FixNote) {
	if len(d.Calls) > 0 {
		notes = append(notes, FixNote{Label: "calls", Text: text.OneLine(strings.Join(d.Calls, " → "))})
	}
	if d.LongerWorkMS > 0 {
		notes = append(notes, FixNote{Label: "work", Text: "up to " + ExactMillis(d.LongerWorkMS) + " in this scenario, although you declare " + text.Duration(v.MaxWork)})
	}
	return notes
}

// CauseText says why the proof of a defect ended as it did.
func CauseText(d results.Defect) string { return text.OneLine(cmp.Or(d.Evidence, d.Proof.Text)) }

// FixNote is a labelled line of a fix.
type FixNote struct {
	Label, Text string
	Steps       []string
	IsCommand   bool
}

// Fixes returns the fix of a defect, and what to declare instead if the lock may only seem to have it.
// It returns nothing if the run suggests no fix.
func (v Review) Fixes(d results.Defect) []FixNote {
	if d.Repair == "" {
		return nil
	}
	if d.FlawOf != "" {
		return []FixNote{{Label: "helps", Text: d.Repair}}
	}
	if remedy := v.remedyOfBuiltin(d); remedy != "" {
		return []FixNote{{Label: "fix", Text: remedy}}
	}
	fix := FixNote{Label: "fix", Text: text.OneLine(d.Advice.Summary), Steps: Map(d.Advice.Steps, text.OneLine)}
	if d.Observed != "" {
		fix.Label = "rule"
	}
	if d.Invariant != "" { // the other notes belong to the usual fix
		return []FixNote{fix}
	}
	entry, _ := cause.Lookup(d.Name)
	notes := []FixNote{{Label: "first", Text: v.setupAdvice(d, entry.Fix.First)}, fix, {Label: "caveat", Text: text.OneLine(d.Advice.Condition)}}
	if d.Advice.Example != "" {
		notes = append(notes, FixNote{Label: "code", Text: "simrun explain " + d.Advice.Example, IsCommand: true})
	}
	if r := entry.Rule(d.RuleName); r.Fix == nil || r.BlamesCaller { // it is an alternative only to the entry's fix
		notes = append(notes, FixNote{Label: "or", Text: v.setupAdvice(d, entry.Fix.Instead)})
	}
	return slices.DeleteFunc(notes, func(n FixNote) bool { return n.Text == "" })
}

// DefectLines describes a defect below its title.
func (v Review) DefectLines(d results.Defect) []string {
	lines := Map(v.Proof(d), ProofStep.String)
	for _, n := range slices.Concat(v.Circumstances(d), []FixNote{{Label: "cause", Text: CauseText(d)}}, v.Fixes(d), []FixNote{{Label: "replay", Text: d.Proof.Replay}}) {
		lines = append(lines, fmt.Sprintf("%-8s%s", n.Label+":", n.Text))
		lines = append(lines, Map(n.Steps, func(step string) string { return fmt.Sprintf("%8s- %s", "", step) })...)
	}
	for _, other := range v.CuredWith(d) {
		lines = append(lines, "also:   "+CuredText(other, d))
	}
	return lines
}
