package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

// withReleaseInNextHold fits the scenario late-release, which assumes the timeout of Env.Redis, to the lock's own
// client. If the late copy would miss that client's next hold, it comes in the middle of it, and the rival moves with it.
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
	for k := range s.Faults {
		if f := &s.Faults[k]; f.For.Min > max(-shift, 0) {
			f.For = chaos.Range{Min: f.For.Min + shift, Max: f.For.Max + shift}
		}
	}
	extra := max(shift, 0)
	s.Limit += extra
	j.Scenario = &s
	return j.withLongerBounds(extra, "stuck", "starved", "orphan")
}
