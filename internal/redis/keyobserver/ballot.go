package keyobserver

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// Ballot combines the events of a lock's keys, on one or more servers, into those of one lock. As in
// the Redlock algorithm, the client with a majority of the keys holds the lock. If the lock puts one
// token on all servers, only keys with the same token count together: a key that an earlier try of the
// client has left is of no use to it.
type Ballot struct {
	// Threads says that clients have several threads. Set it before Observe.
	Threads bool

	emit func(history.Event)
	note func(history.Event) // gets the changes of a key without an owner; else nil
	unit string              // of the votes: servers, or keys
	keys int                 // on each server

	mu       sync.Mutex  // never held while emitting
	all      []*Observer // one for each key
	votes    []vote      // one for each key that counts
	tries    int         // that have taken a key so far
	oneToken bool        // the lock has sent the token of one server's key to another server
	holder   vote        // as last emitted; its times are those of the majority
	won      bool        // somebody had a majority once
}

// vote says who owns one key.
type vote struct {
	owner string
	try   int       // keys of the same try count together; 0 if there is no key
	set   time.Time // when the key got its present lease
	ends  time.Time // only of a majority; the observer knows when a key ends
}

// NewBallot returns the ballot of a lock with this many keys on each server. Unless the lock spans the
// servers, only the first server counts.
func NewBallot(servers, keys int, spans bool, emit func(history.Event)) *Ballot {
	if !spans {
		servers = 1
	}
	b := &Ballot{emit: emit, keys: keys, unit: "servers", votes: make([]vote, servers*keys)}
	if keys > 1 {
		b.unit = "keys"
	}
	return b
}

// Unowned makes the ballot emit only [history.Changed] events, of the first key on each server.
// It is for a lock whose key does not say who holds it. Call it before Observe.
func (b *Ballot) Unowned() { b.note, b.emit = b.emit, func(history.Event) {} }

// Noted is like Unowned, but the events about the owner go on too.
func (b *Ballot) Noted() { b.note = b.emit }

// Observe makes the observer of the next key, server by server; see [New].
func (b *Ballot) Observe(look func() State, slack Slack) *Observer {
	n := len(b.all)
	emit := func(e history.Event) { b.count(n, e) }
	switch {
	case n >= len(b.votes):
		emit = func(history.Event) {}
	case len(b.votes) == 1:
		emit = b.emit
	}
	b.all = append(b.all, New(look, slack, emit))
	b.all[n].threads = b.Threads
	if b.note != nil && n < len(b.votes) && n%b.keys == 0 {
		b.all[n].diary = &diary{authors: map[string]string{}, emit: func(e history.Event) {
			if len(b.votes) > b.keys {
				e.Server = n/b.keys + 1
			}
			b.note(e)
		}}
	}
	return b.all[n]
}

