package pool

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// withEarlierFaults returns the scenario with which to repeat a run that a built-in fault has missed, or nil.
//
// Such a fault may wait for a later grant or write, but a sound lock need only show the first: a queue can pass the
// lock on without a request, and a timeout that includes the wait can stop each later holder before its write.
// A leader needs one grant for all its sections, so at a later grant no rival may be left.
// A run with a defect stays, because it is the proof.
func withEarlierFaults(j engine.Job, out engine.Outcome) *scenarios.Scenario {
	lacksEvents := out.Report.Story.Missing != ""
	if out.Report.Unknown == "" && !lacksEvents || !j.Scenario.IsBuiltin() || showsDefect(out.Report) {
		return nil
	}
	if !slices.Contains(scenarios.Names(), j.Scenario.Name) { // the name of a sweep's run says where its fault hits
		return nil
	}
	s, moved := *j.Scenario, false
	s.Faults = slices.Clone(s.Faults)
	for i := range s.Faults {
		f := &s.Faults[i]
		mayLackRival := lacksEvents && f.On == string(history.Locked) && f.Until == string(history.Entered)
		if max(f.Nth, f.Every) > 1 && (mayLackRival || slices.Contains(out.Unfired, f.ID)) {
			f.Nth, f.Every, moved = 1, 0, true
		}
	}
	if !moved {
		return nil
	}
	return &s
}

// keptOutByPool reports whether nobody has entered in a built-in scenario with a busy pool. A sound acquire may give up
// before a connection is free: Redlock allows each server only a small part of the lease.
func keptOutByPool(j engine.Job, out engine.Outcome) bool {
	hasBusyPool := j.Scenario.IsBuiltin() && j.Scenario.Client.PoolBusy.Max > 0
	return hasBusyPool && out.Report.Unknown != "" && out.Report.Sections == 0 && !showsDefect(out.Report)
}

// withFreePoolAtAcquire returns the job that repeats such a run. The work takes the time that the acquire saves, so the
// release meets the request's deadline as planned.
func withFreePoolAtAcquire(j engine.Job) engine.Job {
	s := *j.Scenario
	s.Work.Min += s.Client.PoolBusy.Min
	s.Work.Max += s.Client.PoolBusy.Max
	j.Scenario, j.FreePoolAtAcquire = &s, true
	return j
}

func showsDefect(r check.Report) bool {
	isDefect := func(why check.Attribution) bool { return cause.KindOf(why.Name) != cause.Limit }
	hasDefect := func(v check.Violation) bool { return slices.ContainsFunc(v.Causes, isDefect) }
	return len(r.Findings) > 0 || slices.ContainsFunc(slices.Concat(r.Violations, r.Aborts), hasDefect)
}
