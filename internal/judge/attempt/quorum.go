package attempt

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// This file adds up the answers that a lock got from several servers. It hears from each at another time,
// so its view of the majority may differ from the history's.

// confirms reports whether one of several servers had the request's token. If the history does not say,
// any key of the client counts.
func (q *Request) confirms() bool {
	return q.Attempt.Spread && q.Reply == history.Held || q.Reply != history.NotHeld && q.onOwnKey
}

// isOfAbandonedTry reports whether a late request has given a majority to a token that the acquire had
// replaced. The lock did not enter by that grant, which may be nil.
func (t *Attempt) isOfAbandonedTry(grant *Event) bool {
	return t.Spread && grant.SentIn(history.InAcquire) && grant.Request.hasSpentToken()
}

// CompletedAgain returns the event by which a quorum lock regained its majority without knowing that it had
// lost it, or nil. That is a late request of its acquire, or of a renewal that was under way at the loss.
func (h *Hold) CompletedAgain() *Event {
	again := h.Log().After(h.Lost).UpTo(cmp.Or(h.Released, h.Left)).First(By(h.Thread, history.Locked))
	// A key that a failover brings back has no request.
	if again.Command() == nil || !h.Spread || h.Earliest(h.Lost, Is(history.Locked)) != again {
		return nil
	}
	unseen := again.At <= h.Lost.At+h.Grace
	if again.SentIn(history.InAcquire) {
		unseen = h.CompletesAcquire(again) && !h.isOfAbandonedTry(again)
	}
	if !unseen {
		return nil
	}
	return again
}

// CompletesAcquire reports whether a grant comes from a request that a quorum lock's acquire did not wait for.
func (t *Attempt) CompletesAcquire(grant *Event) bool {
	return t.Spread && grant.SentIn(history.InAcquire) && grant.Request.Sent <= At(t.Acquired)
}

// Decisive returns the first of a holder's inquiries and grants that shows it a loss, or nil. On several
// servers, so many must refuse it in one round that the rest are no majority.
func (t *Attempt) Decisive(inquiries []*Event) *Event {
	refused := map[int]int64{} // by server: when it last did
	for _, e := range inquiries {
		switch {
		case e.Kind == history.Locked && !t.CompletesAcquire(e):
			return e
		case e.Kind == history.Locked, e.Request.confirms():
			continue
		}
		refused[e.Server] = e.At
		maps.DeleteFunc(refused, func(_ int, then int64) bool { return then < e.At-t.Grace })
		if t.Header.Servers-len(refused) < t.Header.Majority() {
			return e
		}
	}
	return nil
}

// AsConfirmed returns the hold with the lease that a majority of the servers has confirmed last. One of
// them may have lost the key before another renewed it, so the history need not show that renewal.
func (h *Hold) AsConfirmed() *Hold {
	if !h.Spread || !h.Keyed() || !h.Traits().Renews {
		return h
	}
	renewed := map[int]int64{} // by server: when it last did
	for _, e := range h.Requests().After(h.Set).After(h.Entered).UpTo(h.Left).Events {
		if q := e.Request; q.Inquires() && q.confirms() && q.Answered > 0 && q.Reply != history.Error {
			renewed[e.Server] = e.At
		}
	}
	confirmed, times := *h, slices.Sorted(maps.Values(renewed))
	if spare := len(times) - h.Header.Majority(); spare >= 0 {
		confirmed.Due = max(h.Due, times[spare]+h.Life)
	}
	return &confirmed
}
