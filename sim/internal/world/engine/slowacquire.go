package engine

import "time"

// withTimeToAcquire adds the time of a slow acquire to the caller's deadlines. A handler that queries a database
// before its work would otherwise never get there.
func (j Job) withTimeToAcquire() Job {
	if j.Traits == nil || j.Traits.AcquireTime == 0 || !j.Scenario.FitToLock {
		return j
	}
	s, extra := *j.Scenario, time.Duration(j.Traits.AcquireTime)
	c := &s.Client
	for _, d := range []*time.Duration{&s.Wait, &c.AcquireEnds.Min, &c.AcquireEnds.Max, &c.RequestDeadline.Min} {
		if *d > 0 {
			*d += extra
		}
	}
	if c.RequestDeadline.Max > 0 { // deadlines still pass at any step, and most of them after the acquire
		c.RequestDeadline.Max += 3 * extra
	}
	j.Scenario = &s
	return j.withLongerWaits(extra)
}
