package verdict

import (
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// MayWithhold reports whether [Decide] withholds the findings of a lock that has several keys, of which simrun can
// watch none. With a baseline it does not, because a new defect could hide in a scenario that was unknown before.
func MayWithhold(f Facts, baseline *Baseline) bool { return baseline == nil && !f.Live }

// HasWithheld reports whether the findings of a lock are withheld in a scenario.
func HasWithheld(sc results.Scenario) bool {
	return slices.ContainsFunc(sc.Strategies, func(cell results.Strategy) bool { return cell.Withheld })
}

// needsKey reports whether a cell's findings would be guesses. It is then unknown, and nothing can accept that.
func needsKey(cell results.Strategy, own results.Verdict) bool {
	if own == results.Pass || cell.Probed == nil || cell.Probed.Unwatched == nil {
		return false
	}
	onlyLacksRuns := own == results.Unknown && cell.UnknownRuns == 0 && cell.Missing == ""
	return !onlyLacksRuns
}

func isDeadlock(x results.Explanation) bool {
	return slices.ContainsFunc(x.Causes, func(why results.Cause) bool { return cause.IsOwnOrder(AttributionOf(why)) })
}

// withhold keeps only what is wrong whoever owns a key: a rule of the user's that breaks without a fault, a deadlock
// by the order of the keys, and code that panics, exits or stalls.
func withhold(cell *results.Strategy, own decision, isFaultFree bool) decision {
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
	cell.Withheld, cell.UnknownAfter = true, ""
	cell.JudgeGuarantee(false)
	if slices.ContainsFunc(cell.Explained, Fails) {
		return decision{own.verdict, own.expectation, ""}
	}
	cell.Mismatches = nil
	return decision{results.Unknown, results.NotAsked, cell.Probed.Unwatched.Reason()}
}
