package attempt

import (
	"github.com/lockchaos/simrun/internal/history"
)

// This file finds what an acquire does beyond asking once for the lock.

// NestedTry returns the request by which the attempt asked in vain for the key that it had got by a grant, or nil.
func (t *Attempt) NestedTry(grant *Event) *Event {
	try := t.Requests().After(grant).First(isNestedTry)
	if try == nil || !grant.Undisturbed() || len(try.Request.Effects) > 0 || At(t.Acquired) <= try.At+t.Header.Prompt() {
		return nil
	}
	return try
}

var isNestedTry = Where("nested try", func(e *Event) bool { return e.Try == history.NestedTry }, history.Command)

// AbandonedBy returns the attempt whose acquire had failed before it sent a try. It returns nil for any other event,
// and if the try serves a later acquire. e may be nil.
func (e *Event) AbandonedBy() *Attempt {
	if e == nil || e.Try != history.LateTry {
		return nil
	}
	t := e.Attempt.linkedAttempt(e.Event)
	if t == nil || t.Refused == nil || e.Attempt != t && e.Attempt.Asked != nil {
		return nil
	}
	return t
}

// ChoseToSend reports whether the lock's code has made a late try of the attempt. After a fault, its Redis client may
// only have delivered an older one.
func (t *Attempt) ChoseToSend(try *Event) bool {
	if At(t.FirstFault()) > try.Sent {
		return true
	}
	for _, e := range t.LogOfProcess(t.Thread).After(t.Refused).Before(try).All(isLateTry).Events {
		if e.Of == try.Of && e.Server == try.Server && e.Reply == history.NotHeld && e.Request.WasReadBy(try.Sent) {
			return true
		}
	}
	return false
}

var isLateTry = Where("late try", func(e *Event) bool { return e.Try == history.LateTry }, history.Command)

// ReleaseBeforeWork returns the grant that a successful acquire had received, and the removal by which it gave that
// key back before it returned. Both are nil if the acquire may have had a reason to, or has tried again.
func (t *Attempt) ReleaseBeforeWork() (grant, removal *Event) {
	asking := t.Log().After(t.Asked).UpTo(t.Acquired)
	grant = asking.Last(By(t.Thread, history.Locked))
	removal = asking.After(grant).First(EndsKeyOf(t.Thread))
	if t.Spread || !grant.SentIn(history.InAcquire) || !removal.SentIn(history.InAcquire) || removal.Attempt != t {
		return nil, nil
	}
	sent := t.Requests().After(grant).UpTo(t.Acquired)
	between := sent.Before(removal.Command())
	unconfirmed := !grant.Request.WasReadBy(removal.Sent) || between.First(HasMishap) != nil || between.First(IsCommand("wait", "waitaof")) != nil
	last := tokenOf(sent.Newest())
	if triedAgain := t.Header.Keys <= 1 && last > 0 && last != tokenOf(grant); unconfirmed || triedAgain {
		return nil, nil
	}
	return grant, removal
}
