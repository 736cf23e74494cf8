package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

// withReleaseInNextHold fits the scenario late-release to the lock's lease and its client's timeout.
// If the late copy would miss that client's next hold, it comes in the middle of it.
func (j Job) withReleaseInNextHold() Job {
	s := *j.Scenario
	i := slices.IndexFunc(s.Faults, func(f chaos.Plan) bool { return f.On == chaos.Unlocking })
	isLateRelease := s.Name == "late-release" && s.FitToLock && i >= 0
	if !isLateRelease || j.Traits == nil || j.Traits.NextHold == 0 {
		return j
	}
	late, isMessage := s.Faults[i].Fault.(chaos.Message)
	shift := (time.Duration(j.Traits.NextHold) + s.Work.Min/2 - late.By).Round(time.Millisecond)
	if !isMessage || late.Do != chaos.Delay || shift.Abs() < s.Work.Min*9/20 {
		return j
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
	j.Scenario = &s
	return j.withLongerBounds(extra, "stuck", "starved", "orphan")
}
