package gotest

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// tell fails the subtest unless the lock passed.
func (s *session) tell(t *testing.T, sc results.Scenario) {
	t.Helper()
	cell := sc.Strategies[0]
	switch cell.Verdict {
	case results.Fail:
		t.Error(s.failure(sc, cell) + findings(cell))
	case results.Pass:
		t.Log(passed(cell) + findings(cell))
	default:
		t.Errorf("unknown, which is no pass: %s%s", cell.UnknownReason, findings(cell))
	}
}

// passed says why a lock passed.
func passed(cell results.Strategy) string {
	runs := text.Count(cell.Runs, "run")
	switch cell.Guarantee {
	case results.NotApplicable:
		return "does not apply: " + cell.NotApplicable
	case results.Broken:
		why := "the scenario expects it"
		if cell.HeldTo != "" {
			why = cell.HeldTo + " is not safe here either"
		}
		return fmt.Sprintf("accepted: %s in %d of %s; %s", harm(cell.Harm), cell.Violations[cell.Harm].Runs, runs, why)
	}
	return "holds in " + runs
}

// harm names a property with its harm: "wrong data (stale-write)".
func harm(property string) string {
	if h := check.HarmOf(property); h != check.OtherFlaw {
		return fmt.Sprintf("%s (%s)", h, property)
	}
	return property
}

// failure says what happened, which lock avoids it, and how to see it again.
func (s *session) failure(sc results.Scenario, cell results.Strategy) string {
	v := cell.FirstViolation
	if v == nil {
		lines := []string{cmp.Or(cell.Harm, "not as expected"), sc.Summary}
		for _, m := range cell.Mismatches {
			lines = append(lines, m.Text, "replay: "+m.Replay)
		}
		return strings.Join(lines, "\n")
	}
	lines := []string{harm(v.Property) + ": " + v.Violation.Text, sc.Summary}
	lines = append(lines, s.steps(cell)...)
	lines = append(lines, "broken: "+broken(cell))
	if cell.AvoidableBy != "" {
		fix := "fix: " + wording.RemedyText(cell)
		if !cell.OwnServer {
			fix += " (" + constructor(cell.AvoidableBy) + ")"
		}
		lines = append(lines, fix)
	}
	return strings.Join(append(lines, "replay: "+v.Replay), "\n")
}

// constructor names the function that makes a reference lock.
func constructor(rung string) string { return "lock.New" + strings.ToUpper(rung[:1]) + rung[1:] }

// broken lists the unexpected violations, the worst first.
func broken(cell results.Strategy) string {
	var all []string
	for _, m := range cell.Mismatches {
		all = append(all, m.Property)
	}
	if len(all) == 0 { // nothing was expected, so every violation counts
		all = slices.Collect(maps.Keys(cell.Violations))
	}
	slices.SortFunc(all, check.Compare)
	for i, name := range all {
		if b, seen := cell.Violations[name]; seen {
			all[i] = fmt.Sprintf("%s in %d of %s", name, b.Runs, text.Count(cell.Runs, "run"))
		}
	}
	return strings.Join(all, ", ")
}

// steps lists the steps of a violation and its damage; a star marks a step that proves it. One
// mistake fails many scenarios, so only the first failure of a property has steps. The replay
// command prints the others, unless the lock cannot be repeated.
func (s *session) steps(cell results.Strategy) []string {
	if cell.History == "" {
		return nil
	}
	h, events, err := history.ReadFile(filepath.Join(s.dir, filepath.FromSlash(cell.History)))
	if err != nil {
		return []string{err.Error()}
	}
	v := cell.FirstViolation.Violation
	x := evidence.Explain(h, events, v)
	if s.narrated[v.Property] && !slices.ContainsFunc(cell.Findings, varies) {
		return []string{"damage: " + x.Damage.Text}
	}
	s.narrated[v.Property] = true
	return []string{x.Text()}
}

// findings lists the lock's panics, stalls and leaks, each on new lines.
func findings(cell results.Strategy) string {
	var b strings.Builder
	for _, f := range cell.Findings {
		if varies(f) { // conclude says it once
			continue
		}
		fmt.Fprintf(&b, "\n%s: %s\nreplay: %s", f.Class, f.Detail, f.Replay)
		if f.Stack != "" {
			b.WriteString("\n" + strings.TrimSpace(f.Stack))
		}
	}
	return b.String()
}
