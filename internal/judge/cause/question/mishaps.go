package question

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// Mishaps returns what went wrong on the way to a question: the request that failed, the fault that hit it,
// and the error that followed. Some may be nil.
func Mishaps(q Question) []*attempt.Event {
	switch q := q.(type) {
	case *Expiry:
		return renewalMishaps(q.Hold, q.Due)
	case *Abort:
		return renewalMishaps(q.Hold, q.GaveUp.At)
	case *Admission:
		return q.Culprit().Mishaps()
	case *Wait:
		if _, write := q.ServiceRefusal(); write != nil {
			return []*attempt.Event{write, interruption(write)}
		}
	case *Orphan:
		if q.AfterRelease() {
			return q.FailedRelease().Mishaps()
		}
		if attempt.At(q.Refused) <= q.Until {
			return append(q.Locked.Mishaps(), q.Refused)
		}
		return q.Locked.Mishaps()
	}
	return nil
}

// renewalMishaps looks at the time from a holder's last renewal on.
func renewalMishaps(h *attempt.Hold, until int64) []*attempt.Event {
	failed := h.Requests().After(h.Entered).After(h.Set).UpTo(h.Left).Until(until).Last(attempt.HasMishap)
	raised := h.Log().After(h.Entered).After(h.Set).UpTo(h.Releasing).Until(until).Last(attempt.By(h.Thread, history.Raised))
	return append(failed.Mishaps(), raised)
}

// FailedRelease returns the first request of the release that failed, or nil.
func (o *Orphan) FailedRelease() *attempt.Event {
	return o.SentSinceRelease().Until(o.Until).First(attempt.HasMishap)
}
