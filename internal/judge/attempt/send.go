package attempt

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// This file says what became of a call's sends at its client. A send is a command, or an event [history.Undelivered].

// maxOtherSends bounds the sends of an attempt beside its requests. A subscription may ping for the whole run.
const maxOtherSends = 256

// addOtherSend gives an attempt a send that is not among its [Attempt.Requests].
func (r *Run) addOtherSend(e *Event) {
	if t := r.linkedAttempt(e.Event); t != nil {
		t.otherSends = append(t.otherSends[max(0, len(t.otherSends)+1-maxOtherSends):], e)
	}
}

// LastAcquireSend returns the last send of the acquire, or nil.
func (t *Attempt) LastAcquireSend() *Event {
	return t.lastSend(t.Asked, t.Requests().UpTo(cmp.Or(t.Acquired, t.Refused)).Newest(), At(cmp.Or(t.Acquired, t.Refused)))
}

// LastReleaseSend returns the last send of the release, in the background too, or nil.
func (t *Attempt) LastReleaseSend() *Event {
	return t.lastSend(t.Releasing, t.SentSinceRelease().Newest(), Never)
}

// lastSend returns the last send of a call, given its last request that has arrived by its end. Housekeeping counts only
// if a fault made it fail, because the request behind it then stays in the client.
func (t *Attempt) lastSend(began, arrived *Event, end int64) *Event {
	if began == nil || began.Sent <= sentAt(arrived) {
		return arrived
	}
	last, latest := arrived, int64(0)
	for _, e := range slices.Concat(t.Requests().After(began).Events, t.otherSends) {
		if e.Sent < began.At || e.Sent > began.Sent {
			continue
		}
		latest = max(latest, e.Sent)
		failedByFault := e.firings() != "" && !e.succeededBy(end)
		if e.Sent > sentAt(last) && (failedByFault || !history.Housekeeping(e.Detail)) {
			last = e
		}
	}
	return cmp.Or(t.estimateLostSend(began, latest), last)
}

// sentAt returns when a send left its client, or 0 for nil.
func sentAt(e *Event) int64 {
	if e == nil {
		return 0
	}
	return e.Sent
}

// succeededBy reports whether the client had read a reply to a send by a time, and no error.
func (e *Event) succeededBy(at int64) bool {
	return e.Answered > 0 && e.Answered <= at && e.Reply != history.Error
}

// AwaitedUntil returns when the client chose to stop waiting for the reply to a send, or else the given end of its call.
// After a failed connection, a client may keep the request for the next one.
func (e *Event) AwaitedUntil(returned int64) int64 {
	if e.Outcome == history.TimedOut || e.Outcome == history.Cancelled {
		return min(e.Ended, returned)
	}
	return returned
}

// SendBefore returns the attempt's last send before a request, apart from dials and housekeeping, or nil.
func (t *Attempt) SendBefore(next *Event) *Event {
	last := t.Requests().Before(next).Newest()
	for _, e := range t.otherSends {
		isRequest := e.Detail != history.Dialing && !history.Housekeeping(e.Detail)
		if isRequest && sentAt(last) < e.Sent && e.Sent < next.Sent {
			last = e
		}
	}
	return last
}

// UnsentRelease returns the command of a release that its context has ended inside the client, if the release
// has sent nothing since. Otherwise it returns nil.
func (t *Attempt) UnsentRelease() *Event {
	i := slices.IndexFunc(t.otherSends, func(e *Event) bool { return e.Kind == history.Undelivered && e.Sent == 0 })
	if i < 0 || sentAt(t.Releasing) > t.otherSends[i].Ended {
		return nil
	}
	return t.otherSends[i]
}
