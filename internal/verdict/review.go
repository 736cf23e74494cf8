package verdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// Review is what the owner of a lock needs to know: its defects, and the risks that remain.
type Review struct {
	Lock     string
	Open     []results.Defect // those that fail the lock, the worst first
	Accepted []results.Defect // accepted by the owner, or expected by the scenarios
	Gone     []string         // entries of Accept that nothing needed
	Unknown  []Item           // too little evidence, and not accepted
	Others   []Item           // failed for a reason that is no defect, such as an expectation
	Holds    []string         // scenarios
	Limited  []string         // scenarios in which limits explain all violations
	Skipped  []string         // scenarios that do not apply
	Uncaused []Item           // broken and passed, in older results that name no causes
	Risks    []Risk
	Sweep    *results.Sweep // nil if the lock was not swept

	Guarantee  *results.LockGuarantee // nil unless the lock has passed its whole test
	Thresholds []results.Threshold

	Probed *history.Traits // nil if the lock was not probed
	// Partial means that the runs are only some of a test's, so an accepted defect need not show.
	Partial     bool
	Stopped     *results.Stop // nil if the test ran to its end
	Interrupted bool
	InGoTest    bool

	Verdict      results.Verdict // regardless of a baseline
	SweepUnknown bool            // the sweep has too little evidence
	Live         bool
	Worker       bool          // the lock runs in the user's worker
	Alone        bool          // the results are that sweep alone, so its scenarios are only samples of its runs
	MaxWork      time.Duration // as declared, or 0
	Items        []Item
	Stacks       map[string]string // of the findings, by their class and replay

	Record, Compare string // see [results.Made]; empty unless a baseline would excuse all that fails
}

// ReviewOf sums up the results of one lock.
func ReviewOf(r results.Results, lock string) Review {
	v := Review{Lock: lock, Items: ItemsOf(r, lock), Stacks: map[string]string{}, Sweep: SweepOf(r, lock), Alone: SweepAlone(r) != nil}
	v.Stopped = r.Stopped
	v.Partial, v.Worker = r.Interrupted || r.Stopped != nil || len(r.Scenarios) == 1 && !v.Alone, r.Setup != nil && r.Setup.Worker != ""
	v.Live, v.InGoTest = r.Mode == "live", r.Made != nil && r.Made.Test != ""
	v.Guarantee, v.Thresholds, v.Interrupted = r.GuaranteeOf(lock), r.ThresholdsOf(lock), r.Interrupted
	v.Verdict = OfLock(r, lock)
	if v.SweepUnknown = v.Sweep != nil && r.Verdict != results.Pass && OfSweep(r, *v.Sweep) == results.Unclear; v.SweepUnknown {
		v.Verdict = v.Verdict.Worse(results.Unknown)
	}
	for _, d := range Defects(r) {
		if d.Strategy == lock && d.Fails {
			v.Open = append(v.Open, d)
		} else if d.Strategy == lock {
			v.Accepted = append(v.Accepted, d)
		}
	}
	v.Accepted = slices.DeleteFunc(v.Accepted, v.failsWhereverItShows)
	v.offerBaseline(r)
	var needed []string
	if v.Sweep != nil {
		needed = slices.Clone(v.Sweep.Accepted)
	}
	for _, item := range v.Items {
		v.Probed = cmp.Or(v.Probed, item.Cell.Probed)
		v.MaxWork = max(v.MaxWork, guarantee.FromMS(item.Cell.MaxWorkMS))
		for _, name := range v.add(item) {
			needed = append(needed, name, name+":"+item.Scenario, name+":"+item.Family)
		}
	}
	needed = append(needed, lockinfo.Minor, lockinfo.Library) // they are a policy, and name nothing to fix
	v.Gone = slices.DeleteFunc(v.Accepts(), func(entry string) bool { return slices.Contains(needed, entry) })
	slices.SortStableFunc(v.Risks, func(a, b Risk) int { return a.Harm.Compare(b.Harm) })
	return v
}

// failsWhereverItShows reports whether a defect is also open in each of its scenarios, by another of its violations.
func (v *Review) failsWhereverItShows(d results.Defect) bool {
	return slices.ContainsFunc(v.Open, func(open results.Defect) bool {
		return open.Name == d.Name && !slices.ContainsFunc(d.Scenarios, func(name string) bool { return !slices.Contains(open.Scenarios, name) })
	})
}

