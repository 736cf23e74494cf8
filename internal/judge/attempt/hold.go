package attempt

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// Hold is an attempt that got the lock, with the life of its key. If the history does not show the key, the
// holder's commands stand in for the grant and the renewals.
type Hold struct {
	*Attempt
	Lease
}

// Lease is the life of a holder's key.
type Lease struct {
	Locked   *Event // nil if the client had no key
	Renewals Log
	Set      *Event // the grant or the last renewal
	Lost     *Event // nil if the key's end is not shown

	Life int64 // from the start of the lease of set, as the holder counts it
	Due  int64 // the end of that life
	Gone int64 // when the key ended; never if it did not
}

// Hold returns the attempt with its lease, or nil if it did not get the lock.
func (t *Attempt) Hold() *Hold { return t.HoldUpTo(nil) }

// HoldUpTo is [Attempt.Hold], but ends the hold at a loss among the given events, even if its key came back.
func (t *Attempt) HoldUpTo(ends []*Event) *Hold {
	h := &Hold{t, Lease{Gone: Never}}
	switch {
	case h.Asked == nil || h.Acquired == nil:
		return nil
	case t.Keyed():
		h.followKey(ends)
	default:
		h.Lost = h.Log().After(h.Log().UpTo(h.Acquired).Last(By(h.Thread, history.Locked))).First(EndsKeyOf(h.Thread))
		h.Estimate(min(At(h.Lost), At(h.lostEntry())))
	}
	return h
}

// tookLaterKeyForOwn reports whether the acquire learned that its key was gone, and then matched another's token.
func (h *Hold) tookLaterKeyForOwn() bool {
	if h.Lost == nil {
		return false
	}
	sinceLoss := h.Log().After(h.Lost).UpTo(h.Acquired)
	denied := sinceLoss.Last(By(h.Thread, history.Denied))
	return denied != nil && sinceLoss.After(denied).First(By(h.Thread, history.SameToken)) != nil
}

// waitedAgain reports whether the acquire went back to polling after its key had ended. It then did not enter by that
// grant. A poll is like the acquire's first request, and cannot be a renewal.
func (h *Hold) waitedAgain() bool {
	if At(h.Lost) > h.Acquired.At || h.Partial() || !h.Locked.Request.Linked() {
		return false
	}
	sent := h.Requests().Until(h.GrantedAt())
	first, polled, slept := sent.Oldest(), false, false
	wasRead := func(e *Event) bool { return e.Answered > 0 }
	sawGrant := slices.ContainsFunc(sent.From(h.Locked.Command()).UpTo(h.Lost).Events, wasRead)
	var previous *Event
	for _, e := range sent.After(h.Lost).Events {
		if polled && wasRead(previous) && e.Sent-previous.Answered > h.Header.Prompt() {
			slept = slept || !h.FaultsBetween(previous.Answered, e.Sent, Hindrances...).Any()
		}
		mayRenew := sawGrant && e.Token != 0 && e.Token == h.Locked.Request.Token
		if e.Detail == first.Detail && e.Keys == first.Keys && !mayRenew {
			if polled = true; slept {
				return true
			}
		}
		previous = e
	}
	return false
}

func (h *Hold) followKey(ends []*Event) {
	h.Locked = h.Log().UpTo(h.Acquired).Last(By(h.Thread, history.Locked))
	for h.isOfAbandonedTry(h.Locked) {
		h.Locked = h.Log().Before(h.Locked).Last(By(h.Thread, history.Locked))
	}
	h.Lost = h.Log().After(h.Locked).First(EndsKeyOf(h.Thread))
	earlier := h.Lost != nil && h.Lost.Seq < h.Asked.Seq
	undone := h.Lost != nil && h.Lost.Seq < h.Acquired.Seq && h.Lost.Client == h.Thread && !h.LostToEarlierAttempt()
	if h.Locked == nil || earlier || undone || h.tookLaterKeyForOwn() || h.waitedAgain() {
		h.Locked, h.Lost = nil, nil
		return
	}
	for again := h.CompletedAgain(); again != nil && !slices.Contains(ends, h.Lost); again = h.CompletedAgain() {
		h.Locked, h.Lost = again, h.Log().After(again).First(EndsKeyOf(h.Thread))
	}
	h.Renewals = h.Log().After(h.Locked).UpTo(h.Lost).All(onKeyOf(h.Thread, history.Renewed, history.Shortened))
	h.Set = cmp.Or(h.Renewals.Last(ByProcessOf(h.Thread)), h.Locked)
	// A key does not show its renewals if it has no expiry, or if Redis's clock has prolonged it.
	skewed := h.LastFaultOn(h.Thread, h.Set.LeaseStart(), At(h.Lost), chaos.SkewsClock) != nil
	if (h.Set.Dur == 0 || skewed) && h.Traits().Renews {
		sent := h.Requests().All(Acts).After(h.Set).UpTo(h.Lost).UpTo(h.Left)
		h.Set = cmp.Or(sent.Last(isUndisturbed), h.Set)
	}
	h.Gone, h.Life = At(h.Lost), h.Set.FullLife()
	if h.Life == 0 || h.TooShort(h.Life) || h.TooLong(h.Life) {
		h.Life = h.LeaseTime()
	}
	if skewed || h.LastFaultOn(h.Thread, h.Set.LeaseStart(), h.Gone, chaos.LosesData) != nil {
		h.Life = max(h.Life, h.LeaseTime())
	}
	h.Due = h.Set.LeaseStart() + h.Life
}

