// Package state follows the record of a run event by event: who waits, who is inside, and who owns the key.
// Packages check and required judge by it, and package explain words its steps from it.
package state

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// State is what several checkers need: who waits, who is inside, who owns the
// key. It is updated with an event before any checker sees that event.
type State struct {
	Header  history.Header
	Now     Ref
	Ended   bool
	Clients []*Client // in the order of the header, then of appearance
	ByName  map[string]*Client
	Inside  []*Client // in the order of entry

	processes map[string]*Process

	Owner      *Client // of the key; nil if there is no key or its owner is not known
	KeySeen    bool    // it has existed
	KeyExists  bool
	Expires    int64 // when the key expires; 0: never
	leaseStart int64 // when the key was created, or last renewed by its holder
	Lease      int64 // the length of the key's lease; renewals must keep to it
	Retook     bool  // the latest renewal was an acquire over its client's own old key; see [State.retakes]
	MarksFree  bool  // a release leaves the key, with a value that marks the lock as free

	faults    map[[2]string]int // lasting faults that are active, by fault and client
	Active    int               // their sum
	Faulty    bool              // some fault has fired
	LastFault Ref               // when a fault last fired or ended

	notice int64   // the time that a holder has to learn of a loss
	trip   int64   // the longest latency to the store, as an estimate of network delay
	sender *Client // the client of the last event, if that was a command
	Reader *Visit  // the section that last read the store

	// What this event caused; nil for nothing.
	Who    *Client // the event's client
	Exited *Client // its section ended, by leaving or by death
	Lost   *Client // it lost its key
	First  *Visit  // the store answered its first read
	Answer *Visit  // the store answered its write
}

// New returns the state before the first event. A holder has notice nanoseconds to learn of a loss.
func New(h history.Header, notice int64) *State {
	st := &State{notice: notice, Header: h, Lease: h.Lease, ByName: make(map[string]*Client, len(h.Clients)), faults: map[[2]string]int{}, processes: map[string]*Process{}}
	for _, name := range h.Clients {
		st.ClientNamed(name)
	}
	return st
}

// ClientNamed finds or makes a client; nil for "", which names nobody.
func (st *State) ClientNamed(name string) *Client {
	if name == "" {
		return nil
	}
	c, ok := st.ByName[name]
	if !ok {
		c = &Client{Name: name, Reads: slices.Contains(st.Header.Readers, name), Attempt: &attempt.Attempt{}, Late: map[*attempt.Attempt]*Visit{}}
		st.addToProcess(c)
		st.ByName[name] = c
		st.Clients = append(st.Clients, c)
	}
	return c
}

// Update applies the next event.
func (st *State) Update(e *attempt.Event) {
	st.Now = Ref{e.At, e.Seq}
	if who := cmp.Or(e.Thread, e.Client); st.Who == nil || st.Who.Name != who { // a client's events come in bursts
		st.Who = st.ClientNamed(who)
	}
	st.Exited, st.Lost, st.First, st.Answer = nil, nil, nil, nil
	switch e.Kind {
	case history.Locked:
		st.lock(e.Event)
	case history.Joined:
		st.join(e.Event)
	case history.Renewed:
		st.Retook = st.retakes(e)
		st.join(e.Event)
		st.setExpiry(e.Event)
		if st.HolderRenewed() {
			st.leaseStart, st.Owner.renewed = e.At, st.Now
		} else if st.Retook {
			st.leaseStart = e.At
		}
	case history.Unlocked, history.Expired:
		st.MarksFree = st.MarksFree || e.Kind == history.Unlocked && st.takesFree()
		st.lose(st.Owner)
		st.Owner, st.KeyExists = nil, false
	case history.Fired:
		if history.FaultName(e.Fault) == chaos.Cancel {
			break
		}
		st.Faulty, st.LastFault = true, st.Now
		st.countFault(e.Event, OneIf(e.Dur != 0))
	case history.Over:
		if st.faults[[2]string{e.Fault, e.Client}] > 0 {
			st.LastFault = st.Now
			st.countFault(e.Event, -1)
		}
	case history.End:
		st.Ended = true
	default:
		if st.Who != nil {
			st.updateClient(st.Who, e)
		}
	}
	st.updateWarnings(e)
}

