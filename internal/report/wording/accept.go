package wording

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/reports/results"
)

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
		case d.Kind == string(cause.Defect):
			entries = append(entries, d.Name)
		default:
			inScenarios := Map(d.Scenarios, func(scenario string) string { return d.Name + ":" + sweep.Family(scenario) })
			entries = append(entries, slices.DeleteFunc(inScenarios, func(entry string) bool { return slices.Contains(entries, entry) })...)
		}
	}
	if len(minor) > 1 {
		minor = []string{lockinfo.Minor}
	}
	return slices.Compact(slices.Concat(entries, minor, library, acceptUnknown(v.Unknown)))
}

// acceptUnknown returns the entries of Accept for unknown results.
func acceptUnknown(items []Item) []string {
	items = slices.DeleteFunc(slices.Clone(items), func(i Item) bool {
		interrupted := i.Cell.UnknownRuns == 0 && i.Cell.Missing == "" // more runs may settle that
		return interrupted || i.Cell.Withheld || onlyDisturbed(i.Cell)
	})
	return slices.Compact(Map(ScenariosOf(items), func(scenario string) string { return lockinfo.Unknown + ":" + sweep.Family(scenario) }))
}

// offer says what to accept so that a defect no longer fails the lock: the defect, the others that come with
// it, and the scenarios that are then unknown. It leaves out a separate mistake, which has its own fix.
func (v Review) offer(defect string) string {
	names := []string{defect}
	for _, d := range v.Open {
		other, _ := cause.Lookup(d.Name)
		if d.ConsequenceOf == defect || d.Name != defect && other.Omission && v.failTogether(defect, d.Name) {
			names = append(names, d.Name)
		}
	}
	hidden := slices.DeleteFunc(slices.Clone(v.Unknown), func(i Item) bool {
		blamed := Blamed(i.Cell)
		return len(blamed) == 0 || slices.ContainsFunc(blamed, func(name string) bool { return !slices.Contains(names, name) })
	})
	return "accept " + text.List(append(names, acceptUnknown(hidden)...))
}

// failTogether reports whether one violation fails the lock for both defects.
func (v Review) failTogether(a, b string) bool {
	both := func(x results.Explanation) bool {
		failing := Blamed(results.Strategy{Explained: []results.Explanation{x}})
		return slices.Contains(failing, a) && slices.Contains(failing, b)
	}
	return slices.ContainsFunc(v.items, func(i Item) bool { return slices.ContainsFunc(i.Cell.Explained, both) })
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

// AcceptLine says where to accept the open defects, and gives the exact text. Both are empty if
// accepting changes nothing, or if the lock is not the user's.
func (v Review) AcceptLine() (where, line string) {
	// A scenario that names the lock decides by its expectations alone.
	acceptable := func(i Item) bool { return !i.Cell.IsNamed() && i.Cell.Verdict != results.Pass }
	missing := v.ToAccept()
	if !IsOwn(v.Lock) || len(missing) == 0 || !slices.ContainsFunc(v.items, acceptable) {
		return "", ""
	}
	entries := append(v.accepts(), missing...)
	quoted := `"` + strings.Join(entries, `", "`) + `"`
	switch v.form() {
	case pythonAdapter:
		return "To accept these, set in the options of " + v.Lock, `"accept": [` + quoted + "]"
	case nodeAdapter:
		return "To accept these, set in the options of " + v.Lock, "accept: [" + quoted + "]"
	case javaAdapter:
		return "To accept these, set in the options of " + v.Lock, `"accept", List.of(` + quoted + ")"
	case lockSpec:
		return "To accept these, write in " + v.Lock, "accept: " + strings.Join(entries, ", ")
	}
	if v.InGoTest {
		return "To accept these, set in the Strategy", fmt.Sprintf("Accept: %#v", entries)
	}
	return "To accept these, pass", "-accept " + strings.Join(entries, ",")
}

// acceptedInSweep lists the accepted defects that only the sweep has shown.
func (v Review) acceptedInSweep() []string {
	if v.Sweep == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(v.Sweep.Accepted), func(name string) bool {
		return slices.ContainsFunc(v.Accepted, func(d results.Defect) bool { return d.Name == name })
	})
}

// GoneText is the note on accepted defects that did not show, or "".
func (v Review) GoneText() string {
	if len(v.Gone) == 0 || v.Partial {
		return ""
	}
	return "accepted, but not seen in these runs: " + strings.Join(v.Gone, ", ") + "; if they are fixed, stop accepting them"
}
