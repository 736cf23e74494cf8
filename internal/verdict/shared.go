package verdict

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// This file decides under which finding a report prints the damage of a run that has two defects.

// isAlone reports whether a violation has no other defect among its causes, and follows from none.
func isAlone(x results.Explanation, why results.Cause) bool {
	isOther := func(other results.Cause) bool { return isDefect(other) && other.Name != why.Name }
	return why.Follows == "" && !slices.ContainsFunc(x.Causes, isOther)
}

// creditDamage takes sorted findings. If the proof of one has a second defect, and only that one also does the harm
// alone, the damage goes to it, and it comes first.
func creditDamage(findings []results.Defect, seen map[defectID]*sightings) []results.Defect {
	for _, d := range slices.Clone(findings) {
		owner := slices.IndexFunc(findings, func(other results.Defect) bool { return ownsDamageOf(other, d, seen) })
		if owner < 0 {
			continue
		}
		at, cause := slices.IndexFunc(findings, func(other results.Defect) bool { return idOf(other) == idOf(d) }), findings[owner]
		findings[at].Proof = withDamageOf(cause.Name, d.Proof)
		if owner > at {
			findings = slices.Insert(slices.Delete(findings, owner, owner+1), at, cause)
		}
	}
	return findings
}

// ownsDamageOf reports whether the damage in the proof of d belongs under another finding.
func ownsDamageOf(other, d results.Defect, seen map[defectID]*sightings) bool {
	x := d.Proof
	sharesRun := slices.ContainsFunc(x.Causes, func(why results.Cause) bool { return idIn(d.Strategy, why) == idOf(other) })
	if !sharesRun || x.NoDamage || x.Harm() == check.OtherFlaw {
		return false
	}
	// The damage must stay in sight, so it never moves to what a report ranks lower for another reason.
	ranksLower := other.Fails != d.Fails || other.Minor && !d.Minor || other.FlawOf != "" ||
		!other.NeedsNoFault && (d.NeedsNoFault || entryOf(other).Omission)
	doesItAlone := func(d results.Defect) bool {
		mildest, known := seen[idOf(d)].alone[x.Harm()]
		return known && mildest <= triggerOf(x)
	}
	return !ranksLower && doesItAlone(other) && !doesItAlone(d)
}

// withDamageOf returns a proof whose last step names the defect that has its damage.
func withDamageOf(defect string, x results.Explanation) results.Explanation {
	const label = "damage: "
	last := len(x.Outline) - 1
	if last < 0 || len(x.Steps) == 0 || !strings.HasPrefix(x.Outline[last].Text, label) {
		return x
	}
	x.Outline, x.Steps = slices.Clone(x.Outline), slices.Clone(x.Steps) // the cell keeps the whole proof
	x.Outline[last].Text = label + "see " + defect + ", which is in this run too, and also does that harm alone"
	x.Steps[len(x.Steps)-1] = x.Outline[last].String()
	return x
}
