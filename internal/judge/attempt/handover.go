package attempt

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// This file follows a key that one client's request has made for another.

// HandedOverBy returns the removal by which another client's request passed its key on in a grant, or nil.
func (e *Event) HandedOverBy() *Event {
	before := e.Attempt.Find(e.Seq - 1) // without links, the effects of one request still follow each other
	if q := e.Request; q.Linked() {
		before = LogFrom(q.Effects).Before(e).Newest()
	}
	if before == nil || before.Kind != history.Unlocked || before.Client != before.Owner || before.Client == e.Attempt.Thread {
		return nil
	}
	return before
}

// IsGift reports whether another client's request has made a grant, by a release or by a try of its own.
func (e *Event) IsGift() bool {
	q := e.Request
	return q.Linked() && (!SameProcess(q.Client, e.Client) || q.Thread != "" && q.Thread != e.Client && e.Client != q.Client)
}

// ServedEntry returns the event that added an entry to a queue, if a request has made a grant for that entry in
// place of its own token. Otherwise it returns nil.
func (e *Event) ServedEntry() *Event {
	if !e.Request.Linked() || e.Request.Reply == history.Held {
		return nil
	}
	l := e.Attempt.LogOfProcess(e.Client)
	gone := l.During(e.At, e.At).All(Is(history.Dequeued)).Events
	if len(gone) == 0 {
		return nil
	}
	added := l.Before(e).All(Is(history.Queued)).Events // their numbers grow
	if i, found := slices.BinarySearchFunc(added, gone[0].Value, func(e *Event, n int64) int { return cmp.Compare(e.Value, n) }); found {
		return added[i]
	}
	return nil
}
