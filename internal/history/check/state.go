package check

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// state is what several checkers need: who waits, who is inside, who owns the
// key. It is updated with an event before any checker sees that event.
type state struct {
	h       history.Header
	now     ref
	ended   bool
	clients []*client // in the order of the header, then of appearance
	byName  map[string]*client
	inside  []*client // in the order of entry

	owner      *client // of the key; nil if there is no key or its owner is not known
	keySeen    bool    // it has existed
	keyExists  bool
	expires    int64 // when the key expires; 0: never
	leaseStart int64 // when the key was created, or last renewed by its holder
	lease      int64 // the length of the key's lease; renewals must keep to it
	marksFree  bool  // a release leaves the key, with a value that marks the lock as free

	faults    map[[2]string]int // lasting faults that are active, by fault and client
	active    int               // their sum
	faulty    bool              // some fault has fired
	lastFault ref               // when a fault last fired or ended

	trip   int64   // the longest latency to the resource, as an estimate of network delay
	sender *client // the client of the last event, if that was a command
	reader *visit  // the section that last read the resource

	// What this event caused; nil for nothing.
	who    *client // the event's client
	exited *client // its section ended, by leaving or by death
	lost   *client // it lost its key
	first  *visit  // the resource answered its first read
	answer *visit  // the resource answered its write
}

func newState(h history.Header) *state {
	st := &state{h: h, lease: h.Lease, byName: make(map[string]*client, len(h.Clients)), faults: map[[2]string]int{}}
	for _, name := range h.Clients {
		st.clientNamed(name)
	}
	return st
}

// clientNamed finds or makes a client; nil for "", which names nobody.
func (st *state) clientNamed(name string) *client {
	if name == "" {
		return nil
	}
	c, ok := st.byName[name]
	if !ok {
		c = &client{name: name, late: map[int]*visit{}}
		st.byName[name] = c
		st.clients = append(st.clients, c)
	}
	return c
}

func (st *state) update(e *history.Event) {
	st.now = ref{e.At, e.Seq}
	if st.who == nil || st.who.name != e.Client { // a client's events come in bursts
		st.who = st.clientNamed(e.Client)
	}
	st.exited, st.lost, st.first, st.answer = nil, nil, nil, nil
	switch e.Kind {
	case history.Locked:
		st.lock(e)
	case history.Joined:
		st.join(e)
	case history.Renewed:
		st.join(e)
		st.setExpiry(e)
		if st.holderRenewed() {
			st.leaseStart, st.who.renewed = e.At, st.now
		}
	case history.Unlocked, history.Expired:
		st.marksFree = st.marksFree || e.Kind == history.Unlocked && st.takesFree()
		st.lose(st.owner)
		st.owner, st.keyExists = nil, false
	case history.Fired:
		st.faulty, st.lastFault = true, st.now
		st.countFault(e, oneIf(e.Dur != 0))
	case history.Over:
		if st.faults[[2]string{e.Fault, e.Client}] > 0 {
			st.lastFault = st.now
			st.countFault(e, -1)
		}
	case history.End:
		st.ended = true
	default:
		if st.who != nil {
			st.updateClient(st.who, e)
		}
	}
	st.updateWarnings(e)
}

// LongestOwnLease is the longest lease that a lock may choose instead of the scenario's.
// A key that lives longer was probably given the wrong unit.
const LongestOwnLease = 5 * time.Minute

// lock gives the key to the event's client.
func (st *state) lock(e *history.Event) {
	if st.owner != st.who {
		st.lose(st.owner)
	}
	st.owner = st.who
	st.leaseStart, st.lease = e.At, st.h.Lease
	st.keyExists, st.keySeen = true, true
	if e.Dur <= int64(LongestOwnLease) {
		st.lease = max(st.lease, e.Dur)
	}
	st.setExpiry(e)
	if c := st.who; c != nil {
		c.locked, c.lost, c.join, c.joined, c.counted = st.now, ref{}, ref{}, nil, false
		c.inherits = c.inherits && st.sender != c // a failover may bring the old key back
		if c.name == history.Outsider {
			c.phase = held // its key is no orphan, and clients must respect it
		}
	}
}

// countFault counts the start (1) or end (-1) of a lasting fault, or an instant one (0). Without
// a client, it hits all.
func (st *state) countFault(e *history.Event, n int) {
	st.faults[[2]string{e.Fault, e.Client}] += n
	st.active += n
	spec, known := chaos.Lookup(history.FaultName(e.Fault))
	for _, c := range st.clients {
		if c != st.who && st.who != nil {
			continue
		}
		c.hit, c.hitAt = c.hit+n, st.now
		if known {
			c.paused += n * oneIf(spec.StopsProcess)
			c.slowed += n * oneIf(spec.Network)
		}
	}
}

