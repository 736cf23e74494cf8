package question

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// Crowd asks why a semaphore let a client in although valid leases had taken all its permits.
type Crowd struct {
	*attempt.Hold                // the last to get in
	Surplus       *attempt.Event // a release gave back a permit that it did not have
	Stale         *attempt.Event // the acquire counted the holders, and another joined them before it did
	Halted        *attempt.Event // an ACL stopped a script
}

// crowdOf returns the question for holds that overlap, in the order of their grants. It returns nil if the
// end of a lease may explain them.
func (b *Breach) crowdOf(holds []*attempt.Hold) *Crowd {
	newest := holds[len(holds)-1]
	if !b.ShowsPermits() || b.Latest(newest.Acquired.At, attempt.MayMislead) != nil {
		return nil
	}
	valid := slices.DeleteFunc(slices.Clone(holds[:len(holds)-1]), func(h *attempt.Hold) bool { return !h.ValidAt(newest.Locked) })
	if len(valid) < b.Header.Permits {
		return nil
	}
	c := &Crowd{Hold: newest, Stale: newest.StaleCount(), Halted: HaltedScript(b.Run, newest.Acquired.At)}
	if c.Surplus = b.LatestBefore(newest.Locked, attempt.SurplusRelease); b.KeyEndedSince(c.Surplus, newest.Locked.At) {
		c.Surplus = nil
	}

	if c.Surplus == nil && c.Stale == nil && c.Halted == nil && !entriesProve(b.Run, valid, newest) {
		return nil
	}
	return c
}

// entriesProve reports whether the entries alone show that the holds were valid when the newest got its
// own. An entry may outlast a lease that is shorter than the one that the lock was given. That cannot be
// so if acquires remove expired entries, and does not matter if nothing kept the holders from renewing.
func entriesProve(r *attempt.Run, valid []*attempt.Hold, newest *attempt.Hold) bool {
	unlisted := func(h *attempt.Hold) bool { return !h.Permit().Listed }
	if unlisted(newest) || slices.ContainsFunc(valid, unlisted) {
		return false
	}
	hindered := func(h *attempt.Hold) bool {
		return r.LastFaultOn(h.Thread, h.Asked.At, newest.Locked.At, attempt.Hindrances...) != nil
	}
	return !slices.ContainsFunc(valid, hindered) || r.Latest(attempt.Never, attempt.Where("pruned by an acquire", func(e *attempt.Event) bool {
		return e.Detail == history.EntryDropped && e.Owner != e.Client && e.SentIn(history.InAcquire)
	}, history.Changed)) != nil
}

// HaltedScript returns the latest denial of a call inside a script, up to a time, if no key names the holder.
// What the script has left is then not shown, and may last as long as the key. It returns nil otherwise.
func HaltedScript(r *attempt.Run, until int64) *attempt.Event {
	denial := r.Latest(until, attempt.IsDenialInScript)
	if r.Keyed() || r.KeyEndedSince(denial, until) {
		return nil
	}
	return denial
}

// DeathUnderSharedTTL returns the crash of a holder whose permit stood into the wait although its key has an expiry,
// or nil.
func (w *Wait) DeathUnderSharedTTL() *attempt.Event {
	died := w.Latest(w.From, attempt.Is(history.Crashed))
	if died == nil || !w.Header.Records(history.RequestKeys) || !died.Attempt.HasPermitUnderTTL() {
		return nil
	}
	if attempt.At(died.Attempt.Permit().Ended) <= max(w.From, died.At+w.LeaseTime())+w.Bound || w.Asleep() {
		return nil
	}
	return died
}
