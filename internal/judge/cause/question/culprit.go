package question

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// This file finds the event at whose line a finding stands.

// Culprit is the request that left something behind.
func (b *Breach) Culprit() *attempt.Event {
	if b.Left == history.LeftSubscription {
		return cmp.Or(b.Latest(b.At, subscribesForAttempt), b.Latest(b.At, attempt.IsSubscribe))
	}
	return b.ProofLog.Last(attempt.Is(history.Residue))
}

// subscribesForAttempt leaves out what a Redis client restores on a new connection, which has no line of the lock.
var subscribesForAttempt = attempt.Where("subscribes for an attempt", func(e *attempt.Event) bool {
	return attempt.IsSubscribe.Match(e) && e.Of > 0
}, history.Command)

// Culprit is the removal.
func (m *Removal) Culprit() *attempt.Event { return m.Effect }

// Culprit is the renewal.
func (n *Renewal) Culprit() *attempt.Event { return n.Effect }

// Culprit is what gave the key its life.
func (o *StandingKey) Culprit() *attempt.Event { return o.Set }

// Culprit is what gave the key its life.
func (x *EarlyEnd) Culprit() *attempt.Event { return x.Set }

// Culprit is the holder's last request within its lease.
func (x *Expiry) Culprit() *attempt.Event { return lastInquiry(x.Hold, x.Due) }

// Culprit is the holder's last request before it gave up.
func (a *Abort) Culprit() *attempt.Event { return lastInquiry(a.Hold, a.GaveUp.At) }

// Culprit is the request that showed the loss, or else the holder's last.
func (s *Stay) Culprit() *attempt.Event {
	if s.Warned == nil {
		return lastInquiry(s.Hold, s.Until)
	}
	if attempt.IsRequest.Match(s.Warned) && !inquiriesOf(s.Hold).Match(s.Warned) {
		return cmp.Or(s.Requests().After(s.Warned).UpTo(s.Left).First(isNoOwnRead), s.Warned)
	}
	return s.Warned
}

// Culprit is the grant of one permit too many.
func (c *Crowd) Culprit() *attempt.Event { return c.Locked }

// Culprit is the acquire's last request. If none has arrived, another acquire shows the line.
func (a *Admission) Culprit() *attempt.Event {
	return cmp.Or(a.OtherGrant(), a.Log().After(a.Asked).UpTo(a.Acquired).Last(attempt.Acts), a.LatestGrant(), a.LastRequest(a.Acquired))
}

// Culprit is the last request of the check, or of the acquire if the check has sent none.
func (a *Assurance) Culprit() *attempt.Event {
	if a.Checked != nil && a.CheckRequest() == nil {
		return a.LastRequest(a.Acquired)
	}
	return a.LastRequest(a.Checked)
}

// Culprit is the release's last request.
func (r *Receipt) Culprit() *attempt.Event { return r.LastRequest(r.Released) }

// Culprit is the last request of the newer acquire.
func (t *Tokens) Culprit() *attempt.Event { return t.Newer.LastRequest(t.Newer.Acquired) }

// Culprit is the release that left the key, or else its creation.
func (o *Orphan) Culprit() *attempt.Event {
	if o.AfterRelease() {
		return cmp.Or(o.FailedRelease(), ReleaseRequest(o.Attempt))
	}
	return o.Locked
}

// Culprit is the service's request that has refused the waiter, the place where it slept, or else its last request.
func (w *Wait) Culprit() *attempt.Event {
	if request, _ := w.ServiceRefusal(); request != nil {
		return request
	}
	l := w.LogOf(w.Thread).Until(w.At - 1)
	request := cmp.Or(l.Last(attempt.Acts), l.Last(attempt.IsRequest))
	blocked := l.Last(attempt.Where("blocked acquire", func(e *attempt.Event) bool { return e.Site != nil }, history.Waiting))
	wasBlocked := blocked != nil && attempt.At(blocked.Attempt.Refused) > w.From
	if wasBlocked && w.Asleep() && !waitsInAdapter(blocked, request) {
		return blocked
	}
	return request
}

// Culprit is nil, because the finding has a stack.
func (*Misbehaviour) Culprit() *attempt.Event { return nil }

// Culprit is nil, because only a rule knows it.
func (*Rerun) Culprit() *attempt.Event { return nil }

// Culprit is nil, because only a rule knows it.
func (*BrokenRule) Culprit() *attempt.Event { return nil }

// Culprit is nil, because the history does not show the old primary's key.
func (*TwoPrimaries) Culprit() *attempt.Event { return nil }

// waitsInAdapter reports whether an acquire was blocked in a test's code, while the lock sent its requests
// from elsewhere, as an elector does. The request may be nil.
func waitsInAdapter(blocked, request *attempt.Event) bool {
	return request != nil && blocked.Site.InTest() && !request.Site.InTest()
}

// ReleaseRequest returns an event with the line of the attempt's release, or else of another's. It is nil if
// no release has sent anything.
func ReleaseRequest(t *attempt.Attempt) *attempt.Event {
	if t.Releasing.Site != nil {
		return t.Releasing
	}
	return cmp.Or(t.ReleaseRequests().First(attempt.Acts), t.Latest(attempt.Never, attempt.FreesKey))
}

// lastInquiry returns the holder's last request or attempt by a time, or else the one that granted its key.
func lastInquiry(h *attempt.Hold, until int64) *attempt.Event {
	sent := h.Log().After(h.Entered).UpTo(h.Left).Until(until).All(notOfOtherThreads(h.Thread)).Last(inquiriesOf(h))
	if sent == nil && h.Entered != nil && h.Entered.Site != nil {
		return h.Entered
	}
	return cmp.Or(sent, h.Set)
}

// notOfOtherThreads leaves out what the neighbours of a thread send, or have left to the background.
func notOfOtherThreads(thread string) attempt.Filter {
	return attempt.Where("not of a neighbour of "+thread, func(e *attempt.Event) bool { return e.Of == 0 || e.Attempt.Thread == thread })
}

// inquiriesOf selects the requests of a holder at which a finding may stand.
func inquiriesOf(h *attempt.Hold) attempt.Filter {
	if grant := h.Locked.Command(); grant != nil && grant.Site.InLibrary() {
		return isNoOwnRead
	}
	return attempt.Acts
}

// isNoOwnRead leaves out what the caller of a library only reads, because the fix belongs at a call of that library.
var isNoOwnRead = attempt.Where("no read of the caller", func(e *attempt.Event) bool {
	return attempt.IsRequest.Match(e) && (e.Site.InLibrary() || !history.OnlyReads(e.Detail))
}, history.Command)
