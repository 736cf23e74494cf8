package verdict

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/reports/results"
)

// This file orders findings that share a run.

// causesFirst takes sorted findings, and moves each before those that it has led to. It also gives it their damage.
func causesFirst(findings []results.Defect, seen map[defectID]*sightings) (sorted []results.Defect) {
	placed := map[defectID]bool{}
	var place func(d results.Defect)
	place = func(d results.Defect) {
		if placed[idOf(d)] {
			return
		}
		placed[idOf(d)] = true
		for _, other := range findings {
			if !leadsTo(other, d, seen) {
				continue
			}
			if place(other); other.Name == d.After {
				d.Proof = withDamageOf(other.Name, d.Proof)
			}
		}
		sorted = append(sorted, d)
	}
	for _, d := range findings {
		place(d)
	}
	return sorted
}

// leadsTo reports whether one finding comes before another in all runs that they share.
func leadsTo(earlier, later results.Defect, seen map[defectID]*sightings) bool {
	comesAfter := func(a, b results.Defect) bool { return slices.Contains(seen[idOf(a)].after, b.Name) }
	if earlier.Strategy != later.Strategy || !comesAfter(later, earlier) || comesAfter(earlier, later) {
		return false
	}
	// The damage must stay in sight, so it never moves to what a report ranks lower for another reason.
	mayBeChoice := !earlier.NeedsNoFault && entryOf(earlier).Omission && later.After != earlier.Name
	ranksLower := earlier.Fails != later.Fails || earlier.Minor && !later.Minor || earlier.FlawOf != "" || later.NeedsNoFault && !earlier.NeedsNoFault
	return !ranksLower && !mayBeChoice
}

// withDamageOf returns a proof whose last step names the defect that has its damage.
func withDamageOf(defect string, x results.Explanation) results.Explanation {
	const label = "damage: "
	last := len(x.Outline) - 1
	if x.NoDamage || last < 0 || len(x.Steps) == 0 || !strings.HasPrefix(x.Outline[last].Text, label) {
		return x
	}
	x.Outline, x.Steps = slices.Clone(x.Outline), slices.Clone(x.Steps) // the cell keeps the whole proof
	x.Outline[last].Text = label + "see " + defect + ", which comes first in this run"
	x.Steps[len(x.Steps)-1] = x.Outline[last].String()
	return x
}
