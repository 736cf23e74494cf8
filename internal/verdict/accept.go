package verdict

import (
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// This file finds the entries of Accept with which a lock would pass.

// ToAccept lists the entries that Accept lacks for the lock to pass.
func (v Review) ToAccept() (entries []string) {
	var minor, library []string
	for _, d := range v.Open {
		switch {
		case d.IsConsequence() && !d.Severe && !lockinfo.IsMinor(d.Follows):
		case d.FlawOf != "":
			library = []string{lockinfo.Library}
		case d.Minor:
			minor = append(minor, d.Name)
		case d.Kind != string(cause.Limit) && d.Name != string(cause.Unexplained):
			entries = append(entries, d.Name)
		default:
			var inScenarios []string
			for _, item := range v.Items {
				if entry := d.Name + ":" + item.Family; slices.Contains(d.Scenarios, item.Scenario) && !slices.Contains(entries, entry) {
					inScenarios = append(inScenarios, entry)
				}
			}
			entries = append(entries, inScenarios...)
		}
	}
	if len(minor) > 1 {
		minor = []string{lockinfo.Minor}
	}
	return slices.Compact(slices.Concat(entries, minor, library, acceptUnknown(v.Unknown)))
}

// acceptUnknown returns the entries of Accept for unknown results.
func acceptUnknown(items []Item) (entries []string) {
	for _, i := range items {
		interrupted := i.Cell.UnknownRuns == 0 && i.Cell.Missing == "" // more runs may settle that
		if !interrupted && !i.Cell.Withheld && !onlyDisturbed(i.Cell) {
			entries = append(entries, lockinfo.Unknown+":"+i.Family)
		}
	}
	return slices.Compact(entries)
}

// ToAcceptFor lists what to accept so that a defect no longer fails the lock: the defect, the others that come with
// it, and the scenarios that are then unknown. It leaves out a separate mistake, which has its own fix.
func (v Review) ToAcceptFor(defect string) []string {
	names := []string{defect}
	for _, d := range v.Open {
		other, _ := cause.Lookup(d.Name)
		if d.ConsequenceOf == defect || d.Name != defect && other.Omission && v.failTogether(defect, d.Name) {
			names = append(names, d.Name)
		}
	}
	hidden := slices.DeleteFunc(slices.Clone(v.Unknown), func(i Item) bool {
		blamed := FailingCauses(i.Cell)
		return len(blamed) == 0 || slices.ContainsFunc(blamed, func(name string) bool { return !slices.Contains(names, name) })
	})
	return append(names, acceptUnknown(hidden)...)
}

// failTogether reports whether one violation fails the lock for both defects.
func (v Review) failTogether(a, b string) bool {
	both := func(x results.Explanation) bool {
		failing := FailingCauses(results.Strategy{Explained: []results.Explanation{x}})
		return slices.Contains(failing, a) && slices.Contains(failing, b)
	}
	return slices.ContainsFunc(v.Items, func(i Item) bool { return slices.ContainsFunc(i.Cell.Explained, both) })
}

// onlyDisturbed reports whether a cell is unknown only because of the machine or the scale. A better
// run settles that, but an entry in Accept would exempt the scenario for good.
func onlyDisturbed(cell results.Strategy) bool {
	disturbed := 0
	for _, f := range cell.Findings {
		if slices.Contains([]string{check.Standstill, check.Missed, check.Killed}, f.Class) {
			disturbed += f.Count
		}
	}
	return disturbed > 0 && disturbed >= cell.UnknownRuns && (cell.Missing == "" || disturbed >= cell.Runs)
}

// AcceptedInSweep lists the accepted defects that only the sweep has shown.
func (v Review) AcceptedInSweep() []string {
	if v.Sweep == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(v.Sweep.Accepted), func(name string) bool {
		return slices.ContainsFunc(v.Accepted, func(d results.Defect) bool { return d.Name == name })
	})
}
