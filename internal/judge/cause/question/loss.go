package question

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// Loss returns the question of why the holder's key ended.
func Loss(h *attempt.Hold) Question {
	if e := h.Lost; e != nil && e.Client != "" && h.Keyed() {
		takeover := e.At >= h.Due-h.Drift() && e.Client != h.Thread && (e.Phase == attempt.Asking || removalAt(e).OutsideAttempts())
		if freedAfterNotice(h, e) {
			return expiry(h)
		}
		if !takeover {
			return removalAt(e)
		}
	}
	early := h.EndedEarly()
	if early && h.Keyed() {
		if cut := h.Renewals.After(h.Set).Last(attempt.Is(history.Shortened)); cut != nil {
			return renewalAt(cut)
		}
	}
	if early || (h.Partial() && h.Struck(chaos.LosesKey, chaos.SkewsClock).Any()) {
		return &EarlyEnd{h}
	}
	// A lock that gave up before it heard of its last renewal had no reason to send another.
	if h.Set != h.Locked && attempt.At(h.Notified()) < min(h.Set.HeardAt(), h.Due) {
		return abort(h)
	}
	return expiry(h)
}

// freedAfterNotice reports whether the lock removed its own key after it had notified its holder, and given
// it time to leave.
func freedAfterNotice(h *attempt.Hold, removal *attempt.Event) bool {
	own := removal.Client == h.Thread && removal.Attempt.Entered == h.Entered
	stopped := attempt.At(h.Notified()) < removal.At-h.Margin() || h.FaultsAt(removal.At, attempt.Standstills...).Any()
	return own && stopped && h.Traits().Signals && !removal.Delays().Any()
}

// EarlyEnd asks why a key ended before its lease did, although no client removed it.
type EarlyEnd struct{ *attempt.Hold }

// guessed reports whether only a rival's entry suggests that the holder of a semaphore lost its permit.
func (x *EarlyEnd) guessed() bool {
	return x.ShowsPermits() && attempt.At(x.Permit().Ended) > x.Gone && !x.Struck(chaos.LosesKey, chaos.SkewsClock).Any()
}

// Expiry asks why a key was not renewed in time.
type Expiry struct {
	*attempt.Hold
	Hindrances attempt.Faults // since the last renewal
}

func expiry(h *attempt.Hold) *Expiry {
	return &Expiry{h, h.RenewalHindrances()}
}

// Prevented reports whether the faults left the lock no fair chance to renew. A lock must retry
// after a short fault. After a long one, it needs half of the lease.
func (x *Expiry) Prevented() bool {
	left := x.Due - x.Hindrances.End()
	switch {
	case !x.Hindrances.Any():
		return false
	case !x.Traits().Renews:
		return left <= x.Slack
	}
	long := x.Hindrances.Length() >= x.ShortOutage()
	return left <= x.RenewalTime() || (long && left < attempt.LongestRenewalPause(x.Life))
}

// EndedAtAge reports whether nothing but the age of the hold can have ended its renewals: several have succeeded, and
// nothing happened to the holder from the last until the next was due.
func (x *Expiry) EndedAtAge() bool {
	previous := x.Renewals.After(x.Entered).Before(x.Set).Newest() // a single renewal suggests a timer in place of a ticker
	if previous == nil || !x.Set.Undisturbed() || !x.Traits().Renews {
		return false
	}
	due := x.Set.At + max(x.Set.At-previous.At, attempt.LongestRenewalPause(x.Life)) + x.Grace
	hindered := x.FaultsBetween(x.Set.LeaseStart()-x.Grace, due, attempt.Hindrances...).Any()
	failed := slices.ContainsFunc(renewalMishaps(x.Hold, x.Due), func(e *attempt.Event) bool { return e != nil })
	otherCall := x.LogOfProcess(x.Thread).After(x.Set).Until(due).First(mayEndRenewals)
	return !hindered && !failed && otherCall == nil && x.Closed == nil && x.Silent(x.Set.At, x.Due)
}

var mayEndRenewals = attempt.Is(history.Releasing, history.InnerReleased, history.Reentered, history.Extended, history.Neighbour, history.Raised)

// Abort asks why a holder gave up although its key stood.
type Abort struct {
	*attempt.Hold
	Hindrances attempt.Faults // since the last renewal that the holder can be sure of
	GaveUp     *attempt.Event // the lock reported the loss, although its holder may have acted on that later
	StaleReply *attempt.Event // a request of an earlier hold, whose answer came just before GaveUp; may be nil
	Remaining  int64          // of the lease of that renewal
}

