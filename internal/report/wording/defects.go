package wording

import (
	"slices"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Review puts a [verdict.Review] into words.
type Review struct {
	verdict.Review
	Remarks []string // that only the caller knows
}

// ReviewOf sums up the results of one lock.
func ReviewOf(r results.Results, lock string) Review {
	return Review{Review: verdict.ReviewOf(r, lock)}
}

// FailsByDefects reports whether the list of defects says all about a cell's failure.
func FailsByDefects(cell results.Strategy) bool {
	return !cell.IsNamed() && len(verdict.FailingCauses(cell)) > 0
}

// DefectsOf lists the defects that a lock showed in one scenario.
func DefectsOf(scenario string, s results.Strategy) []results.Defect {
	return verdict.DefectsIn(results.Scenario{Name: scenario, Strategies: []results.Strategy{s}})
}

// ProvesDefect reports whether a finding is the proof of a defect that fails the cell.
func ProvesDefect(s results.Strategy, f results.Finding) bool {
	return slices.ContainsFunc(DefectsOf("", s), func(d results.Defect) bool { return d.Fails && d.Proof.Property == f.Class })
}
