package attempt

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// This file has the requests beside the watched key. They can decide whether a handler takes or releases its lock.

func (r *Run) addServiceSend(e *Event) {
	if t := r.linkedAttempt(e.Event); t != nil {
		e.Attempt, t.serviceSends = t, append(t.serviceSends[max(0, len(t.serviceSends)+1-maxOtherSends):], e)
	}
}

// ServiceSends returns the latest requests that the service sent for the attempt between two times, even if they never arrived.
func (t *Attempt) ServiceSends(from, until int64) Log {
	return LogFrom(slices.DeleteFunc(slices.Clone(t.serviceSends), func(e *Event) bool { return e.Sent < from || e.Sent > until }))
}

// SkippedAfter returns the service's failed send with which a handler ended before it had sent its release, or nil.
func (t *Attempt) SkippedAfter() *Event {
	e := t.ServiceSends(At(t.Releasing), At(t.Released)).Newest()
	if e == nil || t.Released == nil || e.succeededBy(t.Released.At) || t.Traits().NeverFrees {
		return nil
	}
	mayRelease := func(q *Event) bool {
		renews := q.Request != nil && slices.ContainsFunc(q.Request.Effects, Is(history.Renewed).Match)
		return q.Keys != "" && t.Releasing.At <= q.Sent && q.Sent <= t.Released.At && !renews
	}
	if slices.ContainsFunc(slices.Concat(t.Requests().After(t.Releasing).Events, t.otherSends), mayRelease) {
		return nil
	}
	return e
}

// WithFault returns a send and the last fault that hit it. Both may be nil.
func (e *Event) WithFault() []*Event {
	if e == nil {
		return nil
	}
	return []*Event{e, e.Hits().Fired()}
}

// LastWrite returns the service's last command before an event that may have changed the keys of a request, or nil.
func (r *Run) LastWrite(request, before *Event) *Event {
	return r.LatestBefore(before, Where("writes the keys "+request.Keys, func(e *Event) bool {
		wasAccepted := e.Result == history.StatusResult || e.Result == history.PositiveResult
		return e.Keys == request.Keys && e.Keys != "" && wasAccepted && !history.OnlyReads(e.Detail)
	}, history.OtherCommand))
}

// OtherGrant returns the request by which a successful acquire took another key in place of the watched one, or nil. It
// has the command and the reply of a grant, and a key that the acquire of that grant did not use.
func (t *Attempt) OtherGrant() *Event {
	usual := t.LatestGrant().Command()
	if usual == nil || usual.Result == "" || t.Header.Keys > 1 || t.Spread {
		return nil
	}
	sends, usualSends := t.allSends(), usual.Attempt.allSends()
	if slices.ContainsFunc(sends, func(e *Event) bool { return slices.Contains(strings.Split(e.Keys, ","), "1") }) {
		return nil
	}
	for _, e := range sends {
		hasKey := func(other *Event) bool { return other != e && other.Keys == e.Keys }
		isLikeGrant := e.Detail == usual.Detail && e.Result == usual.Result && e.At <= At(t.Acquired)
		if isLikeGrant && !slices.ContainsFunc(usualSends, hasKey) && (t.Released == nil || slices.ContainsFunc(sends, hasKey)) {
			return e
		}
	}
	return nil
}

func (t *Attempt) allSends() []*Event {
	return slices.Concat(t.Requests().Events, t.otherSends, t.serviceSends)
}
