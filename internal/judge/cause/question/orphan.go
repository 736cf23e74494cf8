package question

import (
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Orphan asks why a key stood although its owner held no lease.
type Orphan struct {
	*attempt.Attempt
	Locked      *attempt.Event // nil if the history does not show the key
	From, Until int64
	Bound       int64
	began       int64 // the start of the violation, which may be long after From
}

func (b *Breach) aboutOrphan() []Question {
	locked := b.ProofLog.First(attempt.Is(history.Locked))
	if locked == nil {
		return nil
	}
	o := b.orphanOf(locked)
	// An owner that is cut off for the rest of its lease may rely on the key's expiry.
	blocked := o.FaultsBetween(o.From, o.From+b.Grace, attempt.Hindrances...)
	helpless := o.Closed != nil || blocked.End() >= o.From+attempt.LongestRenewalPause(b.LeaseTime())
	key := KeyAt(b.Run, b.At-1)
	if key == nil || !b.Keyed() {
		return []Question{o}
	}
	foreign := key.renewalByOther()
	expiresTooLate := key.Endless() && !b.Traits().TakesOver || b.TooLong(key.Set.Dur)
	switch {
	case helpless && foreign != nil:
		return []Question{renewalAt(foreign)}
	case helpless && expiresTooLate:
		return []Question{key}
	case !key.keptByClock():
		return []Question{o}
	}
	// The owner answers only for the time until its lease ended.
	if o.Until = key.Set.At + b.LeaseTime(); o.Until-o.From <= o.Bound {
		return []Question{key}
	}
	return []Question{o, key}
}

// orphanOf finds the attempt that left a key: the last one that held it, or else the one that created it.
// A lock that counts its entries carries a surplus entry from attempt to attempt. So if nothing disturbed
// the last release, the first attempt is to blame.
func (b *Breach) orphanOf(locked *attempt.Event) *Orphan {
	o := &Orphan{Attempt: locked.Attempt, Locked: locked, From: locked.At, Until: b.At, Bound: check.Bound(b.Header, "orphan"), began: b.At - b.Size}
	if from, until := o.Prelude(); o.From <= from && from < o.Until && o.Until <= until { // the rest belongs to a hold
		o.Until = from
	}
	middle := b.At - b.Size/2
	releases := o.Log().After(locked).Until(middle).All(attempt.Is(history.Releasing)).Events
	releases = slices.DeleteFunc(slices.Clone(releases), func(e *attempt.Event) bool { // these never asked for the key
		t := e.Attempt
		return t.Asked != nil && t.Asked.Faults != "" && t.Requests().Len() == 0
	})
	if len(releases) == 0 {
		return o
	}
	last := releases[len(releases)-1].Attempt
	succeeded := last.Released != nil && last.Released.Succeeded()
	switch {
	case !succeeded || last.ReleaseFaults(last.Released.At).Any():
		o.Attempt = last
	case o.Refused != nil:
		return o
	default:
		o.Attempt = releases[0].Attempt
	}
	o.From = attempt.At(o.Releasing)
	return o
}

// AfterRelease reports whether a release should have removed the key.
func (o *Orphan) AfterRelease() bool { return o.Releasing != nil && o.Releasing.At == o.From }

// AfterAcquire reports whether an acquire created the key, and did not hand it to its caller.
func (o *Orphan) AfterAcquire() bool { return o.Locked != nil && !o.AfterRelease() }

// Retaken reports whether a request after the acquire, such as a renewal, created the key again.
func (o *Orphan) Retaken() bool { return o.Locked != nil && o.Locked.PhaseOfLock() != attempt.Asking }

// OfEarlierTry reports whether a delayed acquire created the key after its client had entered. The
// release does not know that key's token.
func (o *Orphan) OfEarlierTry() bool {
	return o.AfterRelease() && o.Locked != nil && o.Locked.Phase == attempt.Asking && attempt.At(o.Entered) < attempt.At(o.Locked) && o.Locked.OfAnotherTry()
}

// LateEntry returns the effect by which a delayed try of a failed acquire joined a hold before its release, or
// nil. A lock that counts its entries then has one too many.
func (o *Orphan) LateEntry() *attempt.Event {
	if !o.AfterRelease() || o.Locked == nil {
		return nil
	}
	return o.Log().After(o.Locked).UpTo(o.Releasing).First(attempt.Where("late try of "+o.Thread, func(e *attempt.Event) bool {
		return e.Client == o.Thread && e.SentIn(history.InAcquire) && attempt.At(e.Request.Attempt.Refused) < e.At && e.Delays().Any()
	}, history.Renewed))
}

// ReleaseWorks reports whether the run shows that the lock's release finds its key: a release has freed one, or this
// one has set the key's TTL anew, as it does if entries remain.
func (o *Orphan) ReleaseWorks() bool {
	countedDown := o.AfterRelease() && o.Log().After(o.Releasing).UpTo(o.Released).First(renewedByRelease) != nil
	return countedDown || o.Latest(attempt.Never, attempt.FreesKey) != nil
}

var renewedByRelease = attempt.Where("by a release", func(e *attempt.Event) bool { return e.SentIn(history.InRelease) }, history.Renewed)

// RecognizedAtOnce reports whether the acquire's next request after the one that took the key got it the lock.
func (o *Orphan) RecognizedAtOnce() bool {
	if !o.AfterAcquire() || o.Acquired == nil {
		return false
	}
	later := o.Requests().After(o.Locked).UpTo(o.Acquired).All(attempt.IsRequest)
	return later.Len() == 1 && later.Newest().IsResent()
}

// LostBeforeRetry returns the faults that cost the owner a request or its reply, if its next request
// then gave it the lock or removed the key.
func (o *Orphan) LostBeforeRetry() attempt.Faults {
	if o.RecognizedAtOnce() {
		if hit := o.Locked.Hits().With(chaos.Blocks); hit.Any() {
			return hit
		}
		return o.FaultsBetween(o.From-o.Grace, o.From, chaos.Stops) // a client that wakes may close its connection for a timeout
	}
	if !o.AfterRelease() {
		return nil
	}
	// A release that loads its script has several commands, and the fault may hit any of them.
	sent := o.Log().After(o.Releasing).Until(o.Until).All(attempt.Is(history.Command)).Events
	lost := slices.IndexFunc(sent, func(e *attempt.Event) bool {
		return e.Attempt == o.Attempt && e.Hits().With(chaos.Blocks).Any()
	})
	if lost < 0 {
		return nil
	}
	again := o.Requests().After(sent[lost]).Until(o.Until).Oldest()
	removed := o.Log().During(attempt.At(again), o.Until).First(attempt.By(o.Thread, history.Unlocked)) != nil
	if again == nil || !removed || o.Until-again.At > o.Header.Exchange() {
		return nil
	}
	return sent[lost].Hits().With(chaos.Blocks)
}

// WaitsForAnotherKey reports whether the owner needs several keys, and its acquire ran until about the end of
// the violation. A violation that begins when the acquire returns is no such wait, however short it is.
func (o *Orphan) WaitsForAnotherKey() bool {
	returned := min(attempt.At(o.Refused), attempt.At(o.Acquired))
	wasRunning := returned > o.began && returned >= o.Until-check.Bound(o.Header, "stuck")
	return o.Header.Keys > 1 && o.AfterAcquire() && wasRunning
}

// Confirming returns the WAIT by which the owner asked whether the replica has its key, or nil.
func (o *Orphan) Confirming() *attempt.Event {
	return o.Log().After(o.Locked).Until(o.Until).First(attempt.IsCommand("wait", "waitaof"))
}
