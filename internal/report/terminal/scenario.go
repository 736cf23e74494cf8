package terminal

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// scenario writes the results of a single scenario: a line for each lock, then the defects of the
// user's lock, or the violation that the page features and its fix.
func (t *printer) scenario(r results.Results) {
	sc := r.Scenarios[0]
	t.line(t.strong(sc.Name+":"), " ", text.OneLine(sc.Summary))
	if fault := wording.FaultText(sc); fault != "" {
		t.line(fault)
	}
	t.line(t.dim(wording.Settings(sc)))
	t.locks(sc)
	listed := func(s results.Strategy) bool {
		return wording.FailsByDefects(s) && slices.Contains(wording.Subjects(r), s.Name)
	}
	shown, found := picture.Featured(sc)
	found = found && !listed(shown)
	replay := ""
	if found {
		replay = shown.FirstViolation.Replay
	}
	for _, s := range sc.Strategies {
		if listed(s) {
			s = withoutDefects(s)
		}
		if isSaidBelow := wording.IsOwn(s.Name) && wording.ReviewOf(r, s.Name).Obstacle().Kind == verdict.Unfit; !isSaidBelow {
			t.problems(s, s.Name, replay, s.Runs == 1 || len(sc.Strategies) == 1)
		}
	}
	for _, remark := range slices.Concat(wording.Remarks(sc, wording.LimitText), wording.Remarks(sc, wording.UnjudgedText)) {
		t.note(dim, "· "+strings.Join(remark.Names, ", "), remark.Text, "")
	}
	t.gap()
	for _, s := range sc.Strategies {
		if !wording.IsOwn(s.Name) && !listed(s) {
			continue
		}
		v := wording.ReviewOf(r, s.Name)
		t.thresholds(v, v.Verdict)
		if t.obstacle(v); !listed(s) {
			continue
		}
		if len(sc.Strategies) > 1 {
			t.line(t.strong(s.Name + " has " + v.DefectCount()))
		}
		t.defects(v, t.o.Details || v.OneScenario())
		t.accept(v)
	}
	sc.Strategies = slices.DeleteFunc(slices.Clone(sc.Strategies), listed)
	if found {
		t.outline(shown.Name, shown)
	}
	fixes, label := wording.Remedies(sc), "fix"
	amongOthers := len(r.Scenarios[0].Strategies) > 1
	for _, fix := range fixes {
		if len(fixes) > 1 || (amongOthers && !slices.Contains(fix.Names, shown.Name)) {
			fix.Text = strings.Join(fix.Names, ", ") + ": " + fix.Text
		}
		t.hang(t.label(label), text.OneLine(fix.Text))
		label = ""
	}
	if found && !t.o.Steps {
		t.command(t.label("replay"), replay)
	}
}

// details writes a scenario's setup, and a table of everything that was counted for each lock.
func (t *printer) details(sc results.Scenario) {
	t.line(t.strong(sc.Name+":"), " ", text.Count(sc.Clients, "client"), ", lease ", wording.ExactMillis(sc.LeaseMS))
	if sc.Client != "" {
		t.hang(t.label("client"), text.OneLine(sc.Client))
	}
	for _, f := range sc.Faults {
		t.hang(t.label("fault"), text.OneLine(f))
	}
	t.gap()
	var rows [][]string
	add := func(head string, entry func(results.Strategy) string) {
		rows = append(rows, append(t.row(dim, head), wording.Map(sc.Strategies, entry)...))
	}
	measured := func(head string, entry func(results.Strategy) string) {
		add(head, func(s results.Strategy) string {
			if s.Runs == s.UnknownRuns { // unusable runs measure nothing
				return t.paint(warn, "?")
			}
			return entry(s)
		})
	}
	add("", func(s results.Strategy) string { return text.OneLine(s.Name) })
	add("as expected", wording.ExpectationText)
	add("runs", func(s results.Strategy) string { return text.Number(s.Runs) })
	for _, p := range wording.Properties(sc.Strategies...) {
		add(p+" (runs)", func(s results.Strategy) string { return t.runsWith(s, p) })
	}
	measured("sections", func(s results.Strategy) string { return text.Number(s.Sections) })
	measured("rolled back", func(s results.Strategy) string { return text.Number(s.Aborted) })
	measured("writes rejected", func(s results.Strategy) string { return text.Number(s.RejectedWrites) })
	measured("wait p50", func(s results.Strategy) string { return wording.Millis(s.Wait.P50) })
	measured("wait p99", func(s results.Strategy) string { return wording.Millis(s.Wait.P99) })
	t.table(table{rows: rows, fixed: 1, right: true})
}

func (t *printer) runsWith(s results.Strategy, property string) string {
	switch {
	case s.Violates(property):
		return t.paint(harmTones[check.HarmOf(property)], wording.ViolationCount(s, property))
	case slices.Contains(s.NotJudged, property):
		return t.paint(dim, "not judged")
	case s.Guarantee == results.Unclear || s.Runs == s.UnknownRuns:
		return t.paint(warn, "?")
	}
	return t.paint(good, "0")
}

// recorded loads the run of a cell's first violation. It returns nil if there is no such
// history; [Write] reports a history that cannot be read.
func (t *printer) recorded(s results.Strategy) *evidence.Run {
	if t.o.Dir == "" {
		return nil
	}
	if run, _ := evidence.Read(t.o.Dir, s); run != nil && run.Violation != nil {
		return run
	}
	return nil
}

