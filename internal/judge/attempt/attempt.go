// Package attempt builds the record of a run: each attempt to use the lock, with its acquire, work and
// release, its requests and its lease. The checks, the rules of causes and the explanations read that record.
//
// In virtual time, the history has the facts. This is the only package that may estimate them where it does
// not: for a live run, an old history, a goroutine that serves several attempts, and a lock without a
// visible key.
package attempt

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
)

// Attempt is one call of Acquire by a thread, and all that follows from it. Events that have not happened
// are nil. While a history is being read, it has the events so far.
type Attempt struct {
	*Run          // nil if only a [Tracker] has built it
	Thread string // the thread
	Acquire
	Work
	Release
	Closed  *Event // its process closed the lock, or began to
	Crashed *Event

	sent         journal  // see [Attempt.Requests]
	otherSends   []*Event // its latest housekeeping, and sends that never arrived
	serviceSends []*Event // see [Attempt.ServiceSends]
	stage        int      // how far it has got; see [stages]
	clues        senderClues
}

// Acquire is the call that asks for the lock.
type Acquire struct {
	Asked, Acquired, Refused *Event
	Token                    int // of the try that got the lock; 0 if the history does not show it
}

// Work is the critical section.
type Work struct {
	Entered, Read, Checked *Event
	Signalled, Noticed     *Event // the lock signalled a loss, and the holder acted on it
	Aborted                *Event
	Failed                 *Event // it has returned an error
	Left                   *Event // or the crash
	Writes                 bool   // it has decided to write
	Write                  *Event // the store accepted or rejected it, maybe long after left
}

// Release is the call that gives the lock back.
type Release struct{ Releasing, Released *Event }

// Phase is how far an attempt has got. The clean-up after a refusal is part of asking.
type Phase int

// The phases.
const (
	Over Phase = iota
	Asking
	Holding
	Releasing
)

// PhaseAt returns the attempt's phase just after an event.
func (t *Attempt) PhaseAt(e *Event) Phase {
	passed := func(x *Event) bool { return x != nil && x.Seq <= e.Seq }
	switch {
	case !passed(t.Asked), passed(t.Released):
		return Over
	case passed(t.Releasing):
		return Releasing
	case passed(t.Acquired):
		return Holding
	}
	return Asking
}

// Log returns all events of the attempt's thread and of its key, those of other attempts too.
func (t *Attempt) Log() Log { return t.LogOf(t.Thread) }

// Requests returns the commands that the attempt sent, and that can read or change a lock. That includes
// its renewals and its clean-up.
func (t *Attempt) Requests() Log { return t.sent.log() }

// LastRequest returns the last request that may be the attempt's before one of its steps, or nil. Unlike
// [Attempt.Requests], it includes those whose thread the history does not show. A renewal before the work
// is no request of the acquire.
func (t *Attempt) LastRequest(step *Event) *Event {
	before := t.Log().After(t.Asked).UpTo(step)
	if step != nil && step == t.Acquired {
		before = before.Until(t.GrantedAt())
	}
	return before.Last(IsRequest)
}

// SentSinceRelease returns the requests that the attempt has sent since its release began, in the background too.
// An earlier request may arrive among them, if a fault has held it up.
func (t *Attempt) SentSinceRelease() Log {
	return t.Requests().After(t.Releasing).All(Where("sent since the release", func(e *Event) bool { return e.SentAt() >= t.Releasing.At }))
}

// ReleaseRequests returns those of [Attempt.SentSinceRelease] that arrived before the release returned.
func (t *Attempt) ReleaseRequests() Log { return t.SentSinceRelease().UpTo(t.Released) }

// GoesOn reports whether the attempt has sent a request more than a lease after its release, when no retry can
// serve a purpose. A shutdown may come at any time.
func (t *Attempt) GoesOn() bool {
	last := t.LastOutsideShutdown()
	return last != nil && t.Released != nil && last.At > t.Released.At+t.LeaseTime()+t.Grace
}

// LastOutsideShutdown returns the attempt's latest request that no shutdown has sent, or nil.
func (t *Attempt) LastOutsideShutdown() *Event {
	return t.Requests().Last(Where("outside a shutdown", func(e *Event) bool { return e.Call != history.InClose }))
}

// JobEnded reports whether a shutdown has cancelled the context that the holder shares with its lock. That
// tells the holder to stop.
func (t *Attempt) JobEnded() bool { return t.Closed != nil && t.Closed.HasEndedContext() }

// Notified returns the event by which the lock reported a loss, or nil.
func (t *Attempt) Notified() *Event { return cmp.Or(t.Signalled, t.Noticed) }