// add files the result of one scenario, and returns the names of all that it showed.
func (v *Review) add(item Item) (shown []string) {
	scenario, cell, defective := item.Scenario, item.Cell, false
	for _, f := range cell.Findings {
		v.Stacks[f.Class+f.Replay] = f.Stack
	}
	for _, x := range cell.Explained {
		for _, c := range x.Causes {
			if shown = append(shown, c.Name, c.Suspected, c.Follows); lockinfo.IsMinor(c.Name) {
				shown = append(shown, lockinfo.Minor)
			}
		}
		if slices.ContainsFunc(x.Causes, func(c results.Cause) bool { return c.Fails || c.Kind != string(cause.Limit) }) {
			defective = true
		}
		if !Fails(x) {
			v.addRisks(item, x)
		}
	}
	if cell.UnknownReason != "" {
		shown = append(shown, lockinfo.Unknown)
	}
	switch {
	case cell.Verdict == results.Fail && len(FailingCauses(cell)) == 0:
		v.Others = append(v.Others, item)
	case cell.Verdict == results.Unknown:
		v.Unknown = append(v.Unknown, item)
	case item.LacksCauses():
		v.Uncaused = append(v.Uncaused, item)
	case defective:
	case cell.Guarantee == results.Holds:
		v.Holds = append(v.Holds, scenario)
	case cell.Guarantee == results.NotApplicable:
		v.Skipped = append(v.Skipped, scenario)
	case cell.Guarantee == results.Broken:
		v.Limited = append(v.Limited, scenario)
	}
	// The defect is reported first. Once it is accepted, the run is unknown.
	if len(FailingCauses(cell)) > 0 && cell.UnknownReason != "" && !slices.Contains(cell.Accept, lockinfo.Unknown+":"+scenario) {
		v.Unknown = append(v.Unknown, item)
	}
	return shown
}

// Accepts returns what the lock's owner accepts.
func (v Review) Accepts() []string {
	if len(v.Items) == 0 {
		return nil
	}
	return slices.Clone(v.Items[0].Cell.Accept)
}

// HasCauses is false for older results, in which a lock broke without a recorded cause.
func (v Review) HasCauses() bool {
	return len(v.Open) > 0 || !slices.ContainsFunc(v.Items, Item.LacksCauses)
}

// OneScenario reports whether the results are those of a single scenario, or of a sweep alone.
func (v Review) OneScenario() bool { return len(v.Items) == 1 || v.Alone }

// Passes reports whether the lock passes.
func (v Review) Passes() bool { return v.Verdict == results.Pass }

// Risk is a limit that the runs of a lock have shown: no fix of the lock removes it.
type Risk struct {
	Name       string
	Harm       check.Harm // the worst
	Scenarios  []string
	First      results.Strategy // the first cell that shows it
	BreaksRule bool             // a rule of the application broke
}

// addRisks notes the limits behind a violation that passes.
func (v *Review) addRisks(item Item, x results.Explanation) {
	harm := x.Harm()
	for _, why := range x.Causes {
		if why.Kind != string(cause.Limit) {
			continue
		}
		i := slices.IndexFunc(v.Risks, func(r Risk) bool { return r.Name == why.Name })
		if i < 0 {
			i, v.Risks = len(v.Risks), append(v.Risks, Risk{Name: why.Name, Harm: harm, First: item.Cell})
		}
		r := &v.Risks[i]
		if harm.Compare(r.Harm) < 0 {
			r.Harm = harm
		}
		r.Scenarios = slices.Compact(append(r.Scenarios, item.Scenario))
		r.BreaksRule = r.BreaksRule || x.Property == check.BrokenRule
	}
}

// Serious lists the open defects that get their proof, the worst first. Each stands for one finding.
func (v Review) Serious() []results.Defect {
	return slices.DeleteFunc(v.fixable(), func(d results.Defect) bool { return d.Minor || d.ConsequenceOf != "" })
}

// Minor lists the open defects that get a line each.
func (v Review) Minor() []results.Defect {
	return slices.DeleteFunc(v.fixable(), func(d results.Defect) bool { return !d.Minor || d.ConsequenceOf != "" })
}

// CuredWith lists the other defects of the finding of d, without mere consequences.
func (v Review) CuredWith(d results.Defect) []results.Defect {
	return slices.DeleteFunc(slices.Clone(v.Open), func(other results.Defect) bool { return other.ConsequenceOf != d.Name || other.IsConsequence() })
}

// fixable lists the open defects that are the user's.
func (v Review) fixable() []results.Defect {
	return slices.DeleteFunc(slices.Clone(v.Open), func(d results.Defect) bool { return d.FlawOf != "" })
}

// Flaws lists the open defects that are a library's.
func (v Review) Flaws() []results.Defect {
	return slices.DeleteFunc(slices.Clone(v.Open), func(d results.Defect) bool { return d.FlawOf == "" || d.IsConsequence() })
}
