package question

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// IsAboutOtherKey reports whether a key beside the watched one has decided a question. That contradicts each defect, because they describe the use of the watched key.
func IsAboutOtherKey(q Question) bool {
	switch q := q.(type) {
	case *Admission:
		return q.OtherGrant() != nil
	case *Wait:
		request, _ := q.ServiceRefusal()
		return request != nil
	}
	return false
}

// ServiceRefusal returns the service's request after which the waiter last gave up, if the lock had not refused it. write
// is the command by which an interrupted attempt has left that request's key behind. Each may be nil.
func (w *Wait) ServiceRefusal() (request, write *attempt.Event) {
	refused := w.Log.Last(attempt.By(w.Thread, history.Refused))
	if won := w.Log.UpTo(refused).Last(attempt.By(w.Thread, history.Locked)); won != nil && w.FutileWins() >= attempt.Pattern {
		refused = won.Attempt.Refused // a later try may have met the key of another waiter
	}
	if refused == nil {
		return nil, nil
	}
	t := refused.Attempt
	from, until := t.Prelude()
	sentNothing := t.Asked != nil && t.Asked.Sent == 0 && t.Requests().Len() == 0
	if sentNothing {
		from, until = 0, refused.At
	}
	if request = t.ServiceSends(from, until).Newest(); request == nil || request.Result == "" {
		return nil, nil
	}
	write = w.LastWrite(request, refused)
	if write == nil || write.At > w.From+w.Bound || write.Attempt == t || interruption(write) == nil {
		write = nil // or a long run has forgotten it
	}
	wasRefused := gotNothing(request) && (request.Detail == "set" || request.Detail == "setnx")
	if sentNothing && write == nil && !wasRefused { // the lock itself may have failed without a request
		return nil, nil
	}
	return request, write
}

// interruption returns what kept an attempt from undoing its write, or nil.
func interruption(write *attempt.Event) *attempt.Event {
	t := write.Attempt
	return cmp.Or(t.Crashed, t.Closed, t.ServiceSends(write.Sent, attempt.Never).Last(wasHit))
}

var wasHit = attempt.Where("hit by a fault", func(e *attempt.Event) bool { return e.Hits().Any() })
