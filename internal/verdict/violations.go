package verdict

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// A history yields violations, aborts and findings. [Rule] knows only violations. An abort is a
// violation of [check.Aborted], and this file converts the findings.

// violationOf converts a finding. If its cause is not known, the violation is unexplained.
func violationOf(f check.Finding) (v check.Violation, known bool) {
	why, known := cause.OfFinding(f)
	return check.Violation{Property: f.Class, Text: f.Detail, Causes: []check.Attribution{why}}, known
}

// propertyOf returns the property whose violations give the causes of a finding.
func propertyOf(class string) string {
	if class == check.FalseAlarm {
		return check.Aborted
	}
	return class
}

// Violations lists one violation of each signature, including aborts and the findings that are
// about the lock. The worst comes first.
func (r *Run) Violations() (all []check.Violation) {
	for _, b := range r.Explained {
		all = append(all, b.First)
	}
	for _, f := range r.Findings {
		listed := r.Breaches[f.Class].Count > 0 || propertyOf(f.Class) == check.Aborted
		if !listed && !check.OfSurroundings(f.Class) {
			v, _ := violationOf(f)
			all = append(all, v)
		}
	}
	slices.SortStableFunc(all, func(a, b check.Violation) int {
		return cmp.Or(check.Compare(a.Property, b.Property), cmp.Compare(a.Signature(), b.Signature()))
	})
	return slices.CompactFunc(all, func(a, b check.Violation) bool { return a.Signature() == b.Signature() })
}

// violations sums a cell's violations by signature, the worst first. It includes the findings whose
// cause is known; [Cell.failsBy] judges the others.
func (c *Cell) violations(findings []results.Finding) (all []results.Breach) {
	for _, b := range c.Explained {
		if len(b.First.Causes) > 0 {
			all = append(all, b)
		}
	}
	for _, f := range findings {
		if v, known := violationOf(check.Finding{Class: f.Class, Detail: f.Detail, Stack: f.Stack, Call: f.Call, Code: f.Code}); known {
			all = append(all, results.Breach{Count: f.Count, Runs: f.Count, FirstSeed: f.Seed, First: v})
		}
	}
	slices.SortStableFunc(all, func(a, b results.Breach) int {
		v, w := a.First, b.First
		return cmp.Or(check.Compare(v.Property, w.Property), cmp.Compare(a.FirstSeed, b.FirstSeed), cmp.Compare(v.Signature(), w.Signature()))
	})
	return all
}

// Explanations returns those of a judged cell. A lock that only a finding without a known cause has
// broken gets one that is unexplained.
func Explanations(cell results.Strategy) []results.Explanation {
	if cell.Guarantee != results.Broken || len(cell.Explained) > 0 {
		return cell.Explained
	}
	return []results.Explanation{Rule(check.Violation{Property: cell.Harm, Causes: unexplained()}, Terms{})}
}

func unexplained() []check.Attribution {
	return []check.Attribution{{Name: string(cause.Unexplained)}}
}
