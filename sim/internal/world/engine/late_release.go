package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/scenarios"
)

// NeedsFit reports whether a scenario's fault hits only if it is timed for each lock.
func NeedsFit(s *scenarios.Scenario) bool { return slices.ContainsFunc(s.Faults, isLateRelease(s)) }

// isLateRelease matches a fault that aims a release at its client's next hold. A delay that outlasts the lease, or
// waits for an event, aims at another holder.
func isLateRelease(s *scenarios.Scenario) func(chaos.Plan) bool {
	return func(f chaos.Plan) bool {
		m, _ := f.Fault.(chaos.Message)
		delaysRelease := f.On == chaos.Unlocking && m.Do == chaos.Delay && !m.Reply
		endsWithinLease := f.Until == "" && m.By < s.Lease
		return delaysRelease && endsWithinLease && s.Sections > 1
	}
}

// withReleaseInNextHold times a late release by the lock's lease and its client's timeout.
// If the late copy would miss that client's next hold, it comes in the middle of it.
func withReleaseInNextHold(s scenarios.Scenario, l testedLock) scenarios.Scenario {
	i := slices.IndexFunc(s.Faults, isLateRelease(&s))
	if i < 0 || l.traits.NextHold == 0 {
		return s
	}
	late, _ := s.Faults[i].Fault.(chaos.Message)
	shift := (time.Duration(l.traits.NextHold) + s.Work.Min/2 - late.By).Round(time.Millisecond)
	if hitsAlready := shift.Abs() < s.Work.Min*9/20; hitsAlready {
		return s
	}
	late.By += shift
	s.Faults = slices.Clone(s.Faults)
	release := &s.Faults[i]
	release.Fault, release.Args.Durations = late, maps.Clone(release.Args.Durations)
	release.Args.Durations["by"] = late.By
	// The rival comes just after the copy, because the rest of a short hold can fall between two of its polls.
	rivalShift := shift + (s.Work.Min * 3 / 8).Round(time.Millisecond)
	for k := range s.Faults {
		if f := &s.Faults[k]; f.For.Min > max(-rivalShift, 0) {
			f.For = chaos.Range{Min: f.For.Min + rivalShift, Max: f.For.Max + rivalShift}
		}
	}
	extra := max(rivalShift, 0)
	s.Limit += extra
	return withLongerBounds(s, extra, "stuck", "starved", "orphan")
}
