package check

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// stuck: a healthy client waited while the lock was free, and nobody got it within the bound. The size is
// the length of that period. For a semaphore, see also [vacancy], and for readers [sharing].
//
// A client is healthy while no fault lies on it or on Redis. The lock is free while nobody is inside,
// and the key is gone or has outlived its lease in true time.
// Only a holder's renewal extends the lease. Before any fault, a key has no lease
// until its owner is granted the lock. A refusal ends a wait unless the client asks again.
var stuckProperty = Property{
	Name: "stuck", Unit: Nanoseconds, Severity: Delay,
	Broken:    "the lock was free and clients waited for it, but nobody got it in time",
	DependsOn: "whether a client comes and asks while those who wait sleep; in live mode, the bound is longer to allow for a slow machine",
	// Five seconds allow for the longest sensible polling interval, and for go-redis's timeout.
	Bound:    5 * time.Second,
	commands: true,
	watch: func(b breaches) checker {
		s := &stuck{breaches: b, drops: map[*state.Client][]state.Ref{}, sent: map[string]int64{}, dead: map[string]bool{}}
		s.places.breaches, s.readers.breaches = &s.breaches, &s.breaches
		return s
	},
}

type stuck struct {
	breaches
	places  vacancy
	readers sharing

	open     bool                          // a healthy client waits, and nobody is inside
	waiter   *state.Client                 // the one that has waited the longest
	drops    map[*state.Client][]state.Ref // the keys that each client has won during its present acquire
	closed   bool                          // a client has closed its connections
	disputed bool                          // since the last acquire, a fault may have hidden a grant from another client
	sent     map[string]int64              // by process: when its last command arrived
	dead     map[string]bool               // by process
	bequest  state.Ref                     // the last command that arrived as its client died, or later
	releases state.Ref                     // the start of the last release
	since    int64                         // when that period began
	free     int64                         // when the key ended, or when its lease ends
	lingers  int64                         // until when a reader that has not released may keep its place
	partly   int64                         // until when a fault's victim may have some of the lock's keys
	quiet    state.Ref                     // since when all waiters have been refused
	key      state.Ref                     // the event that set the field free
	owner    *state.Client                 // of the key; kept if the key outlives its lease
	gone     state.Ref                     // the end of a key that outlived its lease

	life   int64         // how long the key lives; 0: for ever
	by     *state.Client // a client that renewed the key without holding it
	keeper *state.Client // a client that has the key but was not granted the lock

	extension *attempt.Event // the renewal of the field by
}

func (s *stuck) event(e *attempt.Event) {
	st := s.st
	if st.Header.Permits > 1 {
		s.places.event(e)
	}
	if !st.SeesKey() {
		s.watchDead(e)
	}
	if e.Kind == history.Command {
		if history.Replicates(e.Detail) && st.Who == st.Owner { // it has a reason to keep the key, and to drop it
			s.keeper = nil
			clear(s.drops)
		}
		return
	}
	if len(st.Header.Readers) > 0 {
		s.readers.event()
	}
	renewed := e.Kind == history.Renewed && (st.HolderRenewed() || st.Retook)
	got := e.Kind == history.Acquired || e.Kind == history.Locked || renewed
	s.livelock(e)
	waiter := s.waiter
	if waiter == nil || !s.open || got || !waiter.Asks() || waiter.Hit > 0 {
		waiter = st.LongestWaiter()
	}
	// A fault's victim may have the lock without the history showing it.
	mayBeTaken := st.Active > 0 && !st.SeesAll()
	open := len(st.Inside) == 0 && waiter != nil && !mayBeTaken
	if s.open && (got || !open) {
		s.close()
	}
	if got || !s.open {
		s.since, s.quiet = e.At, state.Ref{}
	}
	s.open, s.waiter = open, waiter
	switch {
	case slices.ContainsFunc(st.Clients, func(c *state.Client) bool { return c.Waits() && c.Hit == 0 }):
		s.quiet = state.Ref{}
	case !s.quiet.Known():
		s.quiet = st.Now
	}
	if st.SeesKey() {
		s.watchKey(e)
	} else {
		s.watchHolder(e)
	}
	if c := s.keeper; c != nil && (c.Holds() || c.Inside || c.Crashed) {
		s.keeper = nil
	}
}

