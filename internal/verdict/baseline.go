package verdict

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// Baseline is earlier results. With it, a lock fails only for what got worse, and for a missed requirement of the
// user's: a threshold or an expectation.
type Baseline struct {
	Path          string
	Results       results.Results
	AcceptUnknown bool   // see [results.Diff]
	FlagPrefix    string // of simrun's flags in this kind of test
}

// BaselineFolder is where a failing test advises to record its baseline, and where a new workflow looks for one.
const BaselineFolder = "simrun-baseline"

// IsInBaselineFolder reports whether a test with this result folder records a baseline.
func IsInBaselineFolder(dir string) bool {
	return slices.Contains(strings.Split(filepath.ToSlash(dir), "/"), BaselineFolder)
}

// RecordsBaseline reports whether results replace the baseline in their folder. Incomplete ones leave it as it is.
func RecordsBaseline(dir string, r results.Results) bool {
	return IsInBaselineFolder(dir) && r.Version == results.SchemaVersion && WhyNoBaseline(r) == "" && r.Stopped == nil && !r.Interrupted
}

// WhyNoBaseline says why results cannot be a baseline, or returns "".
func WhyNoBaseline(r results.Results) string {
	switch {
	case r.IsReplay():
		return "is a replay of one seed"
	case r.Baseline != nil && r.Verdict != results.Pass:
		return "did not pass against its own baseline"
	}
	return ""
}

// offerBaseline adds the commands with which a failing test passes, if its own results would excuse all that fails. A
// recording gets them despite a missed threshold, because it can say which thresholds the lock meets.
func (v *Review) offerBaseline(r results.Results) {
	if r.Made == nil || r.Made.Compare == "" || r.Verdict != results.Fail || r.Baseline != nil || r.Interrupted {
		return
	}
	own := Baseline{Results: r}
	if v.InGoTest {
		own.FlagPrefix = "simrun."
	}
	remaining := AgainstBaseline(r, own)
	isOfScenario := func(c results.Check) bool { return c.Kind != results.CheckThreshold }
	failed, isRecording := ChecksWith(remaining, results.Failed), r.Made.Record == ""
	if slices.ContainsFunc(failed, isOfScenario) || len(failed) > 0 && (!isRecording || len(v.Open) == 0) {
		return
	}
	v.Record, v.Compare = r.Made.Record, r.Made.Compare
	hasUnknownScenario := slices.ContainsFunc(ChecksWith(remaining, results.NotChecked), func(c results.Check) bool { return c.Scenario != "" })
	if isRecording && (hasUnknownScenario || slices.ContainsFunc(v.Thresholds, results.Threshold.IsInDoubt)) {
		v.Compare += " " + own.acceptUnknownFlag()
	}
}

func (b Baseline) acceptUnknownFlag() string { return "-" + b.FlagPrefix + "accept-unknown" }

// OfDiff returns the verdict on two stored results. Their own tests have reported the scenarios that are unknown.
func OfDiff(d results.Diff) results.Verdict {
	switch {
	case d.Verdict() == results.Fail:
		return results.Fail
	case d.New.Interrupted, WhyUnmatched(d, text.OneLine) != "":
		return results.Unknown
	}
	return d.GuaranteeVerdict()
}

// apply replaces the check of each result that the baseline has too, and adds those of the guarantees.
func (b Baseline) apply(r *results.Results) {
	d := results.Compare(b.Results, *r)
	d.AcceptUnknown = b.AcceptUnknown
	cells := map[[2]string]results.CellDiff{}
	for _, c := range d.Cells {
		cells[[2]string{c.Scenario, c.Strategy}] = c
	}
	var checks []results.Check
	if why := WhyUnmatched(d, text.OneLine); why != "" && !r.Interrupted {
		checks = append(checks, results.Check{Kind: results.CheckBaseline, Status: results.NotChecked, Reason: why})
	}
	for _, c := range GuaranteeChanges(d) {
		checks = append(checks, c.check())
	}
	for _, c := range r.Checks {
		switch cell, isCompared := cells[[2]string{c.Scenario, c.Strategy}]; {
		case c.Kind == results.CheckComplete, c.Kind == results.CheckExpectation && c.Scenario == "":
		case c.Kind == results.CheckThreshold:
			i := slices.IndexFunc(r.Thresholds, func(t results.Threshold) bool { return t.Strategy == c.Strategy && t.Name == c.Name })
			if status := statusOf[d.ThresholdVerdict(r.Thresholds[i])]; status != c.Status {
				c.Status, c.Change, c.Reason = status, "unknown", b.acceptUnknownFlag()+" lets it pass, as the baseline does not meet it either: "+c.Reason
			}
		case isCompared && cell.MissesOwnExpectation():
			c = missedAgainstBaseline(c, cell)
		case isCompared:
			c = b.compared(c, cell, d.CellVerdict(cell))
		case slices.ContainsFunc(d.KnownProofs, isCellOf(c)):
			c.Kind, c.Status, c.Reason, c.Replay = results.CheckBaseline, results.Passed, "another run of the baseline proves the same defects", ""
		default:
			c.Kind, c.Status, c.Reason, c.Replay = results.CheckBaseline, results.NotChecked, "it cannot be compared with the baseline", ""
		}
		checks = append(checks, c)
	}
	r.Checks, r.LeftOut = checks, append(r.LeftOut, leftOutResults(d)...)
	r.Baseline = &results.Baseline{Path: b.Path, Summary: DiffSummary(withoutRemoved(d)), Notes: DiffNotes(d, text.OneLine), KnownDefects: knownDefects(d, cells)}
}

