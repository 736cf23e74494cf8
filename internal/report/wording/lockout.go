package wording

import (
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// LockOut is the longest time in which clients waited and none entered, without normal work.
// Its value is in milliseconds. Older results have only the whole time, which is an upper bound.
func LockOut(s results.Strategy) Figure {
	switch {
	case s.Price == nil:
		return measured(s, noFigure)
	case s.Price.ExcessLockOutMS == nil:
		return Figure{Value: s.Price.LockOutMS, Text: "≤ " + Millis(s.Price.LockOutMS)}
	}
	ms, _ := s.ExcessLockOutMS()
	return Figure{Value: ms, Text: Millis(ms)}
}

// ShownLockOut is [LockOut] as a table or a chart shows it. The milliseconds in which a lock changes
// hands are none, unless they are a violation or a real part of a short lease.
func ShownLockOut(sc results.Scenario, s results.Strategy) Figure {
	const second = 1000
	f := LockOut(s)
	if !f.IsMissing() && f.Value < second && IsBrief(sc, f.Value) && HarmOf(s) != check.LockedOut {
		return Figure{Text: "none"}
	}
	return f
}

// IsBrief reports whether a lock-out of so many milliseconds is negligible in a scenario.
func IsBrief(sc results.Scenario, ms float64) bool { return ms <= sc.LeaseMS/10 }

// LockOutText explains a lock-out that the lock's result does not, or returns "".
func LockOutText(sc results.Scenario, s results.Strategy) string {
	switch harm := HarmOf(s); {
	case harm == check.LockedOut && s.LockOutByMS("orphan") > 0:
		return "a leftover key locked the others out; the table has the longest lock-out of all runs"
	case harm == check.LockedOut && s.LockOutByMS("starved") > 0:
		return "a client waited " + Millis(s.Violations["starved"].WorstMS) + " for the lock, which is more than the scenario allows"
	case harm == check.OK && !IsBrief(sc, LockOut(s).Value):
		return "others waited up to " + LockOut(s).Text + " longer, which is allowed"
	}
	return ""
}