// Unkept reports whether commands tried to create a key, but nobody ever had the lock.
func (b *Ballot) Unkept() bool {
	if len(b.votes) == 1 {
		return b.all[0].Unkept()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	return !b.won && slices.ContainsFunc(b.all, func(o *Observer) bool { return o.tried.Load() })
}

// count takes an event of the nth key.
func (b *Ballot) count(n int, e history.Event) {
	b.mu.Lock()
	v := &b.votes[n]
	before := v.owner
	switch e.Kind {
	case history.Locked:
		*v = b.newVote(n, e.Client)
	case history.Renewed:
		v.set = time.Now()
	case history.Unlocked, history.Expired:
		*v = vote{}
	}
	var events []history.Event
	if v.owner != before && b.unit == "servers" {
		events = append(events, history.Event{Kind: history.Voted, Client: v.owner, Owner: before, Server: n + 1})
	}
	events = append(events, b.decide(e)...)
	b.mu.Unlock()
	for _, e := range events {
		b.emit(e)
	}
}

// newVote returns the vote of the nth key, which a client has just created. The mutex is held.
func (b *Ballot) newVote(n int, client string) vote {
	b.oneToken = b.oneToken || b.unit == "servers" && b.sharesToken()
	token := b.all[n].state().token()
	for i, other := range b.votes {
		// A timer's renewal may take a free server. Its sender is then known only by its process.
		sameOwner := client == other.owner || client == history.Process(other.owner) && (b.oneToken || other.try == b.holder.try)
		sameToken := !b.oneToken || token == b.all[i].state().token()
		if i != n && other.try != 0 && sameOwner && sameToken {
			return vote{owner: other.owner, try: other.try, set: time.Now()}
		}
	}
	b.tries++
	return vote{owner: client, try: b.tries, set: time.Now()}
}

// sharesToken reports whether the token in one server's key has been sent to another server.
func (b *Ballot) sharesToken() bool {
	for _, o := range b.all {
		key := o.state()
		heard := func(other *Observer) bool { return other != o && other.hasHeard(key.token()) }
		if key.There && mayBeToken(key.token()) && slices.ContainsFunc(b.all, heard) {
			return true
		}
	}
	return false
}

// decide returns the lock's events that follow from one key's event. The mutex is held.
func (b *Ballot) decide(cause history.Event) (events []history.Event) {
	was, now := b.holder, b.majority()
	lease := history.Event{Dur: left(now.ends), Age: int64(time.Since(now.set))}
	if now.try == was.try {
		switch {
		case now.try == 0 || !actsAs(cause.Owner, now.owner):
		case cause.Kind == history.Joined || cause.Kind.Note():
			events = append(events, cause)
		case cause.Kind == history.Renewed && prolongs(now, was):
			lease.Kind, lease.Client, lease.Owner = history.Renewed, cause.Client, now.owner
			b.holder, events = now, append(events, lease)
		}
		return events
	}
	b.holder = now
	if was.try != 0 {
		lost := history.Event{Kind: history.Expired, Owner: was.owner, Detail: b.tally(was)}
		if cause.Client != "" {
			lost.Kind, lost.Client = history.Unlocked, cause.Client
		} else {
			lost.Dur = cause.Dur
		}
		events = append(events, lost)
	}
	if now.try != 0 {
		lease.Kind, lease.Client, lease.Detail = history.Locked, now.owner, b.tally(now)
		b.won, events = true, append(events, lease)
	}
	return events
}

// majority returns who has the lock, since when the newest majority of its keys has its lease, and until
// when it has a majority. The result is zero if nobody has the lock.
func (b *Ballot) majority() vote {
	need := len(b.votes)/2 + 1
	for _, v := range b.votes {
		var sets, ends []time.Time
		for i, other := range b.votes {
			if other.try != 0 && other.try == v.try {
				sets, ends = append(sets, other.set), append(ends, cmp.Or(b.all[i].state().Expires, never))
			}
		}
		if spare := len(ends) - need; spare >= 0 {
			slices.SortFunc(sets, time.Time.Compare)
			slices.SortFunc(ends, time.Time.Compare)
			v.set, v.ends = sets[spare], ends[spare]
			return v
		}
	}
	return vote{}
}

// prolongs reports whether a majority ends later than it did. It ignores the small differences between
// servers within one renewal.
func prolongs(now, was vote) bool { return now.ends.Sub(was.ends) > time.Until(now.ends)/100 }

// tally says which servers have the keys of a try: "servers 1, 2, 4 of 5".
func (b *Ballot) tally(of vote) string {
	var names []string
	for i, v := range b.votes {
		if v.try == of.try {
			names = append(names, strconv.Itoa(i+1))
		}
	}
	return fmt.Sprintf("%s %s of %d", b.unit, cmp.Or(strings.Join(names, ", "), "none"), len(b.votes))
}

// never is the end of a key without an expiry. It is later than any other end.
var never = time.Unix(1<<40, 0)

func left(ends time.Time) int64 {
	if ends.Equal(never) {
		return 0
	}
	return max(1, int64(time.Until(ends))) // 0 would mean that it never ends
}
