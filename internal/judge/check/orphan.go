package check

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// orphan: a key existed for longer than the bound while its owner held no lease. Either the owner
// never learned of the grant, or its release left the key. A lease lasts from the grant to released.
// The size is how long the key was an orphan, without the owner's pauses and its wait for replicas.
//
// Three keys are not orphans: a dead client's key, a key whose value marks the lock as free, and a
// key whose grant was delayed by a network fault for less than a timeout. No lock can speed up that
// reply.
var orphanProperty = Property{
	Name: "orphan", Unit: Nanoseconds, Severity: Blockage, Needs: KeyOwner | Releases,
	Broken:    "the key existed although its owner held no lease",
	DependsOn: "whether a command that its client gave up still takes effect; in live mode, the bound is longer to allow for a slow machine",
	// A client learns of a grant within one round trip. One second allows for a slow one.
	Bound:    time.Second,
	commands: true,
	watch:    func(b breaches) checker { return &orphan{breaches: b, preludes: map[int]bool{}} },
}

type orphan struct {
	breaches
	owner      *state.Client // of the orphan; nil if there is none
	locked     state.Ref
	stood      int64     // how long it has been an orphan, without the owner's pauses
	delay      int64     // the part of stood with a fault in the owner's network
	last       int64     // the time of the last update
	paused     bool      // the owner has been paused since that update
	slowed     bool      // its network has had a fault since that update
	asking     bool      // a client has asked for the lock since that update
	waited     int64     // for how long clients have asked
	turnedAway bool      // a later acquire has failed
	refused    state.Ref // the end of the acquire that left the key
	met        bool      // somebody was inside meanwhile
	free       bool      // its owner released it, so its value may mean "free"

	release, retry state.Ref // the start of the owner's release, and a command long after it

	undecided []orphanSpan
	preludes  map[int]bool // the indexes of the spans in found that belong to a hold
}

// orphanSpan is the time of an orphan. Only the rest of its attempt shows whether it was part of a hold.
type orphanSpan struct {
	violation    int              // its index
	acquire      *attempt.Attempt // its owner was in that acquire throughout
	stood, delay int64
	from, until  int64
}

// isPrelude reports whether the owner had read its grant in time, and spent the rest on steps of its own.
func (s orphanSpan) isPrelude(bound int64) bool {
	from, until := s.acquire.Prelude()
	own := min(until, s.until) - max(from, s.from)
	return own > 0 && (s.stood-own <= bound || isDelayedGrant(s.stood-own, s.delay, bound))
}

func isDelayedGrant(stood, delay, bound int64) bool {
	return stood <= history.ReplyTimeout && stood-delay <= bound
}

// endless finds a release that retries until the key expires, although no fault hinders it.
func (o *orphan) endless(e *attempt.Event) {
	st := o.st
	switch {
	case st.LastFault == st.Now || st.Active > 0:
		o.release = state.Ref{}
	case e.Kind == history.Releasing && st.Who == st.Owner:
		o.release, o.retry = st.Now, state.Ref{}
	case e.Kind == history.Command && st.Who == st.Owner && e.At-o.release.At > max(o.bound, st.AnswerTime()):
		o.retry = st.Now
	case st.Lost != nil:
		if c := st.Lost; e.Kind == history.Expired && c.Releases() && o.release.Known() && o.retry.Known() {
			size := e.At - o.release.At
			o.add(size, named(c), proof(c.Locked, o.release, o.retry, st.Now),
				"%s tried for %s to release its key, without any fault, until the key expired", c.Name, span(size))
		}
		o.release = state.Ref{}
	}
}

// decide judges the spans whose acquire has ended, or all. It cannot wait, because a long run forgets its requests.
func (o *orphan) decide(all bool) {
	o.undecided = slices.DeleteFunc(o.undecided, func(s orphanSpan) bool {
		isKnown := all || cmp.Or(s.acquire.Acquired, s.acquire.Refused, s.acquire.Crashed) != nil
		if isKnown && s.isPrelude(o.bound) {
			o.preludes[s.violation] = true
		}
		return isKnown
	})
}