// watchDead notes the requests that no client will hear the answer to. Each may take the key for a lease.
func (s *stuck) watchDead(e *attempt.Event) {
	process := history.Process(e.Client)
	switch e.Kind {
	case history.Command:
		s.sent[process] = e.At
	case history.Crashed, history.Restarted:
		s.dead[process] = e.Kind == history.Crashed
	default:
		return
	}
	if s.dead[process] && s.sent[process] == e.At {
		s.bequest = s.st.Now
		s.block(e)
	}
}

// watchHolder replaces watchKey if the key's life is unknown. The last client to acquire holds the
// lock until it releases. A crash or a fault may block it for one more lease. A release that
// fails without a fault has no such excuse.
func (s *stuck) watchHolder(e *attempt.Event) {
	switch e.Kind {
	case history.Acquired:
		s.owner, s.disputed = s.st.Who, false
	case history.Closed:
		s.closed = true
	case history.Releasing:
		if s.owner == s.st.Who {
			s.releases = s.st.Now
		}
	case history.Released:
		c := s.st.Who
		undisturbed := c != nil && !s.closed && !s.disputed && c.Hit == 0 && c.HitAt.Seq < s.releases.Seq
		confirmed := e.Succeeded() && !s.st.Header.SilentRelease && !mayHideFailure(s.st, e)
		inherited := s.bequest.Seq > s.releases.Seq
		last := s.owner == c || (c != nil && c.Reads)
		if last && (confirmed || undisturbed) && !inherited && !s.st.Header.Claim {
			s.free, s.key, s.owner = max(e.At, s.lingers), s.st.Now, nil
			return
		}
		s.block(e)
	case history.Left, history.Over, history.Crashed:
		s.block(e)
	case history.Fired:
		if c := s.st.Who; s.st.LastFault == s.st.Now {
			s.disputed = s.disputed || (c != nil && c != s.owner && c.Waits())
			s.block(e)
		}
	}
}

// mayHideFailure reports whether a release's success proves nothing. Either a fault has refused one of its commands for
// good, or the lock drops its errors, and Redis has not answered it.
func mayHideFailure(st *state.State, released *attempt.Event) bool {
	h, sent := st.Header, released.Attempt.ReleaseRequests()
	if !h.Records(history.EverySend) {
		return false
	}
	if refused := sent.Last(isRefusedByFault); refused != nil && sent.After(refused).First(attempt.IsCommand(refused.Detail)) == nil {
		return true
	}
	return h.Traits != nil && h.Traits.MuteRelease && (sent.Len() == 0 || sent.Newest().Reply == history.Error)
}

var isRefusedByFault = attempt.Where("refused by a fault", func(e *attempt.Event) bool {
	return e.Reply == history.Error && e.Hits().Any()
}, history.Command)

// block notes that the lock may stay taken for one more lease. Among readers, the next release does
// not disprove that.
func (s *stuck) block(e *attempt.Event) {
	s.free, s.key = state.After(e.At, s.st.Header.Lease), s.st.Now
	if len(s.st.Header.Readers) > 0 && e.Kind != history.Left {
		s.lingers = s.free
	}
}

func (s *stuck) watchKey(e *attempt.Event) {
	// No event shows a minority of the keys, but it keeps out a lock that needs them all.
	if st := s.st; st.Header.Parts > 1 && (st.Active > 0 || st.LastFault == st.Now) {
		s.partly = state.After(e.At, st.Header.Lease)
	}
	switch e.Kind {
	case history.Renewed:
		if s.st.HolderRenewed() || s.st.Retook {
			s.beginLease(e)
		} else {
			s.by, s.extension = s.st.Who, e
		}
	case history.Acquired:
		s.grantExtension(e)
	case history.Locked:
		s.keeper = s.st.Owner // until it is granted the lock
		s.owner = s.st.Owner
		s.beginLease(e)
	case history.Unlocked, history.Expired:
		if e.At <= s.free {
			s.free, s.key, s.owner = e.At, s.st.Now, nil
		} else {
			s.gone = s.st.Now
		}
	}
}

func (s *stuck) beginLease(e *attempt.Event) {
	s.free, s.key = s.st.LeaseOver(), s.st.Now
	s.life = e.Dur
	s.gone, s.by = state.Ref{}, nil
}

