package check

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// orphan: a key existed for longer than the bound while its owner held no lease. Either the owner
// never learned of the grant, or its release left the key. A lease lasts from acquired to released.
// The size is how long the key was an orphan, without the owner's pauses and its wait for replicas.
//
// Three keys are not orphans: a dead client's key, a key whose value marks the lock as free, and a
// key whose grant was delayed by a network fault for less than a timeout. No lock can speed up that
// reply.
var orphanProperty = Property{
	Name: "orphan", Unit: Nanoseconds, Severity: Blockage, NeedsKey: true,
	Broken:    "the key existed although its owner held no lease",
	DependsOn: "whether a command that its client gave up still takes effect; live, the bound is longer by what a machine may dawdle",
	// A client learns of a grant within one round trip. One second allows for a slow one.
	Bound:    time.Second,
	commands: true,
	watch:    func(b breaches) checker { return &orphan{breaches: b} },
}

type orphan struct {
	breaches
	owner  *client // of the orphan; nil if there is none
	locked ref
	stood  int64 // how long it has been an orphan, without the owner's pauses
	delay  int64 // the part of stood with a fault in the owner's network
	last   int64 // the time of the last update
	paused bool  // the owner has been paused since that update
	slowed bool  // its network has had a fault since that update
	met    bool  // somebody was inside meanwhile
	free   bool  // its owner released it, so its value may mean "free"

	release, retry ref // the start of the owner's release, and a command long after it
}

// endless finds a release that retries until the key expires, although no fault hinders it.
func (o *orphan) endless(e *history.Event) {
	st := o.st
	switch {
	case st.lastFault == st.now || st.active > 0:
		o.release = ref{}
	case e.Kind == history.Releasing && st.who == st.owner:
		o.release, o.retry = st.now, ref{}
	case e.Kind == history.Command && st.who == st.owner && e.At-o.release.at > max(o.bound, st.answerTime()):
		o.retry = st.now
	case st.lost != nil:
		if c := st.lost; e.Kind == history.Expired && c.releasing && o.release.known() && o.retry.known() {
			size := e.At - o.release.at
			o.add(size, named(c), proof(c.locked, o.release, o.retry, st.now),
				"%s tried for %s to release its key, with no fault in its way, until the key expired", c.name, span(size))
		}
		o.release = ref{}
	}
}

func (o *orphan) event(e *history.Event) {
	o.endless(e)
	if o.owner != nil && !o.paused {
		o.stood += e.At - o.last
		if o.slowed {
			o.delay += e.At - o.last
		}
	}
	c := o.st.owner
	if !o.leaseless(c) {
		o.close()
		return
	}
	if c != o.owner {
		o.close()
		o.owner, o.locked, o.stood, o.delay = c, c.locked, 0, 0
		o.met, o.free = false, c.hasReleased()
	}
	replicating := c.phase == waiting && history.Replicates(c.command)
	o.last, o.slowed = e.At, c.slowed > 0
	o.paused = c.paused > 0 || replicating
	o.met = o.met || len(o.st.inside) > 0
}

// leaseless reports whether neither c nor a client that shares its key holds a lease. A client that
// needs several keys may keep one while it waits for the rest.
func (o *orphan) leaseless(c *client) bool {
	return c != nil && c.phase != held && !c.abandoned() && !(o.st.h.Keys > 1 && c.phase == waiting) &&
		!slices.ContainsFunc(o.st.clients, func(other *client) bool { return other.shares(c) })
}

func (o *orphan) close() {
	c := o.owner
	o.owner = nil
	if c == nil || o.stood <= o.bound {
		return
	}
	cause := c.refused
	if c.released.seq > cause.seq {
		cause = c.released
	}
	if cause.seq < o.locked.seq {
		cause = ref{}
	}
	const timeout = int64(5 * time.Second) // go-redis waits this long for a reply
	delayedGrant := c.phase == held && !cause.known() && o.stood <= timeout && o.stood-o.delay <= o.bound
	if delayedGrant || o.circular(c, cause) || o.free && o.st.marksFree {
		return
	}
	left := ""
	if o.st.keyExists && o.st.owner == c && o.st.expires > after(o.st.now.at, o.st.h.Lease) {
		left = ", and would stand for another " + span(o.st.expires-o.st.now.at)
	}
	if o.free && cause == c.released && c.releasedOK {
		left += " (if the lock is free with the key as the release left it, set Holders, or by-sections in a lock file)"
	}
	o.add(o.stood, named(c), proof(o.locked, cause, o.st.now),
		"the key of %s stood for %s although %s held no lease%s", c.name, span(o.stood), c.name, left)
}

// circular reports whether c waited with its key, and others waited behind it, before any fault. The
// property stuck reports such a deadlock.
func (o *orphan) circular(c *client, cause ref) bool {
	return !o.st.faulty && !o.met && !cause.known() && (c.phase == waiting || c.phase == held) && o.stood > stuckProperty.bound(o.st.h) &&
		slices.ContainsFunc(o.st.clients, func(other *client) bool { return other != c && other.asks() })
}

func (o *orphan) end() []Violation {
	o.close()
	return o.found
}
