package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// stuck: a live client waited while the lock was free, and nobody got it within the bound. The size is
// the length of that period. For a semaphore, see also [vacancy].
//
// The lock is free while nobody is inside, no fault is active, and the key is gone or has outlived its
// lease in true time. Only a holder's renewal extends the lease. Before any fault, a key has no lease
// until its owner is granted the lock. A refusal ends a wait unless the client asks again.
var stuckProperty = Property{
	Name: "stuck", Unit: Nanoseconds, Severity: Delay,
	Broken:    "the lock was free and clients waited for it, but nobody got it in time",
	DependsOn: "whether a client comes and asks while those who wait sleep; live, the bound is longer by what a machine may dawdle",
	// Five seconds allow for the longest sensible polling interval, and for go-redis's timeout.
	Bound:    5 * time.Second,
	commands: true,
	watch: func(b breaches) checker {
		s := &stuck{breaches: b}
		s.places.breaches = &s.breaches
		return s
	},
}

type stuck struct {
	breaches
	places vacancy

	open  bool    // clients wait, nobody is inside, no fault is active
	since int64   // when that period began
	free  int64   // when the key ended, or when its lease ends
	quiet ref     // since when all waiters have been refused
	key   ref     // the event that set the field free
	owner *client // of the key; kept if the key outlives its lease
	gone  ref     // the end of a key that outlived its lease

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
		return
	}
	got := e.Kind == history.Acquired || e.Kind == history.Locked || e.Kind == history.Renewed && st.holderRenewed()
	open := len(st.inside) == 0 && st.active == 0 && slices.ContainsFunc(st.clients, (*client).asks)
	if s.open && (got || !open) {
		s.close()
	}
	if got || !s.open {
		s.since, s.quiet = e.At, ref{}
	}
	s.open = open
	switch {
	case slices.ContainsFunc(st.clients, (*client).waits):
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
// lock until it releases. A fault, a crash or a failed release may block it for one more lease.
func (s *stuck) watchHolder(e *history.Event) {
	switch e.Kind {
	case history.Acquired:
		s.owner = s.st.who
	case history.Released:
		if s.owner == s.st.who && e.Detail == "" {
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
			s.free, s.key, s.gone, s.life, s.by = s.st.leaseOver(), s.st.now, ref{}, e.Dur, nil
		} else {
			s.by = s.st.who
		}
	case history.Locked:
		s.keeper = s.st.owner // until it is granted the lock
		s.free, s.key, s.owner, s.gone = s.st.leaseOver(), s.st.now, s.st.owner, ref{}
		s.life, s.by = e.Dur, nil
	case history.Unlocked, history.Expired:
		if e.At <= s.free {
			s.free, s.key, s.owner = e.At, s.st.now, nil
		} else {
			s.gone = s.st.now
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
	waiter := cmp.Or(s.st.longestWaiter(), s.st.who) // this event may have ended the last wait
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

// vacancy finds a place that a semaphore has lost. The other places still change hands, so no single
// wait need be long. It therefore adds up all time in which clients wait beside a free place, and
// starts over when the number of holders reaches a new high.
type vacancy struct {
	*breaches
	cause   ref     // the latest event that may leave a place taken for one more lease
	holders int     // after the last event
	next    *client // waits beside a free place after the last event; nil: nobody does
	last    int64   // the time of the last event

	most          int   // the most holders while clients waited
	waited        int64 // the time waited with that many holders
	waiter        *client
	after, before ref // the cause that preceded those waits, and the end of the last wait
	asked         ref
}

func (v *vacancy) event(e *history.Event) {
	st := v.st
	v.count()
	if st.lastFault == st.now || e.Kind == history.Crashed || e.Kind == history.Released && e.Detail != "" {
		v.cause = st.now
	}
	v.holders, v.next, v.last = 0, nil, e.At
	for _, c := range st.clients {
		if c.phase == held && !c.crashed {
			v.holders++
		}
	}
	if v.holders > v.most {
		v.close()
	}
	if len(st.inside) > 0 && v.holders < st.h.Permits && st.active == 0 && slices.ContainsFunc(st.clients, (*client).waits) {
		v.next = st.longestWaiter()
	}
}

// count adds the time since the last event.
func (v *vacancy) count() {
	from := v.last
	if v.cause.known() {
		from = max(from, after(v.cause.at, v.st.h.Lease))
	}
	if v.next == nil || v.holders < v.most || v.st.now.at <= from {
		return
	}
	if v.waited == 0 {
		v.most, v.waiter, v.asked, v.after = v.holders, v.next, v.next.asked, v.cause
	}
	v.waited += v.st.now.at - from
	v.before = v.st.now
}

func (v *vacancy) close() {
	if v.waited > v.bound {
		v.add(v.waited, named(v.waiter), proof(v.after, v.asked, v.before),
			"clients waited for %s beside a free place: the semaphore admits %d, and let in only %d at a time", span(v.waited), v.st.h.Permits, v.most)
		v.found[len(v.found)-1].At = v.before.at
	}
	v.most, v.waited = 0, 0
}