// allSteps prints each lock's first violation in full.
func (t *printer) allSteps(sc results.Scenario) {
	for _, s := range sc.Strategies {
		f := s.FirstViolation
		if f == nil {
			continue
		}
		t.line(t.strong(fmt.Sprintf("%s, %s, seed %d:", sc.Name, s.Name, f.Seed)), " ", text.OneLine(s.Spelling(f.Property)+": "+f.Violation.Text))
		if run := t.recorded(s); run != nil {
			for i, step := range run.Steps {
				t.hang(strings.TrimSuffix(step.Line(i+1), step.Text), text.OneLine(step.Text))
			}
			t.damage(strings.TrimSuffix(run.Damage.Line(), run.Damage.Text), run.Damage)
			t.line(t.dim("* these steps prove the violation"))
		}
		t.gap()
	}
}

// outline prints a cell's first violation in a few lines, unless it was printed in full.
func (t *printer) outline(title string, s results.Strategy) {
	if t.o.Steps || t.o.Details {
		return
	}
	defer t.gap()
	f, run := s.FirstViolation, t.recorded(s)
	t.line(t.strong(fmt.Sprintf("%s, seed %d", title, f.Seed)), " ", t.dim("("+text.OneLine(s.Spelling(f.Property))+")"))
	// The steps show wrong data and two inside. Other violations need their sentence.
	if run == nil || check.HarmOf(f.Property).Compare(check.TwoInside) > 0 {
		t.hang(gap, text.OneLine(f.Violation.Text))
	}
	if run == nil {
		return
	}
	at := func(ns int64) string { return t.dim(fmt.Sprintf("%6.1f s", float64(ns)/1e9)) + gap }
	for _, step := range explain.Outline(run.Header, run.Events, f.Violation, run.Damage) {
		t.hang(at(step.At), text.OneLine(step.Text))
	}
	if run.Damage.Harm == check.WrongData {
		t.damage(at(run.Damage.At), run.Damage)
	} else {
		t.damage(t.dim("  damage")+gap, run.Damage)
	}
}

func (t *printer) damage(lead string, d explain.Damage) {
	t.hang(lead, t.paint(harmTones[d.Harm], text.OneLine(d.Text)))
}

// note writes a remark on a cell, and below it the command that shows it.
func (t *printer) note(code tone, head, what, replay string) {
	t.line(t.paint(code, text.OneLine(head)+":"), " ", text.OneLine(what))
	if replay != "" {
		t.command("    ", replay)
	}
}

// problems writes why a cell fails or is unknown. It does not repeat the footer's replay command.
func (t *printer) problems(s results.Strategy, head, footerReplay string, stacks bool) {
	if why := wording.UnknownText(s); why != "" {
		t.note(warn, "? "+head, why, "")
	}
	t.findings(s, head, stacks)
	if blamed := verdict.FailingCauses(s); len(blamed) > 0 && s.Expectation == results.NotAsked {
		t.note(harm, "! "+head, "fails for "+text.List(blamed), "")
	}
	for _, m := range joinMismatches(s) {
		if m.Replay == footerReplay {
			m.Replay = ""
		}
		t.note(harm, "! "+head, m.Text, m.Replay)
	}
}

// findings writes how a lock misbehaved as a program.
func (t *printer) findings(s results.Strategy, head string, stacks bool) {
	for _, f := range s.Findings {
		if f.Class == check.NotDeterministic && !wording.Fails(s) {
			continue // the footer names the lock once
		}
		t.note(harm, "! "+head, wording.FindingText(f), f.Replay)
		if stacks {
			for _, fr := range wording.StackFrames(f.Stack) {
				t.line("    ", text.OneLine(fr.Call), "  ", t.dim(text.OneLine(fr.Place)))
			}
		}
	}
}

// withoutDefects removes from a cell all that the list of its defects reports.
func withoutDefects(s results.Strategy) results.Strategy {
	s.Findings = slices.DeleteFunc(slices.Clone(s.Findings), func(f results.Finding) bool { return wording.ProvesDefect(s, f) })
	s.Mismatches, s.Explained = nil, nil
	return s
}

// joinMismatches merges the forbidden properties that the same runs have violated:
// "overlap, stale-write must not happen, but did in 20 of 20 runs".
func joinMismatches(s results.Strategy) []results.Mismatch {
	type runs struct {
		count  int
		first  uint64
		single string // the property of a mismatch that stays by itself
	}
	alike := wording.GroupBy(s.Mismatches, func(m results.Mismatch) runs {
		if count := s.Violations[m.Property].Runs; m.Want == string(scenarios.None) && count > 0 {
			return runs{count: count, first: m.Seed}
		}
		return runs{single: m.Property}
	})
	return wording.Map(alike, func(all []results.Mismatch) results.Mismatch {
		m := all[0]
		if m.Text = wording.MismatchText(m); len(all) > 1 {
			properties := wording.Map(all, func(m results.Mismatch) string { return s.Spelling(m.Property) })
			m.Text = verdict.ForbiddenText(strings.Join(properties, ", "), s.Violations[m.Property].Runs, s.Runs, m.Seed)
		}
		return m
	})
}