// takesFree reports whether a waiter promptly removed a key that a release had left. After a long
// wait, it is cleaning up an orphan instead.
func (st *state) takesFree() bool {
	c, owner := st.who, st.owner
	return c != nil && owner != nil && c != owner && c.waits() && owner.hasReleased() &&
		st.now.at-max(c.asked.at, owner.released.at) <= int64(time.Second)
}

func (st *state) setExpiry(e *history.Event) {
	if st.expires = 0; e.Dur > 0 {
		st.expires = after(e.At, e.Dur)
	}
}

// join notes that a waiter has used another client's key as its own.
func (st *state) join(e *history.Event) {
	if c := st.who; c != nil && c != st.owner && c.phase == waiting {
		if !c.counted {
			c.join, c.joined = st.now, st.owner
		}
		c.counted = c.counted || e.Kind == history.Joined
	}
}

func (st *state) lose(c *client) {
	if c != nil {
		c.lost, st.lost = st.now, c
		if v := c.current; v != nil && !v.lost.known() {
			v.lost = st.now
		}
	}
}

func (st *state) updateClient(c *client, e *history.Event) {
	switch e.Kind {
	case history.Waiting:
		if !c.phase.asking() {
			c.asked = st.now
		}
		c.phase, c.releasing, c.lost = waiting, false, ref{}
		c.join, c.joined, c.counted = ref{}, nil, false
	case history.Command:
		c.command = e.Detail
	case history.Refused:
		c.phase, c.refused, c.refusal = refused, st.now, e.Detail
	case history.Acquired:
		c.phase, c.fence, c.inherits = held, e.Fence, false
	case history.Releasing:
		c.releasing = true
	case history.Released:
		c.phase, c.releasing, c.released, c.releasedOK = released, false, st.now, e.Detail == ""
	case history.Done, history.GaveUp:
		if c.phase.asking() {
			c.phase = idle
		}
	case history.Entered:
		if !c.inside {
			c.inside, c.entered, c.noticed = true, st.now, ref{}
			st.inside = append(st.inside, c)
			c.enter(e.Section, st.now)
		}
	case history.Noticed, history.Aborted:
		c.noticed = st.now
	case history.Left:
		st.exit(c)
	case history.Crashed:
		c.crashed, c.died = true, st.now
		st.exit(c)
	case history.Restarted:
		c.crashed, c.inherits = false, true
		c.phase, c.releasing, c.released = idle, false, ref{}
	case history.Read, history.Checked, history.Unanswered, history.Wrote, history.Rejected:
		st.updateVisit(c, e)
	}
}

func (st *state) exit(c *client) {
	if c.inside {
		c.inside, st.exited = false, c
		st.inside = slices.DeleteFunc(st.inside, func(o *client) bool { return o == c })
	}
}

// holderRenewed reports whether the present renewal comes from the key's owner, during its lease.
func (st *state) holderRenewed() bool {
	return st.who != nil && st.who == st.owner && st.who.phase == held
}

// foreign reports whether the event concerns another client's key.
func foreign(e *history.Event) bool { return e.Owner != "" && e.Owner != e.Client }

// seesKey reports whether the history shows how long keys live.
func (st *state) seesKey() bool { return !st.h.BySections && !st.h.Told }

// seesAll reports whether the watched key is all of the lock.
func (st *state) seesAll() bool {
	return st.seesKey() && st.keySeen && st.h.Servers <= 1 && st.h.Keys <= 1
}

// promisedUntil returns when the latest key was due to expire.
func (st *state) promisedUntil() int64 { return cmp.Or(st.expires, math.MaxInt64) }

// leaseOver returns when the lease ends. After that, the key must keep nobody out.
func (st *state) leaseOver() int64 { return after(st.leaseStart, st.lease) }

// longestWaiter returns the healthy client that has asked for the lock the longest, or nil.
func (st *state) longestWaiter() (longest *client) {
	for _, c := range st.clients {
		if c.asks() && c.hit == 0 && (longest == nil || c.asked.seq < longest.asked.seq) {
			longest = c
		}
	}
	return longest
}

// updateVisit applies an exchange between a client and the resource.
func (st *state) updateVisit(c *client, e *history.Event) {
	v := c.visit(e.Section)
	if v == nil {
		return
	}
	switch e.Kind {
	case history.Read:
		if !v.read.known() {
			v.read, st.first = st.now, v
		}
	case history.Checked, history.Unanswered:
		v.sent = true
	case history.Wrote, history.Rejected:
		v.answered, st.answer = true, v
		delete(c.late, v.section)
	}
}

// after returns t+d. It saturates, so a huge bound in a header cannot put a deadline in the past.
func after(t, d int64) int64 {
	if d > 0 && t > math.MaxInt64-d {
		return math.MaxInt64
	}
	return t + d
}

func oneIf(b bool) int {
	if b {
		return 1
	}
	return 0
}
