package attempt

import (
	"cmp"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// This file says what became of requests that wait on their connection.

// Blocker returns another caller's blocking command behind which the attempt's acquire or release waited at a time, or
// nil. began is the start of that call.
//
// A request may wait inside its client, where nothing shows it. The call is then silent, as is all of its process,
// and goes on just when the other caller is done with the connection.
func (t *Attempt) Blocker(began *Event, now int64) *Event {
	all, own := t.LogOfProcess(t.Thread).All(IsRequest), t.Requests().After(began)
	blocker, last := all.Until(now).Newest(), own.Until(now).Newest()
	switch {
	case At(began) > now, !blocker.isBlocking(), blocker.Request.WasReadBy(now), blocker.Hits().Any():
		return nil
	case blocker.Attempt == t, last != nil && !last.Request.WasReadBy(now):
		return nil
	}
	returned := At(cmp.Or(t.Released, t.Refused))
	waited := returned == Never || returned > now && last == nil
	if next := own.During(now+1, Never).Oldest(); next != nil {
		ahead := cmp.Or(all.Before(next).Newest(), blocker)
		waited = ahead.Answered == 0 || ahead.Answered-t.Header.Trip() <= next.At && next.Sent <= ahead.Answered+t.Header.Trip()
	}
	if !waited {
		return nil
	}
	return blocker
}

// isBlocking reports whether an event is a linked request that may wait on the server. e may be nil.
func (e *Event) isBlocking() bool { return e != nil && e.Request.Linked() && history.Blocks(e.Detail) }

// TimedOutWait returns the blocking command during which the acquire failed with a network error, although no fault
// hit it. It returns nil if there is none.
func (t *Attempt) TimedOutWait() *Event {
	last := t.Requests().UpTo(t.Refused).Newest()
	if t.Refused == nil || !t.Refused.HasNetworkError() || !last.isBlocking() || last.Request.WasReadBy(t.Refused.At) || t.AcquireFaults().Any() {
		return nil
	}
	return last
}

// LostBeforeArrival returns the faults that kept the last request of a running acquire from Redis. One lost request
// does that to all others on its connection.
func (t *Attempt) LostBeforeArrival() Faults {
	last := t.LastAcquireSend()
	if last == nil || IsRequest.Match(last) || !t.recordsCall(t.Asked) || cmp.Or(t.Acquired, t.Refused) != nil {
		return nil
	}
	return t.AcquireFaults().With(chaos.Blocks)
}
