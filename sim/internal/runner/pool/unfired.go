package pool

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// withEarlierFaults returns the scenario with which to repeat a run that a built-in fault has missed, or nil.
//
// Such a fault may wait for a later grant or write, but a sound lock need only show the first: a queue can pass the
// lock on without a request, and a timeout that includes the wait can stop each later holder before its write.
// A run with a defect stays, because it is the proof.
func withEarlierFaults(j engine.Job, out engine.Outcome) *scenarios.Scenario {
	if out.Report.Unknown == "" || !j.Scenario.IsBuiltin() || showsDefect(out.Report) {
		return nil
	}
	if !slices.Contains(scenarios.Names(), j.Scenario.Name) { // the name of a sweep's run says where its fault hits
		return nil
	}
	s, moved := *j.Scenario, false
	s.Faults = slices.Clone(s.Faults)
	for i := range s.Faults {
		if f := &s.Faults[i]; max(f.Nth, f.Every) > 1 && slices.Contains(out.Unfired, f.ID) {
			f.Nth, f.Every, moved = 1, 0, true
		}
	}
	if !moved {
		return nil
	}
	return &s
}

func showsDefect(r check.Report) bool {
	isDefect := func(why check.Attribution) bool { return cause.KindOf(why.Name) != cause.Limit }
	hasDefect := func(v check.Violation) bool { return slices.ContainsFunc(v.Causes, isDefect) }
	return len(r.Findings) > 0 || slices.ContainsFunc(slices.Concat(r.Violations, r.Aborts), hasDefect)
}
