package verdict

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// Checks returns the checks of r. It derives those of older results, which have none.
func Checks(r results.Results) []results.Check {
	if len(r.Checks) > 0 {
		return r.Checks
	}
	return ownChecks(r, true)
}

// ChecksWith returns the checks of r that have a status.
func ChecksWith(r results.Results, status results.CheckStatus) []results.Check {
	return slices.DeleteFunc(slices.Clone(Checks(r)), func(c results.Check) bool { return c.Status != status })
}

var statusOf = map[results.Verdict]results.CheckStatus{results.Pass: results.Passed, results.Fail: results.Failed, results.Unknown: results.NotChecked}

// ownChecks returns the checks of a test without a baseline.
func ownChecks(r results.Results, isFinished bool) (all []results.Check) {
	ran := map[string]bool{}
	for _, sc := range r.Scenarios {
		ran[sc.Name] = true
		for _, cell := range sc.Strategies {
			all = append(all, checkOfCell(sc, cell))
			for _, sentence := range sc.NotRepeated {
				if why, isOfLock := strings.CutPrefix(sentence, cell.Name+" ran "); isOfLock {
					all = append(all, results.Check{Kind: results.CheckExpectation, Strategy: cell.Name, Status: results.NotChecked, Reason: sc.Name + " ran " + why})
				}
			}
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
	if isFinished {
		all = append(all, uncheckedExpectations(r)...)
	}
	incomplete := func(scenario, lock, reason string) {
		all = append(all, results.Check{Kind: results.CheckComplete, Strategy: lock, Scenario: scenario, Status: results.NotChecked, Reason: reason})
	}
	switch {
	case r.Interrupted:
		incomplete("", "", "the test was interrupted")
	case r.Choice != nil:
		all = append(all, checkOfChoice(*r.Choice))
	case r.Curves != nil && hasUnknownPoint(*r.Curves):
		incomplete("", "", "some points have too little evidence")
	case isFinished && len(r.Scenarios) == 0 && r.Curves == nil:
		incomplete("", "", "nothing ran")
	}
	for _, n := range r.NotRun {
		if !ran[n.Scenario] {
			incomplete(n.Scenario, n.Strategy, "nothing ran")
		}
	}
	return all
}

func checkOfChoice(c results.Choice) results.Check {
	switch {
	case c.Chosen != nil:
		return results.Check{Kind: results.CheckChoice, Strategy: c.Chosen.Name, Status: results.Passed, Reason: "it meets the requirements"}
	case len(c.Conflict) > 0:
		return results.Check{Kind: results.CheckChoice, Status: results.Failed, Reason: "no lock meets " + text.List(c.Conflict)}
	}
	return results.Check{Kind: results.CheckChoice, Status: results.NotChecked, Reason: "the leases of some lock are unknown"}
}

// uncheckedExpectations returns a check for each lock of a test that has checked none of the expectations in the user's
// files. For example, the only file names watchdog, and the test has run guarded.
func uncheckedExpectations(r results.Results) (all []results.Check) {
	const firstVersion = 11 // older tests have passed without them
	var files, named, ran []string
	for _, sc := range r.Scenarios {
		isChecked := slices.ContainsFunc(sc.Strategies, func(s results.Strategy) bool { return s.IsNamed() || s.HeldTo != "" })
		if isChecked && sc.File != "" || r.Version < firstVersion {
			return nil
		}
		if len(sc.NotChosen) > 0 {
			files, named = append(files, sc.File), append(named, sc.NotChosen...)
			ran = append(ran, results.Results{Scenarios: []results.Scenario{sc}}.Locks()...)
		}
	}
	distinct := func(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
	reason := "expect in " + text.Some(files) + " names only " + text.Some(distinct(named)) + "; run such a lock, or add this one to expect"
	for _, lock := range distinct(ran) {
		all = append(all, results.Check{Kind: results.CheckExpectation, Strategy: lock, Status: results.NotChecked, Reason: reason})
	}
	return all
}

func hasUnknownPoint(c results.Curves) bool {
	all := c.Locks
	if c.Experiment != nil {
		for _, f := range c.Experiment.Faults {
			all = slices.Concat(all, f.Locks)
		}
	}
	isUnknown := func(p results.CurvePoint) bool { return p.Unknown }
	return slices.ContainsFunc(all, func(l results.Curve) bool { return l.HasUnknownLimit() || slices.ContainsFunc(l.Points, isUnknown) })
}

func checkOfCell(sc results.Scenario, cell results.Strategy) results.Check {
	c := results.Check{Kind: results.CheckDefects, Strategy: cell.Name, Scenario: sc.Name, Status: statusOf[cell.Verdict], Reason: "no open defect"}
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
