package verdict

import (
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/reports/results"
)

// This file groups defects into findings. A finding is one change to make.

// rootOf asks [cause.RootOf] about d and the defects that have its lock and its verdict.
func rootOf(d results.Defect, all []results.Defect, seen map[defectID]*sightings) (root results.Defect, follows bool) {
	peers := slices.DeleteFunc(slices.Clone(all), func(other results.Defect) bool { return other.Strategy != d.Strategy || other.Fails != d.Fails })
	var shown []*cause.Shown
	for _, peer := range peers {
		s := seen[idOf(peer)]
		shown = append(shown, &cause.Shown{
			Name: peer.Name, Follows: peer.Follows, Lines: s.lines, Minor: peer.Minor, LibraryFlaw: peer.FlawOf != "",
			NeedsNoFault: s.mildest == noFault, NeedsRareFault: s.mildest == rareFault, LacksTimeout: s.lacksTimeout && !s.hasOtherReason,
		})
	}
	own := slices.IndexFunc(peers, func(peer results.Defect) bool { return idOf(peer) == idOf(d) })
	found, follows := cause.RootOf(shown[own], shown)
	return peers[slices.Index(shown, found)], follows
}

// group sets the ConsequenceOf of sorted defects, and moves each behind its root. A root takes
// the place of its most serious member, unless it may be a choice of design.
func group(defects []results.Defect, seen map[defectID]*sightings) (grouped []results.Defect) {
	for i, d := range defects {
		if _, follows := rootOf(d, defects, seen); !follows {
			defects[i].Follows = ""
		}
	}
	var roots []results.Defect
	members := map[defectID][]results.Defect{}
	for _, d := range defects {
		root, _ := rootOf(d, defects, seen)
		isRoot := idOf(root) == idOf(d)
		placed := slices.ContainsFunc(roots, func(r results.Defect) bool { return idOf(r) == idOf(root) })
		if !placed && (isRoot || !entryOf(root).Omission) {
			roots = append(roots, root)
		}
		if !isRoot {
			d.ConsequenceOf = root.Name
			members[idOf(root)] = append(members[idOf(root)], d)
		}
	}
	for _, root := range causesFirst(roots, seen) {
		root.LosesData = root.LosesData || slices.ContainsFunc(members[idOf(root)], func(d results.Defect) bool { return d.LosesData })
		grouped = append(append(grouped, root), members[idOf(root)]...)
	}
	return grouped
}
