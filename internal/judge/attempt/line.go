package attempt

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
)

// This file finds the line of the lock's code at which a finding stands. Only a run in virtual time has
// such lines, and they are no part of its history.

// PlaceOf returns the line that sent a request or had an effect, or at which an acquire was blocked. The
// event may be nil.
func (r *Run) PlaceOf(e *Event) stack.Place {
	place := r.sender(e)
	if place.InLibrary && place.CalledFrom == "" {
		// A library's own goroutine has no frame of the user's, but the user's acquire has started it.
		place.CalledFrom = r.siteOf(takesKey).OwnLine()
	}
	// An adapter may hand the library's release to simrun, so that it has no frame of the user's either.
	inRelease := e != nil && (e.Kind == history.Releasing || e.SentIn(history.InRelease))
	acquire := r.siteOf(takesKey)
	if place.Library.Package != "" && !inRelease && cmp.Or(place.CalledFrom, place.Line) == acquire.OwnLine() {
		place.Library.Func = acquire.Place("").Library.Func // also for what that call does in the background
	}
	return place
}

// PlaceOfAcquire returns the user's own line that asks for the lock.
func (r *Run) PlaceOfAcquire() stack.Place {
	place := r.PlaceOf(cmp.Or(r.LatestGrant(), r.Latest(Never, IsRequest)))
	return stack.Place{Line: cmp.Or(place.CalledFrom, place.Line)}
}

// CallsOf is [stack.Site.Calls] for the request behind an event, which may be nil.
func (r *Run) CallsOf(e *Event) []string {
	if e = r.sentFor(e); e == nil {
		return nil
	}
	return e.Site.Calls()
}

// sentFor returns the request that has had an effect, or else the event itself.
func (r *Run) sentFor(e *Event) *Event {
	if e != nil && !e.IsAnyCommand() && e.Kind != history.Undelivered && e.Of > 0 {
		return r.Find(e.Of)
	}
	return e
}

func (r *Run) sender(e *Event) stack.Place {
	if e = r.sentFor(e); e == nil {
		return stack.Place{}
	}
	if e.Kind == history.Residue {
		return stack.PlaceIn(e.Text)
	}
	if e.Kind == history.Released { // the call of failed work, which no helper makes
		return e.Site.Place("")
	}
	if r.ShowsPermits() {
		return e.Site.Place(e.Detail, r.siteOf(changeIn(history.InAcquire)), r.siteOf(changeIn(history.InBackground)), r.siteOf(changeIn(history.InRelease)))
	}
	return e.Site.Place(e.Detail, r.siteOf(takesKey), r.siteOf(renewsKey), cmp.Or(r.siteOf(FreesKey), r.siteOf(triesRelease)))
}

// These select the usual effect of each part of a lock.
var (
	takesKey     = Where("by an acquire", func(e *Event) bool { return e.Of > 0 && e.Phase == Asking }, history.Locked)
	renewsKey    = Where("by its holder", func(e *Event) bool { return e.Of > 0 && e.Client == e.Owner && e.Phase == Holding }, history.Renewed)
	FreesKey     = Where("by its owner", func(e *Event) bool { return e.Of > 0 && e.Client == e.Owner }, history.Unlocked)
	triesRelease = Where("in a release", func(e *Event) bool { return history.Acts(e.Event) && e.Attempt.PhaseAt(e) == Releasing }, history.Command)
)

// AcquireSite returns where the latest acquire asked for the key that it got, or nil.
func (r *Run) AcquireSite() *stack.Site { return r.siteOf(takesKey) }

// LatestGrant returns the latest creation of the key by an acquire, or nil.
func (r *Run) LatestGrant() *Event { return r.Latest(Never, takesKey) }

// siteOf returns the site of the latest request with an effect, or nil.
func (r *Run) siteOf(effect Filter) *stack.Site {
	if e := r.Latest(Never, effect); e.Command() != nil {
		return e.Request.Site
	}
	return nil
}

// StepLine returns the line for a step of a proof, or "".
func (r *Run) StepLine(e *Event) string {
	if e.Kind == history.Accessed {
		return r.sender(e).Line
	}
	if e.Kind == history.Entered {
		if h := e.Attempt.Hold(); h != nil && h.Keyless() { // the line that has begun the work
			return h.Acquired.Site.OwnLine()
		}
	}
	if e.Kind == history.Raised {
		return cmp.Or(e.Site.OwnLine(), r.sender(e).Line)
	}
	if !e.IsAnyCommand() && e.Of == 0 || e.Kind == history.Residue { // it has sent nothing
		return ""
	}
	place := r.sender(e)
	if place.Library.Package != "" {
		return cmp.Or(place.CalledFrom, place.Line)
	}
	return place.Line
}
