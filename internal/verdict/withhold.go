package verdict

import (
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/reports/results"
)

// WithholdFindings changes the results of each lock that has several keys, of which simrun can watch none. Its
// findings would be guesses, so a scenario that it does not pass is unknown. Nothing can accept that.
func WithholdFindings(r *results.Results) {
	if !slices.ContainsFunc(r.Scenarios, NeedsWatchedKey) {
		return
	}
	r.Verdict = results.Pass
	for i := range r.Scenarios {
		sc := &r.Scenarios[i]
		sc.Verdict = results.Pass
		for j := range sc.Strategies {
			cell := &sc.Strategies[j]
			if needsKey(*cell) {
				withhold(cell, len(sc.Faults) == 0)
			}
			sc.Verdict = sc.Verdict.Worse(cell.Verdict)
		}
		r.Verdict = r.Verdict.Worse(sc.Verdict)
	}
	r.Defects = DefectsWithCode(*r)
}

// NeedsWatchedKey reports whether [WithholdFindings] applies to a scenario, or has done so.
func NeedsWatchedKey(sc results.Scenario) bool { return slices.ContainsFunc(sc.Strategies, needsKey) }

func needsKey(cell results.Strategy) bool {
	if cell.Verdict == results.Pass || cell.Probed == nil || cell.Probed.Unwatched == nil {
		return false
	}
	onlyLacksRuns := cell.Verdict == results.Unknown && cell.UnknownRuns == 0 && cell.Missing == "" && !cell.Withheld
	return !onlyLacksRuns
}

func isDeadlock(x results.Explanation) bool {
	return slices.ContainsFunc(x.Causes, func(why results.Cause) bool { return cause.IsOwnOrder(AttributionOf(why)) })
}

// withhold keeps only what is wrong whoever owns a key: a rule of the user's that breaks without a fault, a deadlock
// by the order of the keys, and code that panics, exits or stalls.
func withhold(cell *results.Strategy, isFaultFree bool) {
	needsOwner := func(property string) bool {
		if property == check.BrokenRule {
			return !isFaultFree
		}
		return !slices.Contains([]string{"panic", "died", check.StuckTime}, property) && !check.OfSurroundings(property)
	}
	cell.Explained = slices.DeleteFunc(cell.Explained, func(x results.Explanation) bool { return needsOwner(x.Property) && !isDeadlock(x) })
	isGuess := func(property string) bool {
		return needsOwner(property) && !slices.ContainsFunc(cell.Explained, func(x results.Explanation) bool { return x.Property == property })
	}
	cell.Mismatches = slices.DeleteFunc(cell.Mismatches, func(m results.Mismatch) bool { return isGuess(m.Property) })
	cell.Findings = slices.DeleteFunc(cell.Findings, func(f results.Finding) bool { return isGuess(f.Class) })
	maps.DeleteFunc(cell.Violations, func(property string, _ results.Breach) bool { return isGuess(property) })
	if first := cell.FirstViolation; first != nil && isGuess(first.Property) {
		cell.FirstViolation = nil
	}
	cell.Harm, cell.HarmRuns, cell.BrokenRuns, cell.WithoutFaults = "", nil, 0, nil
	cell.AvoidableBy, cell.Inherent, cell.InherentCode = "", "", ""
	cell.Withheld, cell.UnknownReason, cell.UnknownAfter = true, "", ""
	cell.JudgeGuarantee(false)
	if !slices.ContainsFunc(cell.Explained, Fails) {
		cell.Mismatches = nil
		cell.Verdict, cell.Expectation = results.Unknown, results.NotAsked
		cell.UnknownReason = cell.Probed.Unwatched.Reason()
	}
}
