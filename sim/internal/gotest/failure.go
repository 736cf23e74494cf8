package gotest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// tell ends the subtest of a scenario. One defect shows in many scenarios, so it fails only the
// first of them, and the others are skipped. The test lists the defects at its end.
func (s *session) tell(t *testing.T, sc results.Scenario) {
	t.Helper()
	cell := sc.Strategies[0]
	if cell.Verdict == results.Pass && cell.Guarantee == results.NotApplicable {
		t.Skip(passed(cell))
	}
	isCase := sc.From() == results.FromGuarantee || sc.From() == results.FromDeclaredWork
	if cell.Verdict == results.Pass && isCase && testflags.Seed > 0 {
		announce(t, sc.Summary+"\n"+passed(cell)+s.steps(cell)) // it replays a limit, whose harm fails no test
		return
	}
	if cell.Verdict == results.Pass {
		t.Log(passed(cell))
		return
	}
	reasons := verdict.FailingCauses(cell)
	if len(reasons) == 0 && holdsMutex(sc) { // its reason names a function, which varies
		reasons = []string{pool.MutexHeld}
	} else if len(reasons) == 0 {
		reasons = []string{reason(cell)}
	}
	if !slices.ContainsFunc(reasons, func(r string) bool { return !slices.Contains(s.reported, r) }) {
		t.Skip("fails as an earlier scenario did: " + strings.Join(reasons, ", "))
	}
	s.reported = append(s.reported, reasons...)
	switch {
	case len(verdict.FailingCauses(cell)) == 0:
		t.Error(text.Lines(reason(cell) + details(cell)))
	case testflags.Seed > 0:
		t.Error(text.Lines(sc.Summary + s.steps(cell) + findings(cell)))
	case testing.Verbose():
		t.Error(strings.Join(reasons, ", "))
	default:
		t.Fail()
	}
}

// passed says why a lock passed.
func passed(cell results.Strategy) string {
	switch {
	case cell.UnknownReason != "":
		return "accepted as unknown: " + cell.UnknownReason
	case cell.Guarantee == results.NotApplicable:
		return "does not apply: " + cell.NotApplicable
	case cell.Guarantee == results.Broken && len(cell.Explained) > 0:
		causes := wording.Map(cell.Explained[0].Causes, func(c results.Cause) string { return c.Name })
		excuse := wording.LimitKind(causes[0]) + ": "
		if slices.ContainsFunc(cell.Explained[0].Causes, func(c results.Cause) bool { return c.Kind != string(cause.Limit) }) {
			excuse = "accepted: "
		}
		return excuse + wording.Result(cell) + ", caused by " + text.List(causes)
	}
	return "passes in " + text.Count(cell.Runs, "run")
}

// reason says why a lock without a known defect did not pass.
func reason(cell results.Strategy) string {
	switch {
	case cell.Verdict == results.Unknown:
		return "unknown, which does not pass: " + cell.UnknownReason
	case len(cell.Mismatches) > 0:
		return cell.Mismatches[0].Text
	}
	return cmp.Or(cell.Harm, "not as expected")
}

func details(cell results.Strategy) string {
	if len(cell.Mismatches) > 0 {
		return "\nreplay: " + cell.Mismatches[0].Replay + findings(cell)
	}
	return findings(cell)
}

// harm names a property with its harm: "wrong data (stale-write)".
func harm(property string) string {
	if h := check.HarmOf(property); h != check.OtherFlaw {
		return fmt.Sprintf("%s (%s)", h, property)
	}
	return property
}

// steps lists all steps of the worst violation and its damage, each on a new line. A star marks a
// step that proves it.
func (s *session) steps(cell results.Strategy) string {
	if cell.History == "" || cell.FirstViolation == nil {
		return ""
	}
	run, err := evidence.Read(s.test.Options.Dir, cell)
	if err != nil {
		return "\n" + err.Error()
	}
	v := cell.FirstViolation
	return "\n" + harm(v.Property) + ": " + v.Violation.Text + "\n" + run.Text()
}

// findings lists the lock's panics, stalls and leaks, each on new lines.
func findings(cell results.Strategy) string {
	var b strings.Builder
	for _, f := range cell.Findings {
		if varies(f) { // conclude says it once
			continue
		}
		fmt.Fprintf(&b, "\n%s: %s\nreplay: %s", f.Class, f.Detail, f.Replay)
		// The stacks of a stall fill pages, and its detail says where it is. A replay shows them.
		if f.Stack != "" && (f.Class != check.StuckTime || testflags.Seed > 0) {
			b.WriteString("\n" + strings.TrimSpace(f.Stack))
		}
	}
	return text.Lines(b.String())
}