// Estimate fills in a hold whose key is not shown, and was gone by the given time.
func (h *Hold) Estimate(gone int64) {
	h.Gone = min(h.Gone, gone)
	h.Locked = cmp.Or(h.Log().After(h.Asked).UpTo(h.Acquired).Until(h.Gone).Last(IsRequest), h.Asked)
	h.Set, h.Renewals = h.Locked, Log{}
	if h.Traits().Renews {
		h.Renewals = h.Requests().All(Acts).After(h.Entered).UpTo(cmp.Or(h.Noticed, h.Left)).Until(h.Gone)
		h.Set = cmp.Or(h.Renewals.Last(isUndisturbed), h.Set)
	}
	h.Life = h.LeaseTime()
	h.Due = h.Set.At + h.Life
	// The lock's real lease may be shorter than the one that it was given.
	if h.FaultsAt(h.Gone, Hindrances...).Any() && !h.FaultsBetween(h.Asked.At, h.Gone, chaos.LosesKey, chaos.SkewsClock).Any() && h.TakenAway() == nil {
		h.Due = min(h.Due, h.Gone)
	}
}

// Keyless reports whether the client entered without a grant on which its acquire can have relied.
func (h *Hold) Keyless() bool { return h.Locked == nil }

// EndedEarly reports whether the key was gone before the end of its life.
func (h *Hold) EndedEarly() bool { return h.Gone < h.Due-h.Drift()-h.Slack }

// LostToEarlierAttempt reports whether a request of one of the client's earlier attempts ended the key.
func (h *Hold) LostToEarlierAttempt() bool {
	if h.Lost == nil || h.Lost.Client != h.Thread || !h.Lost.Request.Linked() {
		return false
	}
	return h.Lost.Request.Of > 0 && h.Lost.Request.Of < h.Asked.Seq
}

// Partial reports whether the history shows only a part of the lock's state in Redis.
func (h *Hold) Partial() bool { return !h.Keyed() || h.Header.Servers > 1 || h.Header.Keys > 1 }

// Capped reports whether the lock ended its renewals on purpose. It either says so, or has renewed
// several times, met no fault, and has notified its holder. Within the first lease, a timer that the renewals
// fail to move would look the same.
func (h *Hold) Capped(hindrances Faults) bool {
	if h.Noticed != nil && h.Noticed.ReportsCap() {
		return true
	}
	const least = 2 // a single renewal suggests a timer in place of a ticker
	stoppedAfterLease := h.Notified() != nil && h.Notified().At-h.Locked.At > h.Life
	return stoppedAfterLease && h.Traits().Signals && h.Renewals.After(h.Entered).Len() >= least && !hindrances.Any()
}

// Struck returns the faults of Redis that can have ended the key. A loss on one of several servers
// may show only later.
func (h *Hold) Struck(effects ...chaos.Effect) Faults {
	from, until := min(h.Set.At, At(cmp.Or(h.Renewals.Newest(), h.Locked))), min(h.Gone, At(h.Left))
	if h.Partial() {
		from = h.Asked.At
	}
	return h.FaultsBetween(from, until+h.Slack, effects...)
}

// RenewalHindrances returns the faults that kept the holder from Redis between its last renewal and the end of
// its lease. A client that is paused or cut off may send nothing, so no request can show them.
func (h *Hold) RenewalHindrances() Faults {
	return h.FaultsBetween(h.Set.LeaseStart()-h.Grace, h.Due, Hindrances...)
}

// LastHeard returns the last grant or renewal whose answer the lock had when it reported a loss.
func (h *Hold) LastHeard() *Event {
	gaveUp := h.Notified()
	confirmed := h.Renewals.UpTo(gaveUp).All(ByProcessOf(h.Thread)).All(isUndisturbed)
	if last := confirmed.Newest(); last.Command() != nil && last.Kind != history.Command && last.Request.Answered > gaveUp.At {
		confirmed = confirmed.Before(last)
	}
	sure := cmp.Or(confirmed.Newest(), h.Locked)
	if h.Set.Kind == history.Command && h.Set.Seq < gaveUp.Seq {
		sure = h.Set
	}
	// Where the key does not show renewals, a request after the end of the lease is one that Redis refused.
	before := cmp.Or(confirmed.Before(sure).Newest(), h.Locked)
	if refused := sure.At >= before.At+h.Life && gaveUp.At-sure.At <= h.Header.Trip(); refused && !h.Keyed() {
		return before
	}
	return sure
}

// AwaitsReplyAt reports whether a request of the holder was on its way at a time. Without links, any may be.
func (h *Hold) AwaitsReplyAt(now int64) bool {
	near := h.Log().During(now-h.Header.Exchange(), now+h.Header.Exchange()).All(Is(history.Command))
	pending := func(e *Event) bool { return e.Sent <= now && (e.Answered == 0 || e.Answered >= now) }
	return !h.Linked || slices.ContainsFunc(near.Events, pending)
}

// Silent reports whether Redis answered no request of the holder well within an interval. A lock that
// keeps asking without success has some other defect.
func (h *Hold) Silent(from, until int64) bool {
	return h.Partial() || h.Requests().All(Acts).During(from+h.Grace, until-h.Grace).First(isUndisturbed) == nil
}

// Shrank reports whether the latest renewals each gave the key a slightly shorter life, down to less than
// two thirds of its first. A lock that caps its hold shortens the life by a whole interval instead.
func (h *Hold) Shrank() bool {
	if !h.Keyed() || h.Locked == nil || 3*h.Set.Dur > 2*h.Locked.Dur {
		return false
	}
	later := h.Set
	for range Pattern {
		earlier := h.Renewals.Before(later).Newest()
		if earlier == nil {
			return false
		}
		if loss := earlier.Dur - later.Dur; loss <= 0 || 2*loss > later.At-earlier.At {
			return false
		}
		later = earlier
	}
	return h.LastFaultOn("", h.Locked.At, h.Set.At, chaos.SkewsClock) == nil
}
