package question

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// Abandoned reports whether a shutdown ended the renewals, but left the holder at work until its lease ran
// out at due. A lock may do without renewals after a shutdown if it stops its holder instead.
func Abandoned(h *attempt.Hold, due int64) bool {
	c := h.Closed
	if c == nil || !c.IsShutdown() || c.At >= due || !h.Traits().Renews {
		return false
	}
	told := min(attempt.At(h.Signalled), attempt.At(h.Noticed))
	switch {
	case h.JobEnded(), told < due-h.LastMoments(), told <= c.At+h.Grace:
		return false
	case told <= due && !closeWaits(h.Attempt, told): // Close has promised the job nothing, and the lock stops it in time
		return false
	case h.Noticed != nil && h.Noticed.ReportsCap(), told <= due && h.ReachedCap(h.Header.Cap):
		return false
	case h.Set.At > c.At+h.Grace: // the renewals went on
		return false
	}
	return !h.Capped(nil) || workedLonger(h.Attempt, due-h.Entered.At)
}

// closeWaits reports whether the Close of the attempt's shutdown had not returned by a time.
func closeWaits(t *attempt.Attempt, now int64) bool {
	return !t.Closed.ClosesNothing() && (t.Closed.Answered == 0 || t.Closed.Answered >= now)
}

// workedLonger reports whether the thread's previous attempt finished work that took longer than d. No cap
// then ends a hold after d.
func workedLonger(t *attempt.Attempt, d int64) bool {
	checked := t.Log().Before(t.Asked).Last(attempt.By(t.Thread, history.Checked))
	return checked != nil && checked.At-attempt.At(checked.Attempt.Entered) > d
}