func abort(h *attempt.Hold) *Abort {
	sure, gaveUp := h.LastHeard(), h.Notified()
	due := sure.LeaseStart() + h.Life
	a := &Abort{Hold: h, GaveUp: gaveUp, Remaining: due - gaveUp.At}
	if a.StaleReply = staleReply(h, gaveUp); a.StaleReply != nil && sure.Undisturbed() {
		return a // whatever held that request up did not hinder this hold
	}
	from := max(sure.LeaseStart()-h.Grace, h.Asked.At)
	if h.FaultsBetween(from, gaveUp.At, attempt.Hindrances...).Any() {
		a.Hindrances = h.FaultsBetween(from, due, attempt.Hindrances...)
	}
	return a
}

// staleReply returns the last request of the holder's process before it gave up, if an earlier hold had sent it.
func staleReply(h *attempt.Hold, gaveUp *attempt.Event) *attempt.Event {
	last := h.Log().UpTo(gaveUp).Last(inBackground)
	if last == nil || last.Sent >= h.Asked.At {
		return nil
	}
	if justAnswered := last.Answered > h.Asked.At && last.Answered <= gaveUp.At && gaveUp.At-last.Answered <= h.Header.Prompt(); justAnswered {
		return last
	}
	return nil
}

var inBackground = attempt.Where("request in the background", func(e *attempt.Event) bool {
	return e.Call == history.InBackground && attempt.IsRequest.Match(e)
}, history.Command)

// Blip reports whether faults hit the holder, but were so short that the lease could outlast them.
func (a *Abort) Blip() bool {
	longest := a.ShortOutage()
	if a.Partial() { // the real lease is not known
		longest = min(longest, attempt.LongestRetryPause)
	}
	afterwards := a.GaveUp.At + a.Remaining - a.Hindrances.End()
	return a.Hindrances.Any() && a.Hindrances.Length() < longest && afterwards > a.Grace
}

// End returns when the lease ends that the holder can be sure of.
func (a *Abort) End() int64 { return a.GaveUp.At + a.Remaining }

// Hasty reports whether the holder gave up well before the end of its lease.
func (a *Abort) Hasty() bool { return a.Remaining > a.LastMoments() }

// Idle reports whether the lock had more than half of its lease to renew after the faults.
func (a *Abort) Idle() bool {
	return a.GaveUp.At+a.Remaining-a.Hindrances.End() > max(attempt.LongestRenewalPause(a.Life), a.RenewalTime())
}

// Removal asks why a client removed or overwrote a key that it did not own.
type Removal struct {
	*attempt.Attempt               // that sent it
	Phase            attempt.Phase // when it did
	Effect           *attempt.Event
	Overwrites       bool
	Victim           *attempt.Event // the creation of the removed key
}

func removalAt(e *attempt.Event) *Removal {
	m := &Removal{Attempt: e.Attempt, Phase: e.PhaseOfLock(), Effect: e, Victim: e.Attempt.LogOf(e.Owner).UpTo(e).Last(attempt.By(e.Owner, history.Locked))}
	next := m.Log().After(e).First(attempt.ByProcessOf(m.Thread, history.Locked, history.Command))
	m.Overwrites = e.IsOverwrite() || (next != nil && next.Kind == history.Locked)

	if m.Phase == attempt.Over {
		m.Phase = attempt.Releasing
	}
	return m
}

// Own reports whether the client removed its own key.
func (m *Removal) Own() bool { return m.Effect.Owner == m.Thread }

// CleansUpEarlierTry reports whether an acquire sent the removal before it won the key, and no other acquire has
// had that token. A new token for each acquire would then not have helped.
func (m *Removal) CleansUpEarlierTry() bool {
	q := m.Effect.Request
	if !m.Own() || m.Phase == attempt.Holding || m.Victim == nil || !q.Linked() || q.Token == 0 {
		return false
	}
	inOneAcquire := q.Attempt == m.Victim.Attempt && q.Sent <= m.Victim.Sent
	return inOneAcquire && !slices.ContainsFunc(m.Attempts(), func(other *attempt.Attempt) bool {
		return other != q.Attempt && other.Token == q.Token
	})
}

