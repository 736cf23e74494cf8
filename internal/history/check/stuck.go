package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// stuck: a healthy client waited while the lock was free, and nobody got it within the bound. The size is
// the length of that period. For a semaphore, see also [vacancy].
//
// A client is healthy while no fault lies on it or on Redis. The lock is free while nobody is inside,
// and the key is gone or has outlived its lease in true time.
// Only a holder's renewal extends the lease. Before any fault, a key has no lease
// until its owner is granted the lock. A refusal ends a wait unless the client asks again.
var stuckProperty = Property{
	Name: "stuck", Unit: Nanoseconds, Severity: Delay,
	Broken:    "the lock was free and clients waited for it, but nobody got it in time",
	DependsOn: "whether a client comes and asks while those who wait sleep; live, the bound is longer by what a machine may dawdle",
	// Five seconds allow for the longest sensible polling interval, and for go-redis's timeout.
	Bound:    5 * time.Second,
	commands: true,
	watch: func(b breaches) checker {
		s := &stuck{breaches: b, drops: map[*client][]ref{}}
		s.places.breaches = &s.breaches
		return s
	},
}

type stuck struct {
	breaches
	places vacancy

	open     bool              // a healthy client waits, and nobody is inside
	waiter   *client           // the one that has waited the longest
	drops    map[*client][]ref // the keys that each client has won during its present acquire
	closed   bool              // a client has closed its connections
	releases ref               // the start of the last release
	since    int64             // when that period began
	free     int64             // when the key ended, or when its lease ends
	quiet    ref               // since when all waiters have been refused
	key      ref               // the event that set the field free
	owner    *client           // of the key; kept if the key outlives its lease
	gone     ref               // the end of a key that outlived its lease

	life   int64   // how long the key lives; 0: for ever
	by     *client // a client that renewed the key without holding it
	keeper *client // a client that has the key but was not granted the lock
}

func (s *stuck) event(e *history.Event) {
	st := s.st
	if st.h.Permits > 1 {
		s.places.event(e)
	}
	if e.Kind == history.Command {
		if history.Replicates(e.Detail) && st.who == st.owner { // it has a reason to keep the key, and to drop it
			s.keeper = nil
			clear(s.drops)
		}
		return
	}
	renewed := e.Kind == history.Renewed && st.holderRenewed()
	got := e.Kind == history.Acquired || e.Kind == history.Locked || renewed
	s.livelock(e)
	waiter := s.waiter
	if waiter == nil || !s.open || got || !waiter.asks() || waiter.hit > 0 {
		waiter = st.longestWaiter()
	}
	// A fault's victim may have the lock without the history showing it.
	mayBeTaken := st.active > 0 && !st.seesAll()
	open := len(st.inside) == 0 && waiter != nil && !mayBeTaken
	if s.open && (got || !open) {
		s.close()
	}
	if got || !s.open {
		s.since, s.quiet = e.At, ref{}
	}
	s.open, s.waiter = open, waiter
	switch {
	case slices.ContainsFunc(st.clients, func(c *client) bool { return c.waits() && c.hit == 0 }):
		s.quiet = ref{}
	case !s.quiet.known():
		s.quiet = st.now
	}
	if st.seesKey() {
		s.watchKey(e)
	} else {
		s.watchHolder(e)
	}
	if c := s.keeper; c != nil && (c.phase == held || c.inside || c.crashed) {
		s.keeper = nil
	}
}

// watchHolder replaces watchKey if the key's life is unknown. The last client to acquire holds the
// lock until it releases. A crash or a fault may block it for one more lease. A release that
// fails without a fault has no such excuse.
func (s *stuck) watchHolder(e *history.Event) {
	switch e.Kind {
	case history.Acquired:
		s.owner = s.st.who
	case history.Closed:
		s.closed = true
	case history.Releasing:
		if s.owner == s.st.who {
			s.releases = s.st.now
		}
	case history.Released:
		c := s.st.who
		undisturbed := c != nil && !s.closed && c.hit == 0 && c.hitAt.seq < s.releases.seq
		if s.owner == c && (e.Detail == "" || undisturbed) {
			s.free, s.key, s.owner = e.At, s.st.now, nil
			return
		}
		fallthrough
	case history.Left, history.Fired, history.Over, history.Crashed:
		s.free, s.key = after(e.At, s.st.h.Lease), s.st.now
	}
}

