package margin

import (
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
)

// This file says what breaks a lock in a margin.

// breaks reports whether a run breaks the lock.
func (r *row) breaks(run limit.Run) bool { return r.judge([]limit.Run{run}).IsBroken() }

// judge sums some runs of one scenario. The first is counted even if it is a moment, because a cell needs one that is.
func (r *row) judge(runs []limit.Run) results.MarginPoint {
	c := verdict.Cell{
		Scenario: r.Scenario, Strategy: r.lock, FewSeeds: true, MayVary: true, Sum: verdict.NewSum(),
		Replay: func(string, uint64) string { return "" },
	}
	for i, run := range runs {
		one := run.Run
		if one.Worst = i > 0 && !isCounted(one.Seed); one.Worst {
			c.PlannedWorst++
		} else {
			c.Planned++
		}
		c.Add(&one)
	}
	return pointOf(c.Judge(), r.Scenario)
}

// pointOf returns what a cell showed, without its values.
func pointOf(s results.Strategy, sc *scenarios.Scenario) (p results.MarginPoint) {
	if sc.HasAnyMoment() {
		s, p.LeavesKey = withoutAcceptedOrphans(s)
	}
	p.Runs, p.BrokenRuns, p.AbortedRuns, p.UnknownRuns, p.Harm = s.Runs, s.BrokenRuns, s.AbortedRuns, s.UnknownRuns, s.Harm
	if s.NotApplicable != "" && s.VirtualSeconds == 0 { // the scenario was not played
		p.UnknownRuns = s.Runs
	}
	switch i := slices.IndexFunc(s.Findings, func(g results.Finding) bool { return g.Class == s.Harm }); {
	case s.FirstViolation != nil:
		p.Seed = s.FirstViolation.Seed
	case i >= 0:
		p.Seed = s.Findings[i].Seed
	}
	if p.BrokenRuns == 0 && s.Harm == "" {
		countForbidden(&p, s)
	}
	for _, m := range s.WorstMoments {
		if p.BrokenRuns == 0 && p.Harm != "" && m.Seed == p.Seed {
			p.WorstMoment = m.Moment
		}
		if m.Unknown {
			p.UnknownRuns = max(p.UnknownRuns, 1)
		}
	}
	return p
}

// countForbidden counts the runs with something that is no violation, such as a rollback, as broken
// if the scenario expects none of it. What it expects to happen excuses nothing, because that is what
// a margin looks for.
func countForbidden(p *results.MarginPoint, s results.Strategy) {
	for _, o := range check.Observations {
		i := slices.IndexFunc(s.Mismatches, func(m results.Mismatch) bool { return m.Property == o.Name && m.Want == string(scenarios.None) })
		if i >= 0 {
			p.BrokenRuns, p.Harm, p.Seed = *o.Runs(&s.ObservedRuns), o.Name, s.Mismatches[i].Seed
			return
		}
	}
}

const orphan = "orphan"

// withoutAcceptedOrphans takes the keys that were left behind out of a cell, unless the scenario forbids them, or they
// fail the lock in a counted run. An outage just before the release leaves the key of any lock, and that lock-out would
// hide the value at which the lock breaks. The result reports whether there were such keys.
func withoutAcceptedOrphans(s results.Strategy) (_ results.Strategy, found bool) {
	fails := func(x results.Explanation) bool { return x.Property == orphan && verdict.Fails(x) && isCounted(x.Seed) }
	isForbidden := func(m results.Mismatch) bool { return m.Property == orphan && m.Want == string(scenarios.None) }
	if !s.Violates(orphan) || slices.ContainsFunc(s.Explained, fails) || slices.ContainsFunc(s.Mismatches, isForbidden) {
		return s, false
	}
	s.Violations = maps.Clone(s.Violations)
	delete(s.Violations, orphan)
	s.Harm, s.BrokenRuns = "", 0
	s.JudgeGuarantee(true)
	s.BrokenRuns = s.Broke()
	if s.FirstViolation != nil && s.FirstViolation.Property == orphan {
		s.FirstViolation = nil
		if b, isProperty := s.Violations[s.Harm]; isProperty {
			s.FirstViolation = &results.FirstViolation{Seed: b.FirstSeed, Property: s.Harm}
		}
	}
	return s, true
}
