package attempt

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// This file estimates what became of a call's sends, and its deadline. That is needed for a live run, a history before
// version 8, and a call that leaves its requests to a goroutine that serves all calls.

// recordsCall reports whether the history names the faults of a call.
func (t *Attempt) recordsCall(began *Event) bool { return t.namesFirings() && began.Sent > 0 }

// estimateLostSend returns a stand-in for the last send of a call, if the record lacks it, or else nil. latest is
// the time of the last send that it has. The stand-in has no name, faults or end.
func (t *Attempt) estimateLostSend(began *Event, latest int64) *Event {
	if t.Header.Records(history.EverySend) && latest == began.Sent {
		return nil
	}
	return &Event{Attempt: t, Event: &history.Event{Kind: history.Undelivered, Seq: began.Seq, At: began.Sent, Client: began.Client, Sent: began.Sent}}
}

// estimateLastTryFaults returns the faults of an acquire since its last request that has arrived.
func (t *Attempt) estimateLastTryFaults() Faults {
	last := cmp.Or(t.Requests().UpTo(t.Acquired).Newest(), t.Asked)
	if t.recordsCall(t.Asked) {
		return t.AcquireFaults().Since(last)
	}
	return t.FaultsBetween(last.At, t.Acquired.At, chaos.Blocks)
}

// estimateLostConnection takes a new connection after a refusal as the sign that the old one broke.
func (t *Attempt) estimateLostConnection() bool {
	return OpensConnection.Match(t.Log().After(t.Refused).First(Is(history.Command)))
}

// mayFollowLostTry reports whether a script may carry the token of a try that a fault has kept from Redis. Only
// a token that arrives gets a number.
func (q *Request) mayFollowLostTry() bool {
	hasUnknownToken := q.Token == 0 && q.Attempt.Token > 0
	return hasUnknownToken && q.Attempt.Asked.Faults != "" && q.Of > 0 && strings.HasPrefix(q.Detail, "eval")
}

// Deadline returns when the time was up that the caller gave the acquire. If the history lacks it, that is when the acquire
// failed under an ended context, or else never.
func (t *Attempt) Deadline() int64 {
	switch {
	case t.Asked != nil && t.Asked.Deadline > 0:
		return t.Asked.Deadline
	case t.Refused != nil && t.Refused.HasEndedContext():
		return t.Refused.At
	}
	return Never
}

// BrokeIdleConnection returns the faults that came between the last command and a release that never
// reached Redis. Some clients notice a broken connection only at its next use.
func (t *Attempt) BrokeIdleConnection() Faults {
	last := cmp.Or(t.Requests().UpTo(t.Released).Newest(), t.Acquired)
	if t.recordsCall(t.Releasing) || At(last) >= t.Releasing.At { // then the release's faults have them
		return nil
	}
	return t.FaultsBetween(At(last), t.Releasing.At, chaos.Blocks)
}
