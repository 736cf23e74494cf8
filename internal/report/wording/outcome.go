package wording

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Outcome explains the verdict, and so the exit code. A lock can break and pass, so the
// sentence for a pass says why.
func Outcome(r results.Results) string {
	said, _ := outcome(r)
	return said
}

func outcome(r results.Results) (said string, beginsWithLock bool) {
	switch {
	case r.Verdict == results.Unknown && r.Interrupted:
		return "interrupted: these results are correct but incomplete", false
	case r.Verdict == results.Unknown:
		return "unknown: " + whyUnknown(r), false
	case r.Baseline != nil && r.Verdict == results.Pass:
		return "nothing got worse than the baseline, and no requirement of yours is missed", false
	case r.Baseline != nil:
		return text.Count(len(verdict.ChecksWith(r, results.Failed)), "check") + " failed in the comparison with the baseline", false
	case r.Choice != nil:
		return choiceOutcome(r), false
	case r.Curves != nil:
		return "the curves are complete; they only compare locks, so no lock fails", false
	case r.Verdict == results.Fail && r.Interrupted:
		said, beginsWithLock = whyRunFails(r)
		return said + "; interrupted, so these results are incomplete", beginsWithLock
	case r.Verdict == results.Fail:
		return whyRunFails(r)
	}
	for sc, s := range Cells(r) {
		if s.Compared && isComparison(r) {
			return "a comparison fails no lock for its known defects; for a gate, run `" + Program(r.Made) + " new " + sc.Name + "` and add expect, or use -baseline", false
		}
	}
	return whyRunPasses(r), false
}

func whyUnknown(r results.Results) string {
	if all := verdict.ChecksWith(r, results.NotChecked); len(all) > 0 && r.Baseline == nil && all[0].Kind == results.CheckThreshold {
		return CheckSubject(all[0]) + " was not checked: " + all[0].Reason
	}
	isExpectation := func(c results.Check) bool { return c.Kind == results.CheckExpectation && c.Scenario == "" }
	if i := slices.IndexFunc(r.Checks, isExpectation); i >= 0 {
		return "an expectation was not checked: " + r.Checks[i].Reason
	}
	if r.Baseline != nil {
		return "a check could not be made"
	}
	return "too little evidence"
}

// CapitalOutcome is [Outcome] at the start of a sentence. A lock's name keeps its spelling.
func CapitalOutcome(r results.Results) string {
	said, beginsWithLock := outcome(r)
	if beginsWithLock {
		return said
	}
	return text.Capital(said)
}

// isComparison reports whether several locks ran, and all are built in.
func isComparison(r results.Results) bool { return len(Subjects(r)) == 0 }

func checksOf(r results.Results) string {
	if len(r.Scenarios) > 1 {
		return "the checks"
	}
	return "the scenario's checks"
}

func whyRunFails(r results.Results) (said string, beginsWithLock bool) {
	var reasons, own, builtin []string
	changed := 0
	for _, s := range Cells(r) {
		switch {
		case !FailsByDefects(s):
			if s.Expectation == results.Changed {
				changed++
			}
		case IsOwn(s.Name) && !slices.Contains(own, s.Name):
			own = append(own, s.Name)
		case !IsOwn(s.Name) && !slices.Contains(builtin, s.Name):
			builtin = append(builtin, s.Name)
		}
	}
	if len(builtin) > 0 {
		reasons = append(reasons, whyBuiltinsFail(r, builtin))
	}
	if len(own) == 1 {
		reasons = append(reasons, own[0]+" has "+text.Count(ReviewOf(r, own[0]).findings(), "finding")+" to fix or accept")
	} else if len(own) > 1 {
		reasons = append(reasons, text.List(own)+" are not as expected: they have defects to fix or accept")
	}
	reasons = append(reasons, missedThresholds(r)...)
	beginsWithLock = len(reasons) > 0
	if changed > 0 {
		reasons = append(reasons, checksOf(r)+" fail: "+text.Count(changed, "result")+" not as expected")
	}
	if len(reasons) == 0 {
		return "a lock is broken, and the scenario does not expect that", false
	}
	return strings.Join(reasons, "; "), beginsWithLock
}

// whyBuiltinsFail gives no advice, because these locks are not the user's to fix.
func whyBuiltinsFail(r results.Results, locks []string) string {
	said := Subject(locks, "has", "have") + " defects"
	if slices.ContainsFunc(r.Scenarios, func(sc results.Scenario) bool { return sc.ChangedBy != "" }) {
		return said + " that these settings expose"
	}
	return said + " that the scenario does not expect"
}

func whyRunPasses(r results.Results) string {
	var tested, named, expected, excused, accepted, unknown bool
	for _, s := range Cells(r) {
		broken := s.Guarantee == results.Broken
		tested = tested || s.Guarantee != results.NotApplicable
		if s.IsNamed() || (verdict.Item{Cell: s}).LacksCauses() {
			named, expected = true, expected || broken
			continue
		}
		excused, unknown = excused || broken, unknown || s.UnknownReason != ""
		accepted = accepted || len(DefectsOf("", s)) > 0
	}
	for _, s := range r.Sweeps {
		accepted, excused = accepted || len(s.Accepted) > 0, excused || SweptRuns(s)[results.SweptLimit] > 0
	}
	said := "no lock broke"
	switch {
	case accepted:
		said = "no new defect; accepted defects and known risks do not fail the test"
	case excused:
		said = "no defect found; known risks do not fail the test"
	case expected && isComparison(r):
		return "a comparison: each lock behaved as expected, safe or not"
	case expected:
		return checksOf(r) + " pass: no violation breaks an expectation"
	case !tested:
		said = "nothing was tested: no scenario applies, as expected"
	case named:
		said = checksOf(r) + " pass: as expected, no lock broke"
	}
	if expected {
		said = checksOf(r) + " pass: each violation is expected, accepted, or no defect of the lock"
	}
	if unknown {
		said += "; some results are accepted as unknown"
	}
	return said
}
