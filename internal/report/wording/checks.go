package wording

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// CheckSubject says what a check is about: "watchdog in expiry".
func CheckSubject(c results.Check) string {
	switch {
	case c.Scenario != "":
		return c.Strategy + " in " + c.Scenario
	case c.Kind == results.CheckThreshold:
		return "the " + c.Name + " threshold of " + c.Strategy
	case c.Kind == results.CheckExpectation:
		return "your expectations for " + c.Strategy
	case c.Strategy != "":
		return "the guarantee of " + c.Strategy
	case c.Kind == results.CheckBaseline:
		return "the comparison with the baseline"
	}
	return "the rest of the test"
}

// CheckText is the subject of a check, and its reason.
func CheckText(c results.Check) string { return text.OneLine(CheckSubject(c) + ": " + c.Reason) }

// CheckLabel says in one word how a check compares with the baseline.
func CheckLabel(c results.Check) string {
	switch {
	case c.Status == results.NotChecked:
		return "unknown"
	case c.Status == results.Failed && c.Kind != results.CheckBaseline:
		return "fails"
	}
	return c.Change
}

// CompareVerdicts orders verdicts, the worst first.
func CompareVerdicts(a, b results.Verdict) int {
	order := []results.Verdict{results.Fail, results.Unknown, results.Pass}
	return slices.Index(order, a) - slices.Index(order, b)
}

// Changes lists the checks that differ from the baseline or do not pass, the worst first.
func Changes(r results.Results) []results.Check {
	changes := slices.DeleteFunc(slices.Clone(r.Checks), func(c results.Check) bool {
		return c.Kind == results.CheckComplete || c.Change == "" && c.Status == results.Passed
	})
	slices.SortStableFunc(changes, func(a, b results.Check) int { return CompareVerdicts(a.Verdict(), b.Verdict()) })
	return changes
}

// Only returns a copy of r with the results and the guarantees that some of the checks are about.
func Only(r results.Results, checks []results.Check) results.Results {
	shown := map[[2]string]bool{}
	for _, c := range checks {
		shown[[2]string{c.Scenario, c.Strategy}] = true
	}
	all := r.Scenarios
	r.Scenarios, r.Sweeps = nil, nil
	for _, sc := range all {
		sc.Strategies = slices.DeleteFunc(slices.Clone(sc.Strategies), func(s results.Strategy) bool { return !shown[[2]string{sc.Name, s.Name}] })
		if len(sc.Strategies) > 0 {
			r.Scenarios = append(r.Scenarios, sc)
		}
	}
	r.Guarantees = slices.DeleteFunc(slices.Clone(r.Guarantees), func(g results.LockGuarantee) bool { return !shown[[2]string{"", g.Strategy}] })
	return r
}

// IsKnown reports whether r has a baseline that shows an open defect too.
func IsKnown(r results.Results, d results.Defect) bool {
	if r.Baseline == nil {
		return false
	}
	for lock, names := range r.Baseline.KnownDefects {
		if LockName(r, lock) == d.Strategy {
			return slices.Contains(names, d.Name)
		}
	}
	return false
}

// NewDefects returns the review of a lock's failed checks, without the defects that the baseline has too.
func NewDefects(r results.Results, lock string) Review {
	v := ReviewOf(Only(r, verdict.ChecksWith(r, results.Failed)), lock)
	v.Open, v.Partial, v.Gone = slices.DeleteFunc(v.Open, func(d results.Defect) bool { return IsKnown(r, d) }), true, nil
	for i, d := range v.Open {
		if !slices.ContainsFunc(v.Open, func(root results.Defect) bool { return root.Name == d.ConsequenceOf }) {
			v.Open[i].ConsequenceOf = ""
		}
	}
	return v
}

// StopText says where a test has stopped, and what has not run.
func StopText(s results.Stop) string {
	return "the test stopped after " + s.After + ", so " + text.List(s.NotRun) + " did not run"
}