// lock gives the key to the event's client.
func (st *State) lock(e *history.Event) {
	if st.Owner != st.Who {
		st.lose(st.Owner)
	}
	st.Owner = st.Who
	st.leaseStart, st.Lease = e.At, st.Header.Lease
	st.KeyExists, st.KeySeen = true, true
	if e.Dur <= st.Header.Traits.Longest() {
		st.Lease = max(st.Lease, e.Dur)
	}
	st.setExpiry(e)
	if c := st.Who; c != nil {
		c.Locked, c.Lost, c.Join, c.Joined, c.Counted = st.Now, Ref{}, Ref{}, nil, false
		c.inherits = c.inherits && st.sender != c // a failover may bring the old key back
		c.outsider = c.Name == history.Outsider
	}
}

// countFault counts the start (1) or end (-1) of a lasting fault, or an instant one (0). Without
// a client, it hits all.
func (st *State) countFault(e *history.Event, n int) {
	st.faults[[2]string{e.Fault, e.Client}] += n
	st.Active += n
	spec, known := chaos.Lookup(history.FaultName(e.Fault))
	effects := st.Header.EffectsOf(e.Fault)
	for _, c := range st.Clients {
		if c != st.Who && st.Who != nil {
			continue
		}
		c.Hit, c.HitAt = c.Hit+n, st.Now
		if known {
			c.Paused += n * OneIf(slices.Contains(effects, chaos.Stops))
			c.Hung += n * OneIf(slices.Contains(effects, chaos.Hangs))
			c.Slowed += n * OneIf(spec.Network)
		}
	}
}

// takesFree reports whether a waiter promptly removed a key that a release had left. After a long
// wait, it is cleaning up an orphan instead.
func (st *State) takesFree() bool {
	c, owner := st.Who, st.Owner
	return c != nil && owner != nil && c != owner && c.Waits() && owner.HasReleased() &&
		st.Now.At-max(c.Asked.At, owner.Released.At) <= int64(time.Second)
}

func (st *State) setExpiry(e *history.Event) {
	if st.Expires = 0; e.Dur > 0 {
		st.Expires = After(e.At, e.Dur)
	}
}

// join notes that a waiter has used another client's key as its own.
func (st *State) join(e *history.Event) {
	if c := st.Who; c != nil && c != st.Owner && c.Acquires() {
		if !c.Counted {
			c.Join, c.Joined = st.Now, st.Owner
		}
		c.Counted = c.Counted || e.Kind == history.Joined
	}
}

func (st *State) lose(c *Client) {
	if c != nil {
		c.Lost, st.Lost = st.Now, c
		if v := c.Current; v != nil && !v.Lost.Known() {
			v.Lost = st.Now
		}
	}
}

func (st *State) updateClient(c *Client, e *attempt.Event) {
	switch e.Kind {
	case history.Waiting:
		if c.Attempt == e.Attempt || !c.Wants() {
			c.Asked = st.Now
		}
		c.Attempt, c.Lost = e.Attempt, Ref{}
		c.Join, c.Joined, c.Counted = Ref{}, nil, false
	case history.Command:
		c.Command, c.CommandSeq = e.Detail, e.Seq
	case history.Refused:
		c.Attempt, c.Refused, c.Refusal = e.Attempt, st.Now, e.Detail
	case history.Acquired:
		c.Attempt, c.inherits = e.Attempt, false
	case history.Releasing:
		c.Attempt = e.Attempt
	case history.Released:
		c.Attempt, c.Released, c.ReleasedOK = e.Attempt, st.Now, e.Succeeded()
	case history.Done, history.GaveUp:
		if c.Wants() {
			c.Attempt = &attempt.Attempt{}
		}
	case history.Entered:
		if !c.Inside {
			c.Attempt, c.Inside, c.Entered, c.Noticed = e.Attempt, true, st.Now, Ref{}
			st.Inside = append(st.Inside, c)
			c.enter()
		}
	case history.Noticed, history.Aborted:
		c.Noticed = st.Now
	case history.Left:
		st.exit(c)
	case history.Crashed:
		c.Crashed, c.Died = true, st.Now
		st.exit(c)
	case history.Restarted:
		c.Crashed, c.inherits = false, true
		c.Attempt, c.Released = e.Attempt, Ref{}
	case history.Read, history.Wrote, history.Rejected:
		st.updateVisit(c, e)
	}
}

