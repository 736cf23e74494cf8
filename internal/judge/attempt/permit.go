package attempt

import (
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// This file follows the permits of a semaphore. Its key names no owner, but the history shows whose request
// added each entry of a hash or set, and whose request changed a counter.

// change selects the changes of a key without an owner.
func change(details ...string) Filter {
	return Where(keyOf("change", details), func(e *Event) bool { return slices.Contains(details, e.Detail) }, history.Changed)
}

var (
	addsEntry = change(history.KeyCreated, history.EntryAdded)
	endsKey   = change(history.KeyRemoved, history.KeyExpired)
	writesKey = change(history.KeyCreated, history.EntryAdded, history.KeyCounted, history.KeyOverwritten)
)

func dropsEntryOf(client string) Filter {
	return Where("drops an entry of "+client, func(e *Event) bool { return e.Detail == history.EntryDropped && e.Owner == client }, history.Changed)
}

// ShowsPermits reports whether the run is of a semaphore, and links each change of its only key to a request.
func (r *Run) ShowsPermits() bool {
	if r.Header.Permits <= 1 || !r.Linked || r.Header.Keys > 1 || r.Header.Parts > 1 {
		return false
	}
	return r.Latest(Never, onLaterServer) == nil
}

var onLaterServer = Where("on a later server", func(e *Event) bool { return e.Server > 1 }, history.Command)

// changeIn selects the changes that requests of the given call made.
func changeIn(call string) Filter {
	return Where("in "+call, func(e *Event) bool { return e.SentIn(call) }, history.Changed)
}

// listsHolders reports whether acquires add entries to the key. In a list of free permits, releases do.
func (r *Run) listsHolders() bool {
	return r.Latest(Never, Where("added by an acquire", func(e *Event) bool {
		return e.Detail == history.EntryAdded && e.SentIn(history.InAcquire)
	}, history.Changed)) != nil
}

// Permit is what the key shows of one attempt's permit.
type Permit struct {
	taken  *Event // nil if the key does not show it
	Listed bool   // it is an entry of its own, and no part of a count
	Ended  *Event // the end of its entry, or of the key; nil if none is shown
}

// Permit follows the attempt's permit. If it is not certain which entry is the attempt's, the result is empty.
func (t *Attempt) Permit() Permit {
	if !t.ShowsPermits() || t.Acquired == nil {
		return Permit{}
	}
	own := t.Log().All(By(t.Thread, history.Changed))
	asking := own.After(t.Asked).UpTo(t.Acquired)
	p := Permit{taken: asking.Last(writesKey), Listed: t.listsHolders()}
	if p.Listed {
		p.taken = asking.Last(addsEntry)
	}
	if p.taken == nil {
		return Permit{}
	}
	p.Ended = t.Earliest(p.taken, endsKey)
	if !p.Listed {
		return p
	}
	drops := t.Log().All(dropsEntryOf(t.Thread))
	if dropped := drops.After(p.taken).Oldest(); dropped != nil && (p.Ended == nil || dropped.Seq < p.Ended.Seq) {
		if next := own.After(dropped).First(addsEntry); next != nil && next.Of == dropped.Of { // a renewal replaced it
			return Permit{}
		}
		p.Ended = dropped
	}
	// The end of an entry that an earlier attempt has left would look the same.
	adds, drops := own.All(addsEntry).Before(p.taken), drops.Before(p.taken)
	if reset := t.LatestBefore(p.taken, endsKey); reset != nil {
		adds, drops = adds.After(reset), drops.After(reset)
	}
	// An entry that a client removes before the grant may have been a place in a queue.
	if adds.Len() > drops.Len() || p.endedBy(t.Acquired) && p.Ended.Client != "" {
		return Permit{}
	}
	return p
}

// HasPermitUnderTTL reports whether the attempt's permit is an entry of a key that was created with an expiry.
func (t *Attempt) HasPermitUnderTTL() bool {
	if !t.Permit().Listed {
		return false
	}
	created := t.LatestBefore(t.Acquired, change(history.KeyCreated))
	return created != nil && created.Dur > 0
}

// endedBy reports whether the permit was gone before an event.
func (p Permit) endedBy(e *Event) bool { return p.Ended != nil && p.Ended.Seq < e.Seq }

// lostEntry returns the event by which the attempt's entry ended before its release, or nil.
func (t *Attempt) lostEntry() *Event {
	if p := t.Permit(); p.Listed && (t.Releasing == nil || p.endedBy(t.Releasing)) {
		return p.Ended
	}
	return nil
}

// SurplusRelease selects the writes of a release that had no permit to give back.
var SurplusRelease = Where("surplus release", func(e *Event) bool {
	if !writesKey.Match(e) || !e.SentIn(history.InRelease) {
		return false
	}
	request, t := e.Command(), e.Attempt
	p := t.Permit()
	lost := p.endedBy(request) && (p.Ended.Client != t.Thread || !p.Ended.SentIn(history.InRelease))
	return lost || t.repeatsChange(request)
}, history.Changed)

// repeatsChange reports whether another copy of a release's request has already changed the key.
func (t *Attempt) repeatsChange(request *Event) bool {
	other := t.SentSinceRelease().Before(request).Newest()
	if other == nil || other.Call != request.Call || other.Detail != request.Detail {
		return false
	}
	first, second := other, request
	if request.Sent < other.Sent {
		first, second = request, other
	}
	copies := second.IsResent() && (first.Answered == 0 || first.Answered > second.Sent)
	changed := t.Log().After(other).First(By(t.Thread, history.Changed))
	return copies && changed != nil && changed.Of == other.Seq
}

// TakenAway returns the change by which another client removed the holder's entry within its lease, or nil.
// The real lease may be shorter, so a request that may have pruned expired entries does not count.
func (h *Hold) TakenAway() *Event {
	e := h.lostEntry()
	if e == nil || e.Of == 0 || e.Client == h.Thread || e.At >= h.Set.At+h.Life-h.Drift()-h.Slack {
		return nil
	}
	if IsDelete.Match(e.Command()) {
		return e
	}
	own := e.Attempt.Permit().Ended
	dropsOwnToo := e.Detail == history.EntryDropped && own != nil && own.Of == e.Of
	if !e.SentIn(history.InRelease) || dropsOwnToo {
		return nil
	}
	return e
}

// AddedAgain returns the change by which the holder added its entry again after its loss, or nil.
func (h *Hold) AddedAgain(until int64) *Event {
	added := h.Log().All(By(h.Thread, history.Changed)).After(h.lostEntry()).Until(until).First(addsEntry)
	if !added.SentIn(history.InBackground) && !added.SentIn(history.InExtend) {
		return nil
	}
	return added
}

// ValidAt reports whether nothing had ended the hold's lease when another client's request was granted.
func (h *Hold) ValidAt(request *Event) bool {
	then := *h
	then.Estimate(request.At)
	ended := h.Permit().Ended
	return At(ended) > request.At && request.At < then.Set.At+then.Life-h.Drift() &&
		h.LastFaultOn(h.Thread, h.Asked.At, request.At, chaos.LosesKey, chaos.SkewsClock) == nil
}

// KeyEndedSince reports whether the key ended between an event and a time. A wrong count ends with its
// key. The event may be nil.
func (r *Run) KeyEndedSince(e *Event, until int64) bool {
	end := r.Latest(until, endsKey)
	return e != nil && end != nil && end.Seq > e.Seq && end.Of != e.Of
}

var isCount = IsCommand("get", "hget", "hlen", "llen", "scard", "zcard", "zcount")

// StaleCount returns the read that directly preceded the write by which the acquire took its permit, if
// another client took one between the two. Otherwise it returns nil.
func (h *Hold) StaleCount() *Event {
	taken := h.Permit().taken
	if taken == nil || taken.Of != h.Locked.Seq {
		return nil
	}
	read := h.Requests().Before(h.Locked).Newest()
	if !isCount.Match(read) {
		return nil
	}
	if rival := h.Earliest(read, writesKey); !rival.SentIn(history.InAcquire) || rival.Seq > h.Locked.Seq {
		return nil
	}
	return read
}

// Displaced returns the hold whose place a newer one took. Among the holders of a semaphore, that is one
// whose entry was gone. Where entries do not decide, a fault points at it.
func Displaced(holds []*Hold, newer *Hold) *Hold {
	if lost := slices.DeleteFunc(slices.Clone(holds), func(h *Hold) bool { return h.Gone > newer.Locked.At }); len(lost) > 0 {
		holds = lost
	}
	hindered := func(h *Hold) bool {
		return h.FaultsBetween(h.Locked.At, newer.Locked.At, Hindrances...).Length() > LongestRenewalPause(h.Life)
	}
	return holds[max(0, slices.IndexFunc(holds, hindered))]
}