func (o *orphan) event(e *attempt.Event) {
	defer o.decide(false)
	o.endless(e)
	if o.owner != nil && !o.paused {
		o.stood += e.At - o.last
		if o.slowed {
			o.delay += e.At - o.last
		}
	}
	if o.asking {
		o.waited += e.At - o.last
	}
	c := o.st.Owner
	if !o.leaseless(c) {
		o.close()
		return
	}
	if c != o.owner {
		o.close()
		o.owner, o.locked, o.stood, o.delay = c, c.Locked, 0, 0
		o.met, o.free = false, c.HasReleased()
		o.waited, o.turnedAway, o.refused = 0, false, state.Ref{}
	}
	replicating := c.Acquires() && history.Replicates(c.Command)
	o.last, o.slowed = e.At, c.Slowed > 0
	o.paused = c.Paused > 0 || replicating
	o.met = o.met || len(o.st.Inside) > 0
	o.asking = slices.ContainsFunc(o.st.Clients, (*state.Client).Asks)
	if e.Kind == history.Refused {
		isFirstOfOwner := o.st.Who == c && !o.free && !o.refused.Known()
		if o.turnedAway = o.turnedAway || !isFirstOfOwner; isFirstOfOwner {
			o.refused = o.st.Now
		}
	}
}

// leaseless reports whether neither c nor a client that shares its key holds a lease. A client that
// needs several keys may keep one while it waits for the rest.
func (o *orphan) leaseless(c *state.Client) bool {
	return c != nil && !c.Holds() && !c.Abandoned() && !(o.st.Header.Keys > 1 && c.Acquires()) &&
		!slices.ContainsFunc(o.st.Clients, func(other *state.Client) bool { return other.Shares(c) })
}

func (o *orphan) close() {
	c := o.owner
	o.owner = nil
	if c == nil || o.stood <= o.bound {
		return
	}
	cause := cmp.Or(o.refused, c.Refused)
	if c.Released.Seq > cause.Seq || o.free && c.Released.Seq > o.locked.Seq {
		cause = c.Released
	}
	if cause.Seq < o.locked.Seq {
		cause = state.Ref{}
	}
	delayedGrant := c.Holds() && !cause.Known() && isDelayedGrant(o.stood, o.delay, o.bound)
	if delayedGrant || o.circular(c, cause) || o.free && o.st.MarksFree {
		return
	}
	left := ""
	if o.st.KeyExists && o.st.Owner == c && o.st.Expires > state.After(o.st.Now.At, o.st.Header.Lease) {
		left = ", and would stand for another " + span(o.st.Expires-o.st.Now.At)
	}
	if o.free && cause == c.Released && c.ReleasedOK {
		left += " (if the key stays on purpose, accept release-leaves-key; if its value marks the lock as free, set " +
			history.LanguageOf(o.st.Header.Strategy).Terms().BySections + ")"
	}
	o.add(o.stood, named(c), proof(o.locked, cause, o.st.Now),
		"the key of %s existed for %s although %s held no lease%s", c.Name, span(o.stood), c.Name, left)
	o.found[len(o.found)-1].NobodyWaited = !o.turnedAway && o.waited <= o.st.Header.Prompt()
	if !cause.Known() && c.Attempt != nil {
		o.undecided = append(o.undecided, orphanSpan{len(o.found) - 1, c.Attempt, o.stood, o.delay, o.locked.At, o.st.Now.At})
	}
}

// circular reports whether c waited with its key, and others waited behind it, before any fault. The
// property stuck reports such a deadlock.
func (o *orphan) circular(c *state.Client, cause state.Ref) bool {
	return !o.st.Faulty && !o.met && !cause.Known() && (c.Acquires() || c.Holds()) && o.stood > stuckProperty.bound(o.st.Header) &&
		slices.ContainsFunc(o.st.Clients, func(other *state.Client) bool { return other != c && other.Asks() })
}

func (o *orphan) end() (proven []Violation) {
	o.close()
	o.decide(true)
	for i, v := range o.found {
		if !o.preludes[i] {
			proven = append(proven, v)
		}
	}
	return proven
}