func (st *State) exit(c *Client) {
	if c.Inside {
		c.Inside, st.Exited = false, c
		st.Inside = slices.DeleteFunc(st.Inside, func(o *Client) bool { return o == c })
	}
}

// retakes reports whether a renewal by an acquire begins a lease. It does if it is the first to take over the
// client's own old key, or if it is resent because its client never heard of the grant. Others do not, or a
// waiter could keep its key for ever.
func (st *State) retakes(renewal *attempt.Event) bool {
	c := st.Who
	if st.extendsTermUnheard(renewal) {
		return true
	}
	if c == nil || c != st.Owner || !c.Acquires() {
		return false
	}
	if sent := renewal.Command(); sent != nil && sent.IsResent() {
		return true
	}
	return c.Locked.Seq <= c.Asked.Seq && st.leaseStart < c.Asked.At
}

// extendsTermUnheard reports whether a fault hit the request by which a claim's acquire has renewed its own key.
// Nothing gives a claim back, so that lease stands although its client may not know.
func (st *State) extendsTermUnheard(renewal *attempt.Event) bool {
	if !st.Header.Claim || !renewal.SentIn(history.InAcquire) {
		return false
	}
	return st.Who.SharesProcess(st.Owner) && renewal.Hits().Any()
}

// HolderRenewed reports whether the present renewal comes from the owner's process, during its lease.
func (st *State) HolderRenewed() bool {
	return st.Who.SharesProcess(st.Owner) && st.Owner.Holds()
}

// Foreign reports whether the event concerns another client's key.
// A process stands for any of its threads.
func Foreign(e *history.Event) bool {
	return e.Owner != "" && e.Owner != e.Client && e.Client != history.Process(e.Owner) && e.Owner != history.Process(e.Client)
}

// SeesKey reports whether the history shows how long keys live.
func (st *State) SeesKey() bool { return !st.Header.BySections && !st.Header.Told }

// SeesAll reports whether the watched key is all of the lock.
func (st *State) SeesAll() bool {
	return st.SeesKey() && st.KeySeen && st.Header.Servers <= 1 && st.Header.Keys <= 1
}

// PromisedUntil returns when the latest key was due to expire.
func (st *State) PromisedUntil() int64 { return cmp.Or(st.Expires, math.MaxInt64) }

// LeaseOver returns when the lease ends. After that, the key must keep nobody out.
func (st *State) LeaseOver() int64 { return After(st.leaseStart, st.Lease) }

// LongestWaiter returns the healthy client that has asked for the lock the longest, or nil.
func (st *State) LongestWaiter() (longest *Client) {
	for _, c := range st.Clients {
		if c.Asks() && c.Hit == 0 && (longest == nil || c.Asked.Seq < longest.Asked.Seq) {
			longest = c
		}
	}
	return longest
}

// updateVisit applies an exchange between a client and the store.
func (st *State) updateVisit(c *Client, e *attempt.Event) {
	switch v := c.visit(e.Attempt); {
	case v == nil:
	case e == v.Read:
		st.First = v
	case e == v.Write:
		st.Answer = v
		delete(c.Late, v.Attempt)
	}
}

// After returns t+d. It saturates, so a huge bound in a header cannot put a deadline in the past.
func After(t, d int64) int64 {
	if d > 0 && t > math.MaxInt64-d {
		return math.MaxInt64
	}
	return t + d
}

// OneIf counts a condition: it returns 1 or 0.
func OneIf(b bool) int {
	if b {
		return 1
	}
	return 0
}
