package pool

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// repeats lists why a run is replaced by another of the same seed. [engine.Reason] explains each reason.
var repeats = []struct {
	reason engine.Reason
	// change returns the job of the next run, and whether the outcome calls for that run.
	change func(engine.Job, engine.Outcome) (next engine.Job, needed bool)
}{
	{engine.ForStartUp, withTimeToConnect},
	{engine.ForLockOut, withPollsThroughLockOut},
	{engine.ForEarlierFault, withEarlierFaults},
	{engine.ForFreePool, withFreePoolAtAcquire},
}

// runWithRepeats runs a job until no repeat is needed, and returns the last job with its outcome.
// The changes add up, and each is made at most once.
func runWithRepeats(j engine.Job, reason engine.Reason, run func(engine.Job, engine.Reason) engine.Outcome) (engine.Job, engine.Outcome) {
	made := map[engine.Reason]bool{}
nextRun:
	for {
		out := run(j, reason)
		for _, r := range repeats {
			if next, needed := r.change(j, out); needed && !made[r.reason] {
				j, reason, made[r.reason] = next, r.reason, true
				continue nextRun
			}
		}
		return j, out
	}
}

func withTimeToConnect(j engine.Job, out engine.Outcome) (engine.Job, bool) {
	j.ConnectsFirst = true
	return j, out.CutStartUp
}

func withPollsThroughLockOut(j engine.Job, out engine.Outcome) (engine.Job, bool) {
	j.PollsThroughLockOut = true
	return j, out.Overslept
}

// withEarlierFaults moves each fault that has missed the lock to the first event of its kind.
//
// Such a fault may wait for a later grant or write, but a sound lock need only show the first: a queue can pass the
// lock on without a request, and a timeout that includes the wait can stop each later holder before its write.
// A leader needs one grant for all its sections, so at a later grant no rival may be left.
func withEarlierFaults(j engine.Job, out engine.Outcome) (engine.Job, bool) {
	lacksEvents := out.Report.Story.Missing != ""
	inconclusive := out.Report.Unknown != "" || lacksEvents
	if !inconclusive || !mayChangeScenario(j.Scenario, out.Report) {
		return j, false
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
	j.Scenario = &s
	return j, moved
}

// withFreePoolAtAcquire lets a busy connection pool delay only the releases, if it has kept all clients out. A sound
// acquire may give up before a connection is free: Redlock allows each server only a small part of the lease.
func withFreePoolAtAcquire(j engine.Job, out engine.Outcome) (engine.Job, bool) {
	busy := j.Scenario.Client.PoolBusy
	nobodyEntered := out.Report.Unknown != "" && out.Report.Sections == 0
	if busy.Max == 0 || !nobodyEntered || !mayChangeScenario(j.Scenario, out.Report) {
		return j, false
	}
	// The work takes the time that the acquire saves, so the release meets the request's deadline as planned.
	s := *j.Scenario
	s.Work.Min += busy.Min
	s.Work.Max += busy.Max
	j.Scenario, j.FreePoolAtAcquire = &s, true
	return j, true
}

// mayChangeScenario reports whether a repeat may have another scenario. A user, a sweep and a guarantee mean their
// exact numbers. A run with a defect stays, because it is the proof.
func mayChangeScenario(s *scenarios.Scenario, r check.Report) bool {
	return s.Origin == scenarios.FromLibrary && s.IsBuiltin() && !showsDefect(r)
}

func showsDefect(r check.Report) bool {
	isDefect := func(why check.Attribution) bool { return cause.KindOf(why.Name) != cause.Limit }
	hasDefect := func(v check.Violation) bool { return slices.ContainsFunc(v.Causes, isDefect) }
	return len(r.Findings) > 0 || slices.ContainsFunc(slices.Concat(r.Violations, r.Aborts), hasDefect)
}
