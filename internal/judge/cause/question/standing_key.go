package question

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// StandingKey is the key that stood at some time. As a question, it asks why the key outlived its lease.
type StandingKey struct {
	*attempt.Run
	Locked, Set *attempt.Event // set gave the key its present life
	Until       int64
	Leftover    bool // it is only known to be left at the end of the run
}

// KeyAt returns the key that stood at a time, or nil.
func KeyAt(r *attempt.Run, now int64) *StandingKey {
	locked := r.Latest(now, attempt.Is(history.Locked, history.Unlocked, history.Expired))
	if locked == nil || locked.Kind != history.Locked {
		return nil
	}
	set := r.Latest(now, attempt.Is(history.Renewed, history.Shortened))
	if set == nil || set.Seq < locked.Seq {
		set = locked
	}
	return &StandingKey{Run: r, Locked: locked, Set: set, Until: now}
}

// AfterRelease asks why the owner's release has left the key. It returns nil if there was none.
func (o *StandingKey) AfterRelease() Question {
	t := o.Locked.Attempt
	if o.Header.Claim || attempt.At(t.Released) >= o.Until {
		return nil
	}
	return &Orphan{Attempt: t, Locked: o.Locked, From: attempt.At(t.Releasing), Until: o.Until, Bound: check.Bound(o.Header, "orphan")}
}

// Endless reports whether the key has no expiry.
func (o *StandingKey) Endless() bool { return o.Keyed() && o.Set.Dur == 0 }

// keptByClock reports whether a fault of Redis's clock has let the key outlive its lease.
func (o *StandingKey) keptByClock() bool {
	outlived := o.Until > o.Set.At+o.LeaseTime()+o.Slack
	return outlived && !o.Endless() && o.LastFaultOn("", o.Set.At, o.Until, chaos.SkewsClock) != nil
}

// renewalByOther returns the renewal by which another process keeps the key alive, or nil. If waiters renew the
// key, a later try of its owner may happen to be the last of them.
func (o *StandingKey) renewalByOther() *attempt.Event {
	isByOther := func(e *attempt.Event) bool { return !attempt.SameProcess(e.Client, o.Locked.Client) }
	switch {
	case isByOther(o.Set):
		return o.Set
	case o.Set.Phase != attempt.Asking || o.Set.Attempt == o.Locked.Attempt:
		return nil
	}
	earlier := o.Latest(o.Set.At, attempt.Where("renewal by another than "+o.Locked.Client, isByOther, history.Renewed))
	if earlier == nil || earlier.At < o.Locked.At || earlier.At+earlier.Dur < o.Set.At {
		return nil
	}
	return earlier
}