// IsFailedSwap reports whether a try overwrote the key by GETSET, saw from the old value that it had lost, and
// stayed out.
func (m *Removal) IsFailedSwap() bool {
	swaps := m.Overwrites && m.Phase == attempt.Asking && attempt.IsCommand("getset").Match(m.Effect.Command())
	return swaps && attempt.At(m.Acquired) > m.Effect.HeardAt()+m.Header.Prompt()
}

// OwnerCheck returns the read by which the client checked the owner before it deleted the key, or nil.
func (m *Removal) OwnerCheck() *attempt.Event {
	sent := cmp.Or(m.Effect.Command(), m.Effect) // a delayed request has its effect after later ones
	return m.Log().After(cmp.Or(m.Releasing, m.Asked)).UpTo(sent).CheckThenAct(attempt.IsDelete)
}

// Bare reports whether the client deleted the key without a look at it.
func (m *Removal) Bare() bool {
	return attempt.IsDelete.Match(m.Effect.Command()) && m.OwnerCheck() == nil
}

// Renewal asks why a client renewed a key that it did not hold.
type Renewal struct {
	*attempt.Attempt               // that sent it
	Phase            attempt.Phase // when it did
	Effect           *attempt.Event
}

// VacancyCheck returns the read by which an acquire looked for the key before it set it, or nil. If all clients
// store the same value, such a SET looks like a renewal.
func (n *Renewal) VacancyCheck() *attempt.Event {
	sets := attempt.IsCommand("set", "setex", "psetex")
	if n.Phase != attempt.Asking || !sets.Match(n.Effect.Command()) {
		return nil
	}
	if read := n.Log().After(n.Asked).UpTo(n.Effect).CheckThenAct(sets); attempt.IgnoresOwner.Match(read) || foundNoKey(read) {
		return read
	}
	return nil
}

// TermCheck returns the read by which an acquire found its own key just before it extended the key, as a leader does
// on each tick. Otherwise it returns nil.
func (n *Renewal) TermCheck() *attempt.Event {
	extend := n.Effect.Command()
	if !n.Effect.SentIn(history.InAcquire) || !attempt.IsCommand("expire", "pexpire").Match(extend) {
		return nil
	}
	read := n.Requests().Before(extend).Newest()
	foundOwnKey := attempt.IsCommand("get", "hget", "hexists").Match(read) && n.HadKeyAt(read)
	if !foundOwnKey || n.CreatedWithoutExpiry() != nil {
		return nil
	}
	return read
}

func renewalAt(e *attempt.Event) *Renewal {
	return &Renewal{e.Attempt, e.PhaseOfLock(), e}
}

func (n *Renewal) Foreign() bool { return n.Effect.Owner != n.Thread }

// CreatedWithoutExpiry returns the key that the renewal's own acquire created without an expiry, or
// nil. The renewal is then the second step of that acquire.
func (n *Renewal) CreatedWithoutExpiry() *attempt.Event {
	created := n.Log().After(n.Asked).UpTo(n.Effect).First(attempt.Where("endless key of "+n.Thread, func(e *attempt.Event) bool {
		return e.Client == n.Thread && e.Dur == 0
	}, history.Locked))
	if n.Phase != attempt.Asking || created == nil || created.Attempt.Asked != n.Asked {
		return nil
	}
	return created
}

// FoundWithoutExpiry returns the key that had no expiry when the renewal's acquire asked for its TTL, in
// the request just before. The renewal then only completes another client's acquire. Otherwise it returns nil.
func (n *Renewal) FoundWithoutExpiry() *StandingKey {
	if n.Phase != attempt.Asking || n.Effect.Request == nil {
		return nil
	}
	read := n.Requests().Before(n.Effect.Command()).Newest()
	if !attempt.IsCommand("ttl", "pttl").Match(read) {
		return nil
	}
	if key := KeyAt(n.Run, read.At); key != nil && key.Endless() && key.Locked.Dur == 0 {
		return key
	}
	return nil
}

// ForeignRenewal asks why another process renewed the holder's key. It returns nil if none did.
func ForeignRenewal(h *attempt.Hold) Question {
	if e := h.Renewals.UpTo(h.Left).Newest(); e != nil && h.Keyed() && !attempt.SameProcess(e.Client, h.Thread) {
		return renewalAt(e)
	}
	return nil
}
