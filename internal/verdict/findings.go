package verdict

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/reports/results"
)

// This file groups defects into findings. A finding is one change to make.

// removedWith reports whether the fix of another defect also removes d.
func removedWith(d, other results.Defect, seen map[defectID]*sightings) bool {
	alike := d.Strategy == other.Strategy && d.Fails == other.Fails && d.Name != other.Name && (d.Minor || !other.Minor)
	switch {
	case !alike || other.FlawOf != "":
		return false
	case d.Follows == other.Name:
		return true
	case d.FlawOf != "" || other.Follows != "":
		return false
	}
	mine, theirs := seen[idOf(d)], seen[idOf(other)]
	if theirs.mildest == rareFault && mine.mildest == noFault { // its proof would play d down
		return false
	}
	sameLine := slices.ContainsFunc(mine.lines, func(line string) bool { return slices.Contains(theirs.lines, line) })
	return cures(other.Name, d.Name) || sameLine && slices.Contains(entryOf(other).CuresAtLine, d.Name)
}

// cures reports whether the fix of a defect removes another, wherever that stands.
func cures(fixed, other string) bool {
	entry, _ := cause.Lookup(fixed)
	return slices.ContainsFunc(entry.Cures, func(name string) bool { return name == other || cures(name, other) })
}

// rootOf returns the defect whose fix removes d, which may be d itself.
func rootOf(d results.Defect, all []results.Defect, seen map[defectID]*sightings) results.Defect {
	root := d
	for range all {
		i := slices.IndexFunc(all, func(other results.Defect) bool { return removedWith(root, other, seen) })
		if i < 0 {
			return root
		}
		root = all[i]
	}
	return d // the runs disagree about which came first
}

// group sets the ConsequenceOf of sorted defects, and moves each behind its root. A root takes
// the place of its most serious member, unless it may be a choice of design.
func group(defects []results.Defect, seen map[defectID]*sightings) (grouped []results.Defect) {
	for i, d := range defects {
		// In doubt, a defect counts by itself.
		if !slices.ContainsFunc(defects, func(other results.Defect) bool { return other.Name == d.Follows && removedWith(d, other, seen) }) {
			defects[i].Follows = ""
		}
	}
	var roots []results.Defect
	members := map[defectID][]results.Defect{}
	for _, d := range defects {
		root := rootOf(d, defects, seen)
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
	for _, root := range roots {
		grouped = append(append(grouped, root), members[idOf(root)]...)
	}
	return grouped
}