// ReachedCap reports whether the lock stopped its holder at a cap of the given length, which may be 0. A timeout
// counts from the try that got the lock, or from the start of the acquire.
func (t *Attempt) ReachedCap(length int64) bool {
	stopped := t.Notified()
	if length == 0 || stopped == nil || t.Acquired == nil || t.Asked == nil {
		return false
	}
	tolerance := history.CapTolerance(length) + t.Slack
	held := stopped.At - min(t.lastTryStart(), t.tickBeforeHold())
	beyond := stopped.At - t.Asked.At - length
	return held >= length-tolerance || max(beyond, -beyond) <= tolerance
}

// tickBeforeHold returns the time one interval before the first renewal, or never. A cap that counts the ticks of a
// timer for the whole process counts from then.
func (t *Attempt) tickBeforeHold() int64 {
	renewals := t.Log().After(t.Acquired).UpTo(t.Notified()).All(By(t.Thread, history.Renewed)).Events
	if len(renewals) < Pattern {
		return Never
	}
	interval := min(renewals[1].At-renewals[0].At, renewals[2].At-renewals[1].At) // a fault may have lengthened one
	failed := t.Requests().After(t.Acquired).First(HasMishap)                     // its tick counts too
	return min(renewals[0].At, At(failed)) - interval
}

// lastTryStart returns when the try that got the lock may have begun. The history has only the time of its last
// request. A fault since the previous refusal can have delayed that request, or made the Redis client send it again.
func (t *Attempt) lastTryStart() int64 {
	earliest, sent := t.Asked.At, min(cmp.Or(t.Asked.Sent, t.Acquired.At), t.GrantedAt()) // renewals may begin before the work
	// On several servers, a refusal does not end a try.
	if refusal := t.Requests().Until(sent).Last(wasRefused); refusal != nil && !t.Spread {
		earliest = min(refusal.Answered, sent)
	}
	if faults := t.FaultsBetween(earliest, sent, Hindrances...); faults.Any() {
		return max(earliest, faults[0].Fired.At-t.Header.Trip())
	}
	return sent
}

var wasRefused = Where("refused", func(e *Event) bool { return e.Reply == history.NotHeld && e.Answered > 0 })

// DiscardedGrant reports whether an acquire failed, although it had read the grant and no fault had hit it.
func (t *Attempt) DiscardedGrant(grant *Event) bool {
	if t.Refused == nil || !grant.Request.Linked() || t.Header.Keys > 1 || t.Spread {
		return false
	}
	return grant.Undisturbed() && t.ReadBeforeRefusal(grant.Request) && !t.AcquireFaults().Any()
}

// ReadBeforeRefusal reports whether a failed acquire had read the reply to a request. It never sees the reply to
// that of an earlier call, which a Redis client may send again after a reconnect.
func (t *Attempt) ReadBeforeRefusal(q *Request) bool {
	isOfEarlierCall := q.Of != 0 && t.Asked != nil && q.Of < t.Asked.Seq
	return !isOfEarlierCall && q.WasReadBy(t.Refused.At)
}

// NoticedInCall reports whether the holder came straight from a call into the lock when it noticed its loss.
func (t *Attempt) NoticedInCall() bool {
	if t.Noticed == nil {
		return false
	}
	returned := t.Log().UpTo(t.Noticed).Last(By(t.Thread, history.Extended, history.InnerReleased, history.Reentered, history.Unsupported))
	return t.Noticed.Dur > 0 || returned != nil && t.Noticed.At-returned.At <= t.Slack
}

// CheckRequest returns the last command during the holder's question whether it still holds the lock, or
// nil. It may have gone to a replica.
func (t *Attempt) CheckRequest() *Event {
	return t.Log().During(t.Checked.At-t.Checked.Dur, t.Checked.At).Last(Is(history.Command, history.AtReplica))
}

// HadKeyAt reports whether the client had the key when a request arrived. The request may be nil.
func (t *Attempt) HadKeyAt(e *Event) bool {
	if e == nil {
		return false
	}
	locked := t.Log().UpTo(e).Last(By(t.Thread, history.Locked))
	return locked != nil && t.Log().After(locked).UpTo(e).First(EndsKeyOf(t.Thread)) == nil
}

// SameProcess reports whether two threads or processes belong to one client.
func SameProcess(a, b string) bool { return history.Process(a) == history.Process(b) }

// Traits returns the traits of the attempt's side of the lock. The probe sees only writers, so a reader's
// own commands must show whether it renews.
func (t *Attempt) Traits() history.Traits {
	traits := t.Run.Traits()
	if !t.IsReader(t.Thread) || t.Entered == nil {
		return traits
	}
	renews := t.Requests().During(t.Entered.At+t.Header.Trip(), Never).UpTo(t.Left).Len() > 0
	if renews || At(t.Left)-t.Entered.At > LongestRenewalPause(t.LeaseTime()) {
		traits.Renews = renews
	}
	if !renews && At(t.Left)-t.Entered.At > t.LeaseTime() { // nothing stopped it
		traits.Signals, traits.Times = t.Noticed != nil, false
	}
	traits.Answers, traits.NeedsContext = false, traits.NeedsContext && !renews
	return traits
}