func isCellOf(c results.Check) func(results.CellDiff) bool {
	return func(cell results.CellDiff) bool { return cell.Scenario == c.Scenario && cell.Strategy == c.Strategy }
}

// missedAgainstBaseline returns the check of an expectation of the user's, which fails whatever the baseline shows.
func missedAgainstBaseline(c results.Check, cell results.CellDiff) results.Check {
	missed := cell.Is.MissedExpectations()[0]
	c.Kind, c.Reason, c.Replay = results.CheckExpectation, cmp.Or(missed.Reason, c.Reason), missed.Replay
	if cell.Change != results.Added {
		c.Change = ChangeWords[cell.Change]
	}
	return c
}

// compared turns the check of a lock's own result into the check of its change.
func (b Baseline) compared(c results.Check, cell results.CellDiff, v results.Verdict) results.Check {
	if c.Change = ChangeWords[cell.Change]; cell.Change == results.Added {
		return c
	}
	var reasons []string
	if counts := ShiftsText(cell, withHarm); counts != "" {
		reasons = append(reasons, counts)
	}
	switch {
	case cell.StaysUnknown() && v == results.Pass:
		reasons = append(reasons, "accepted as unknown, as in the baseline")
	case cell.StaysUnknown() && v == results.Unknown:
		reasons = append(reasons, c.Reason, "it is also unknown in the baseline, and "+b.acceptUnknownFlag()+" lets that pass")
	case cell.Change == results.Unchanged && v == results.Pass:
		reasons = append(reasons, "as in the baseline")
	case len(reasons) == 0, v != results.Pass && c.Status != results.Passed:
		reasons = append(reasons, c.Reason)
	}
	c.Kind, c.Status, c.Reason = results.CheckBaseline, statusOf[v], strings.Join(reasons, "; ")
	if v != results.Fail {
		c.Replay = ""
	} else if c.Replay == "" {
		c.Replay = replayOfRise(cell)
	}
	return c
}

// withHarm names a property by the harm that it does: "two holders (overlap)".
func withHarm(name string) string {
	if harm := check.HarmOf(name); harm != check.OtherFlaw {
		return harm.String() + " (" + name + ")"
	}
	return name
}

// replayOfRise returns the command that shows the worst violation that has become more frequent, or "".
func replayOfRise(c results.CellDiff) string {
	for _, x := range c.Is.Explained {
		if slices.ContainsFunc(c.Shifts, func(s results.Shift) bool { return s.Name == x.Property && s.Change == results.Worse }) {
			return x.Replay
		}
	}
	return ""
}

// knownDefects lists the open defects that were open in the baseline, or that only unchanged results show.
func knownDefects(d results.Diff, cells map[[2]string]results.CellDiff) map[string][]string {
	known := map[string][]string{}
	for _, defect := range d.New.Defects {
		wasOpen := func(old results.Defect) bool {
			return old.Fails && old.Strategy == defect.Strategy && old.StandsFor(defect.Cause)
		}
		hasChanged := func(scenario string) bool {
			c, isCompared := cells[[2]string{scenario, defect.Strategy}]
			return isCompared && c.Change != results.Unchanged
		}
		if defect.Fails && (slices.ContainsFunc(d.Old.Defects, wasOpen) || !slices.ContainsFunc(defect.Scenarios, hasChanged)) {
			known[defect.Strategy] = append(known[defect.Strategy], defect.Name)
		}
	}
	return known
}

// WhyUnmatched says why a baseline does not guard the later test, and what to do. It returns "" if it does.
// quote formats a name.
func WhyUnmatched(d results.Diff, quote func(string) string) string {
	before, now := d.Old.Locks(), d.New.Locks()
	gone := slices.IndexFunc(before, func(lock string) bool { return !lockinfo.IsBuiltin(lock) && !slices.Contains(now, lock) })
	added := slices.IndexFunc(now, func(lock string) bool { return !slices.Contains(before, lock) })
	switch {
	case gone >= 0 && added >= 0:
		return "the baseline has " + quote(before[gone]) + ", but this test has " + quote(now[added]) +
			"; if the lock or its test was renamed or moved, compare once under the old name, and then record a new baseline"
	case !d.Comparable():
		return "the baseline has no result in common with this test; run its scenarios and locks, or record a new baseline"
	}
	return ""
}

// withoutRemoved leaves out the results that only the baseline has. They are no change, because a test may be partial.
func withoutRemoved(d results.Diff) results.Diff {
	d.Cells = slices.DeleteFunc(slices.Clone(d.Cells), func(c results.CellDiff) bool { return c.Change == results.Removed })
	return d
}

// leftOutResults names the results that only the baseline has. Locks with the same scenarios share a sentence.
func leftOutResults(d results.Diff) (all []string) {
	scenariosOf, locksIn := map[string][]string{}, map[string][]string{}
	for _, c := range d.Cells {
		if c.Change == results.Removed {
			scenariosOf[c.Strategy] = append(scenariosOf[c.Strategy], c.Scenario)
		}
	}
	for _, lock := range d.Old.Locks() {
		if names := text.Some(scenariosOf[lock]); names != "" {
			locksIn[names] = append(locksIn[names], lock)
		}
	}
	for _, names := range slices.Sorted(maps.Keys(locksIn)) {
		all = append(all, "only the baseline has results of "+text.List(locksIn[names])+" in "+names)
	}
	return all
}
