package verdict

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// Decide lists the checks of a finished test, and sets its verdict. The exit code and all reports only show that.
// baseline may be nil. It changes no lock's own result, so r can be the next baseline.
func Decide(r *results.Results, baseline *Baseline) {
	r.RequireTested(slices.DeleteFunc(r.Locks(), lockinfo.IsBuiltin)...)
	r.Checks, r.LeftOut = ownChecks(*r), leftOutExpectations(*r)
	if baseline != nil {
		baseline.apply(r)
	}
	r.Verdict = results.Pass
	for _, c := range r.Checks {
		r.Verdict = r.Verdict.Worse(c.Verdict())
	}
}

// Checks returns the checks of r. It derives those of older results, which have none.
func Checks(r results.Results) []results.Check {
	if len(r.Checks) > 0 {
		return r.Checks
	}
	return ownChecks(r)
}

// ChecksWith returns the checks of r that have a status.
func ChecksWith(r results.Results, status results.CheckStatus) []results.Check {
	return slices.DeleteFunc(slices.Clone(Checks(r)), func(c results.Check) bool { return c.Status != status })
}

// OfLock returns the verdict on one lock so far, regardless of a baseline.
func OfLock(r results.Results, lock string) results.Verdict {
	v := results.Pass
	for _, c := range ownChecks(r) {
		if c.Strategy == lock {
			v = v.Worse(c.Verdict())
		}
	}
	return v
}

// OfAgreement is unknown if virtual and live runs differ so much that neither is evidence.
func OfAgreement(a results.Agreement) results.Verdict {
	const enough = 0.95
	if a.Share() < enough {
		return results.Unknown
	}
	return results.Pass
}

var statusOf = map[results.Verdict]results.CheckStatus{results.Pass: results.Passed, results.Fail: results.Failed, results.Unknown: results.NotChecked}

// ownChecks returns the checks of a test without a baseline.
func ownChecks(r results.Results) (all []results.Check) {
	ran := map[string]bool{}
	for _, sc := range r.Scenarios {
		ran[sc.Name] = true
		for _, cell := range sc.Strategies {
			all = append(all, checkOfCell(sc.Name, cell))
		}
	}
	for _, t := range r.Thresholds {
		if t.Status != results.ThresholdNotChecked || t.Requested {
			all = append(all, results.Check{
				Kind: results.CheckThreshold, Strategy: t.Strategy, Name: t.Name,
				Status: statusOf[t.Verdict()], Reason: cmp.Or(t.Reason, "the guarantee meets it"), Replay: t.Replay,
			})
		}
	}
	incomplete := func(scenario, lock, reason string) {
		all = append(all, results.Check{Kind: results.CheckComplete, Strategy: lock, Scenario: scenario, Status: results.NotChecked, Reason: reason})
	}
	if r.Interrupted {
		incomplete("", "", "the test was interrupted")
	} else if len(r.Scenarios) == 0 {
		incomplete("", "", "nothing ran")
	}
	for _, n := range r.NotRun {
		if !ran[n.Scenario] {
			incomplete(n.Scenario, n.Strategy, "nothing ran")
		}
	}
	return all
}

func checkOfCell(scenario string, cell results.Strategy) results.Check {
	c := results.Check{Kind: results.CheckDefects, Strategy: cell.Name, Scenario: scenario, Status: statusOf[cell.Verdict], Reason: "no open defect"}
	if cell.IsNamed() {
		c.Kind, c.Reason = results.CheckExpectation, "as expected"
	}
	switch {
	case cell.Verdict == results.Fail:
		c.Reason, c.Replay = whyFails(cell)
	case cell.Verdict == results.Unknown:
		c.Reason = cmp.Or(cell.UnknownReason, "too little evidence")
	case cell.UnknownReason != "":
		c.Reason = "accepted as unknown: " + cell.UnknownReason
	case cell.Guarantee == results.NotApplicable:
		c.Reason = "does not apply: " + cell.NotApplicable
	}
	return c
}

func whyFails(cell results.Strategy) (reason, replay string) {
	proof := slices.IndexFunc(cell.Explained, Fails)
	switch {
	case len(cell.Mismatches) > 0 && (cell.IsNamed() || proof < 0):
		m := cell.Mismatches[0]
		return cmp.Or(m.Reason, m.Text, m.Property+" is not as expected"), m.Replay
	case proof >= 0:
		return "it has " + text.List(FailingCauses(cell)), cell.Explained[proof].Replay
	case len(cell.Findings) > 0:
		return cell.Findings[0].Class + ": " + cell.Findings[0].Detail, cell.Findings[0].Replay
	}
	return "the lock is broken", ""
}

// FailingCauses names the causes that fail a cell.
func FailingCauses(cell results.Strategy) (names []string) {
	for _, x := range cell.Explained {
		for _, c := range x.Causes {
			if c.Fails && !slices.Contains(names, c.Name) {
				names = append(names, c.Name)
			}
		}
	}
	return names
}

// leftOutExpectations names the user's expectations whose locks did not run.
func leftOutExpectations(r results.Results) (all []string) {
	for _, sc := range r.Scenarios {
		if len(sc.NotChosen) == 0 {
			continue
		}
		said := "no expectation of " + sc.Name + " was checked"
		if slices.ContainsFunc(sc.Strategies, func(s results.Strategy) bool { return len(s.Expected) > 0 }) {
			said = "some expectations of " + sc.Name + " were not checked"
		}
		all = append(all, said+", because "+text.List(sc.NotChosen)+" did not run")
	}
	return all
}

// HasSeriousFailure reports whether the results so far fail for more than minor defects. A test in stages then ends.
func HasSeriousFailure(r results.Results) bool {
	failsWithoutCause := func(cell results.Strategy) bool { return cell.Verdict == results.Fail && len(FailingCauses(cell)) == 0 }
	for _, sc := range r.Scenarios {
		if slices.ContainsFunc(sc.Strategies, failsWithoutCause) {
			return true
		}
	}
	isSerious := func(d results.Defect) bool { return d.Fails && !d.Minor && d.ConsequenceOf == "" }
	return r.Verdict == results.Fail && slices.ContainsFunc(Defects(r), isSerious)
}