// grantExtension begins a lease at the renewal by which a successful acquire has extended its own key, as a leader
// does on each tick.
func (s *stuck) grantExtension(acquired *attempt.Event) {
	byOwner := s.by != nil && s.by == s.st.Owner
	if e := s.extension; byOwner && e.Attempt == acquired.Attempt {
		s.free, s.key = state.After(e.At, s.st.Lease), state.Ref{At: e.At, Seq: e.Seq}
		s.by = nil
	}
}

// livelock finds an acquire that wins the key again and again, while nobody gets the lock.
func (s *stuck) livelock(e *attempt.Event) {
	const often = 10
	st, c := s.st, s.st.Who
	switch {
	case e.Kind == history.Acquired, st.Active > 0, st.LastFault == st.Now, st.Header.Keys > 1:
		clear(s.drops)
	case len(st.Inside) > 0: // the lock is not free, whatever the watched key says
		clear(s.drops)
	case e.Kind == history.Refused && e.HasEndedContext():
		delete(s.drops, c)
	case e.Kind == history.Locked && c != nil && c.Waits():
		won := append(s.drops[c], st.Now)
		s.drops[c] = won
		if size := e.At - won[0].At; len(won) >= often && size > s.bound {
			s.add(size, named(c), proof(c.Asked, won[0], won[1], st.Now), "nobody got the lock for %s, although %s took the key %d times", span(size), c.Name, len(won))
			clear(s.drops)
		}
	}
}

// close ends the period with the present event.
func (s *stuck) close() {
	end := cmp.Or(s.quiet, s.st.Now)
	size := end.At - s.since
	if s.keeper == nil || s.st.Faulty {
		size = end.At - max(s.since, s.free, s.partly)
	}
	if s.keeper != nil && !s.st.Faulty { // its own steps after the grant are part of its hold
		from, until := s.keeper.Attempt.Prelude()
		size -= until - from
	}
	if size <= s.bound {
		return
	}
	waiter := s.waiter
	clients, died := []*state.Client{s.owner, waiter}, state.Ref{}
	var why string
	switch {
	case s.keeper != nil && !s.st.Faulty:
		clients, why = s.circle()
	case s.owner != nil:
		died = s.owner.Died
		why = fmt.Sprintf(" after the lease of %s was over, although clients waited%s", s.owner.Name, s.outlived())
	case s.st.Header.BySections && s.st.Header.Keys > 1: // a waiter may have had one of the keys
		why = ", although nobody held it and clients waited" + s.answer(waiter)
	default:
		why = ", although it was free and clients waited" + s.answer(waiter)
	}
	refs := []state.Ref{s.key, died, waiter.Asked, s.gone, end}
	for _, c := range clients[1:] {
		refs = append(refs, c.Asked)
	}
	s.add(size, named(clients...), proof(refs...), "nobody got the lock for %s%s", span(size), why)
	s.found[len(s.found)-1].At = end.At
}

// circle describes a deadlock: the keeper waits with its key, and others wait for that key.
func (s *stuck) circle() (clients []*state.Client, why string) {
	clients = []*state.Client{s.keeper}
	var others []string
	for _, c := range s.st.Clients {
		if c != s.keeper && (c.Asks() || c == s.st.Who && c.Asked.Seq > s.key.Seq) && len(others) < 3 {
			clients, others = append(clients, c), append(others, c.Name)
		}
	}
	said := ": " + s.keeper.Name + " had its key and went on waiting"
	if len(others) > 0 {
		said += ", while " + strings.Join(others, ", ") + " waited for that key"
	}
	return clients, said
}

// outlived says why a key stood after its lease, if that is known.
func (s *stuck) outlived() string {
	switch {
	case s.by != nil:
		return ": " + s.by.Name + " renewed its key"
	case !s.st.SeesKey():
	case !s.gone.Known() && s.life == 0:
		return ": its key never expires"
	case s.life/10 > s.st.Header.Lease:
		return ": its key lives for " + text.Duration(time.Duration(s.life))
	}
	return ""
}

// answer quotes the Redis error code, such as OOM, that last refused the waiter.
func (s *stuck) answer(waiter *state.Client) string {
	if w := waiter.Refusal; w != "" && w == strings.ToUpper(w) && waiter.Refused.At >= s.since {
		return ": " + s.st.Header.ServerName() + " answered " + w
	}
	return ""
}

func (s *stuck) end() []Violation {
	if s.open {
		s.close()
	}
	s.places.close()
	s.readers.close()
	slices.SortStableFunc(s.found, func(a, b Violation) int { return cmp.Compare(a.At, b.At) })
	return s.found
}