func (s *stuck) watchKey(e *history.Event) {
	switch e.Kind {
	case history.Renewed:
		if s.st.holderRenewed() {
			s.beginLease(e)
		} else {
			s.by = s.st.who
		}
	case history.Locked:
		s.keeper = s.st.owner // until it is granted the lock
		s.owner = s.st.owner
		s.beginLease(e)
	case history.Unlocked, history.Expired:
		if e.At <= s.free {
			s.free, s.key, s.owner = e.At, s.st.now, nil
		} else {
			s.gone = s.st.now
		}
	}
}

func (s *stuck) beginLease(e *history.Event) {
	s.free, s.key = s.st.leaseOver(), s.st.now
	s.life = e.Dur
	s.gone, s.by = ref{}, nil
}

// livelock finds an acquire that wins the key again and again, while nobody gets the lock.
func (s *stuck) livelock(e *history.Event) {
	const often = 10
	st, c := s.st, s.st.who
	switch {
	case e.Kind == history.Acquired, st.active > 0, st.lastFault == st.now, st.h.Keys > 1:
		clear(s.drops)
	case e.Kind == history.Refused && e.Value == history.ContextEnded:
		delete(s.drops, c)
	case e.Kind == history.Locked && c != nil && c.waits():
		won := append(s.drops[c], st.now)
		s.drops[c] = won
		if size := e.At - won[0].at; len(won) >= often && size > s.bound {
			s.add(size, named(c), proof(c.asked, won[0], won[1], st.now), "nobody got the lock for %s, although %s took the key %d times", span(size), c.name, len(won))
			clear(s.drops)
		}
	}
}

// close ends the period with the present event.
func (s *stuck) close() {
	end := cmp.Or(s.quiet, s.st.now)
	size := end.at - s.since
	if s.keeper == nil || s.st.faulty {
		size = end.at - max(s.since, s.free)
	}
	if size <= s.bound {
		return
	}
	waiter := s.waiter
	clients, died := []*client{s.owner, waiter}, ref{}
	var why string
	switch {
	case s.keeper != nil && !s.st.faulty:
		clients, why = s.circle()
	case s.owner != nil:
		died = s.owner.died
		why = fmt.Sprintf(" after the lease of %s was over, although clients waited%s", s.owner.name, s.outlived())
	case s.st.h.BySections && s.st.h.Keys > 1: // a waiter may have had one of the keys
		why = ", although nobody was inside and clients waited" + s.answer(waiter)
	default:
		why = ", although it was free and clients waited" + s.answer(waiter)
	}
	refs := []ref{s.key, died, waiter.asked, s.gone, end}
	for _, c := range clients[1:] {
		refs = append(refs, c.asked)
	}
	s.add(size, named(clients...), proof(refs...), "nobody got the lock for %s%s", span(size), why)
	s.found[len(s.found)-1].At = end.at
}

// circle describes a deadlock: the keeper waits with its key, and others wait for that key.
func (s *stuck) circle() (clients []*client, why string) {
	clients = []*client{s.keeper}
	var others []string
	for _, c := range s.st.clients {
		if c != s.keeper && (c.asks() || c == s.st.who && c.asked.seq > s.key.seq) && len(others) < 3 {
			clients, others = append(clients, c), append(others, c.name)
		}
	}
	return clients, ": " + s.keeper.name + " had its key and went on waiting" + optional(", while %s waited for that key", strings.Join(others, ", "))
}

// outlived says why a key stood after its lease, if that is known.
func (s *stuck) outlived() string {
	switch {
	case s.by != nil:
		return ": " + s.by.name + " renewed its key"
	case !s.st.seesKey():
	case !s.gone.known() && s.life == 0:
		return ": its key never expires"
	case s.life/10 > s.st.h.Lease:
		return ": its key lives for " + length(s.life)
	}
	return ""
}

// answer quotes the Redis error code, such as OOM, that last refused the waiter.
func (s *stuck) answer(waiter *client) string {
	if w := waiter.refusal; w != "" && w == strings.ToUpper(w) && waiter.refused.at >= s.since {
		return ": Redis answered " + w
	}
	return ""
}

func (s *stuck) end() []Violation {
	if s.open {
		s.close()
	}
	s.places.close()
	slices.SortStableFunc(s.found, func(a, b Violation) int { return cmp.Compare(a.At, b.At) })
	return s.found
}
