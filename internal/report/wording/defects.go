package wording

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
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
	Remarks     []string // that only the caller knows

	verdict      results.Verdict // regardless of a baseline
	sweepUnknown bool            // the sweep has too little evidence
	live, worker bool            // worker: the lock runs in the user's worker
	alone        bool            // the results are that sweep alone, so its scenarios are only samples of its runs
	maxWork      time.Duration   // as declared, or 0
	items        []Item
	stacks       map[string]string // by the command that replays them
}

// ReviewOf sums up the results of one lock.
func ReviewOf(r results.Results, lock string) Review {
	v := Review{Lock: lock, items: itemsOf(r, lock), stacks: map[string]string{}, Sweep: SweepOf(r, lock), alone: SweepAlone(r) != nil}
	v.Stopped = r.Stopped
	v.Partial, v.worker = r.Interrupted || r.Stopped != nil || len(r.Scenarios) == 1 && !v.alone, r.Setup != nil && r.Setup.Worker != ""
	v.live, v.InGoTest = r.Mode == "live", r.Made != nil && r.Made.Test != ""
	v.Guarantee, v.Thresholds, v.Interrupted = r.GuaranteeOf(lock), r.ThresholdsOf(lock), r.Interrupted
	v.verdict = verdict.OfLock(r, lock)
	if v.Sweep != nil {
		g, _ := SweepHeadline(r, *v.Sweep)
		v.sweepUnknown = g == results.Unclear && r.Verdict != results.Pass
	}
	for _, d := range verdict.Defects(r) {
		if d.Strategy == lock && d.Fails {
			v.Open = append(v.Open, d)
		} else if d.Strategy == lock {
			v.Accepted = append(v.Accepted, d)
		}
	}
	var needed []string
	if v.Sweep != nil {
		needed = slices.Clone(v.Sweep.Accepted)
	}
	for _, item := range v.items {
		scenario := item.Scenario
		v.Probed = cmp.Or(v.Probed, item.Cell.Probed)
		v.maxWork = max(v.maxWork, guarantee.FromMS(item.Cell.MaxWorkMS))
		for _, name := range v.add(scenario, item) {
			needed = append(needed, name, name+":"+scenario, name+":"+sweep.Family(scenario))
		}
	}
	needed = append(needed, lockinfo.Minor, lockinfo.Library) // they are a policy, and name nothing to fix
	v.Gone = slices.DeleteFunc(v.accepts(), func(entry string) bool { return slices.Contains(needed, entry) })
	slices.SortStableFunc(v.Risks, func(a, b Risk) int { return a.Harm.Compare(b.Harm) })
	return v
}

// add files the result of one scenario, and returns the names of all that it showed.
func (v *Review) add(scenario string, item Item) (shown []string) {
	cell, defective := item.Cell, false
	for _, f := range cell.Findings {
		v.stacks[f.Class+f.Replay] = f.Stack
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
		if !verdict.Fails(x) {
			v.addRisks(item, x)
		}
	}
	if cell.UnknownReason != "" {
		shown = append(shown, lockinfo.Unknown)
	}
	switch {
	case cell.Verdict == results.Fail && len(Blamed(cell)) == 0:
		v.Others = append(v.Others, item)
	case cell.Verdict == results.Unknown:
		v.Unknown = append(v.Unknown, item)
	case lacksCauses(item):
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
	if len(Blamed(cell)) > 0 && cell.UnknownReason != "" && !slices.Contains(cell.Accept, lockinfo.Unknown+":"+scenario) {
		v.Unknown = append(v.Unknown, item)
	}
	return shown
}

// accepts returns what the lock's owner accepts.
func (v Review) accepts() []string {
	if len(v.items) == 0 {
		return nil
	}
	return slices.Clone(v.items[0].Cell.Accept)
}

func lacksCauses(i Item) bool {
	return i.Cell.Guarantee == results.Broken && len(i.Cell.Explained) == 0 && len(i.Cell.Findings) == 0
}

// HasCauses is false for older results, in which a lock broke without a recorded cause.
func (v Review) HasCauses() bool {
	return len(v.Open) > 0 || !slices.ContainsFunc(v.items, lacksCauses)
}

// FailsByDefects reports whether the list of defects says all about a cell's failure.
func FailsByDefects(cell results.Strategy) bool { return !cell.IsNamed() && len(Blamed(cell)) > 0 }

// Blamed names the causes that fail a cell.
func Blamed(cell results.Strategy) []string { return verdict.FailingCauses(cell) }

// Passes reports whether the lock passes.
func (v Review) Passes() bool { return v.sign() == results.Holds }

// OneScenario reports whether the results are those of a single scenario, or of a sweep alone.
func (v Review) OneScenario() bool { return len(v.items) == 1 || v.alone }

// DefectsOf lists the defects that a lock showed in one scenario.
func DefectsOf(scenario string, s results.Strategy) []results.Defect {
	return verdict.Defects(results.Results{Scenarios: []results.Scenario{{Name: scenario, Strategies: []results.Strategy{s}}}})
}

// ProvesDefect reports whether a finding is the proof of a defect that fails the cell.
func ProvesDefect(s results.Strategy, f results.Finding) bool {
	return slices.ContainsFunc(DefectsOf("", s), func(d results.Defect) bool { return d.Fails && d.Proof.Property == f.Class })
}
