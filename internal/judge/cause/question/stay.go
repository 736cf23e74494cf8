package question

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Stay asks why a holder worked on after the end of its key.
type Stay struct {
	*attempt.Hold
	Until   int64          // the end of the holder's part in the violation
	Unaware int64          // until this time the lock could have stopped the holder, and did not
	Warned  *attempt.Event // a command after the loss whose answer came in time to stop the holder
	misled  *attempt.Event // the holder renewed or overwrote another client's key, and took that for success
}

func (b *Breach) stayOf(h *attempt.Hold) *Stay {
	h = h.AsConfirmed()
	s := &Stay{Hold: h, Until: b.At, Unaware: min(b.At, attempt.At(h.Checked), attempt.At(h.Noticed))}
	// A lost update shows only at the rival's write, which may come long after this holder's.
	if left := attempt.At(h.Left); h.Gone < left && left < b.At {
		s.Until = min(s.Until, attempt.At(h.Write))
	}
	// A holder that asks before its write is not interrupted. That is enough where a fault has
	// let the next client in anyway.
	asks := h.Traits().Answers && h.Checked == nil
	if asks && h.FaultsAt(h.Due, attempt.Standstills...).Any() {
		s.Unaware = min(s.Unaware, h.Due)
	} else if asks && h.Gone < h.Due-h.Slack {
		s.Until = min(s.Until, h.Due)
	}
	if !h.Keyed() {
		return s
	}
	since := h.Log().After(h.Lost).After(h.Entered).Until(s.Unaware)
	foreign := since.All(attempt.Where("foreign change by "+h.Thread, func(e *attempt.Event) bool {
		return e.Client == h.Thread && e.Owner != h.Thread
	}, history.Renewed, history.Unlocked))
	s.misled = foreign.First(attempt.Where("no mere removal", func(e *attempt.Event) bool {
		return e.Kind == history.Renewed || removalAt(e).Overwrites
	}))
	inquiries := since.All(attempt.Where("answered inquiry of "+h.Thread, func(e *attempt.Event) bool {
		asks := e.Kind == history.Command && e.Request.Inquires() && e.Attempt.Thread == h.Thread
		retakes := e.Kind == history.Locked && h.Header.Keys <= 1
		return (asks || retakes) && e.WasAnswered()
	}, history.Command, history.Locked))
	// A lock that cannot be entered twice expects Redis to refuse its second acquire.
	if h.Log().After(h.Entered).UpTo(h.Left).First(attempt.By(h.Thread, history.Unsupported)) != nil {
		inquiries = inquiries.All(attempt.Where("outside an acquire", func(e *attempt.Event) bool { return e.Call != history.InAcquire }))
	}
	s.Warned = h.Decisive(inquiries.Events)
	if b.Property != check.IgnoredLoss && (asks || s.Chance(attempt.At(s.Warned)) <= h.Grace) {
		s.Warned = nil
	}
	return s
}

// Chance returns for how long after a time the lock could have stopped its holder. A hung holder
// hears nothing, but it checks its lease before it writes.
func (s *Stay) Chance(from int64) int64 {
	if attempt.At(s.Checked) == s.Unaware {
		return s.FaultsBetween(from, s.Unaware, chaos.Stops).Spare(from, s.Unaware)
	}
	return s.Running(from, s.Unaware)
}

// signalledInLastCheck reports whether the lock signalled the loss in good time, while the holder was waiting for the
// answer to its last check. The lock has then done its part, even if that answer was late.
func (s *Stay) signalledInLastCheck() bool {
	c, signalled := s.Checked, attempt.At(s.Signalled)
	return c != nil && c.AskedLock() && c.At-c.Dur <= signalled && signalled < min(c.At, s.Due-s.Margin()-s.Header.Trip())
}

// assured reports whether the holder asked after its loss, and was told that it held the lock.
func (s *Stay) assured() bool {
	c := s.Checked
	return c != nil && c.AskedLock() && s.Gone < c.At-c.Dur && c.At <= s.Until && s.Retaken() == nil
}

// couldKnow reports whether Redis or the holder's own clock showed the loss during the violation.
func (s *Stay) couldKnow() bool {
	// A lock whose waiters take the key over has a lease, although its key has no expiry.
	takenOver := s.Lost != nil && s.Lost.Client != "" && s.Lost.Phase == attempt.Asking
	expired := s.Lost != nil && s.Lost.Kind == history.Expired && s.Renewals.Len() > 0 // a renewal may add the expiry
	hasLease := takenOver || expired || !s.Traits().HasNoLease()
	return s.Warned != nil || s.Denied() != nil || s.Until > s.Due && hasLease && !s.signalledInLastCheck()
}

var requestOrRefusal = attempt.Where("request or refusal", func(e *attempt.Event) bool {
	return e.Kind == history.Denied || attempt.IsRequest.Match(e)
}, history.Command, history.Denied)

// Denied returns the refusal that the acquire got as its last answer, after the loss of its key.
func (s *Stay) Denied() *attempt.Event {
	last := s.Log().After(s.Lost).UpTo(s.Acquired).Until(s.GrantedAt()).Last(requestOrRefusal)
	if last == nil || last.Kind != history.Denied || s.Header.Servers > 1 || s.Header.Keys > 1 {
		return nil
	}
	// Renewals may begin while the service takes its own steps before the work.
	if isReportedAtEntry := attempt.At(s.Notified()) <= s.Acquired.At+s.Header.Prompt(); isReportedAtEntry {
		return nil
	}
	return last
}

// Retaken returns the event by which the holder created its key or its entry again, or nil.
func (s *Stay) Retaken() *attempt.Event {
	created := s.Log().After(s.Lost).Until(s.Unaware).First(attempt.By(s.Thread, history.Locked))
	if created == nil {
		return s.AddedAgain(s.Unaware)
	}
	if created.RestoredBy().Any() || s.CompletesAcquire(created) {
		return nil
	}
	return created
}

// Committed reports whether the holder decided to write while it had every reason to trust its lease.
func (s *Stay) Committed() bool { return s.Warned == nil && attempt.At(s.Checked) <= s.Due }
