package state

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// Ref points at an event. Its zero value points at none, as Seq counts from 1.
type Ref struct {
	At  int64
	Seq int
}

func (r Ref) Known() bool { return r.Seq != 0 }

// RefOf points at an event of the record, which may be nil.
func RefOf(e *attempt.Event) Ref {
	if e == nil {
		return Ref{}
	}
	return Ref{e.At, e.Seq}
}

// Client is what the history has shown of one client so far.
type Client struct {
	Name       string
	Process    *Process
	Reads      bool             // it takes the lock for reading
	Attempt    *attempt.Attempt // its present one; empty after it has stopped asking, or has restarted
	outsider   bool             // it is a third party that has written the key
	Crashed    bool
	inherits   bool // it has restarted, and a key in its name belongs to the dead process
	Inside     bool
	Paused     int    // the number of active pauses
	Hung       int    // the number of active faults that halt its work
	Slowed     int    // the number of active faults in its network
	Hit        int    // the number of active faults on it or on Redis
	HitAt      Ref    // when such a fault last fired or ended
	Command    string // the name of its latest command
	CommandSeq int    // of that command
	Refusal    string // the error class of its latest refusal
	ReleasedOK bool   // its latest release succeeded

	Current *Visit                      // its latest visit
	Late    map[*attempt.Attempt]*Visit // older visits whose write may still arrive
	Order   []*Visit                    // the late visits that are not overtaken yet, the oldest first

	Refused, Locked, Entered, renewed, Released, Died Ref // its latest event of each kind

	Asked     Ref              // the start of its wait, which spans refusals and retries
	Noticed   Ref              // when it noticed a loss in this section
	Lost      Ref              // when it lost its key; zero while it has the key
	inquiries []*attempt.Event // its requests since that loss whose reply may reveal it
	Joined    *Client          // the owner of a key that it used as its own while it waited
	Join      Ref              // when it did so
	Counted   bool             // it raised that key's entry count, and did not merely renew the key
}

// Acquires reports whether the client's Acquire is running, or was when the client died.
func (c *Client) Acquires() bool {
	return c.Attempt.Asked != nil && c.Attempt.Acquired == nil && c.Attempt.Refused == nil && !c.IsDone()
}

// Wants reports whether the client has asked for the lock and still wants it.
func (c *Client) Wants() bool { return c.Acquires() || c.Attempt.Refused != nil }

// Holds reports whether the client has a lease, from its grant until its release returns. Clients must
// respect a third party's key too.
func (c *Client) Holds() bool { return c.outsider || c.Attempt.Acquired != nil && !c.IsDone() }

// Releases reports whether the client's Release is running.
func (c *Client) Releases() bool { return c.Attempt.Releasing != nil && !c.IsDone() }

// IsDone reports whether the client's Release has returned, and it has not asked again.
func (c *Client) IsDone() bool { return c.Attempt.Released != nil }

// Shares reports whether the client holds the lock because the lock mistakes it for owner.
func (c *Client) Shares(owner *Client) bool { return c.Joined == owner && c.Holds() }

// SharesWith reports whether both clients are readers, which may be inside at once.
func (c *Client) SharesWith(other *Client) bool { return c.Reads && other != nil && other.Reads }

// SharesProcess reports whether both clients exist, and are threads of one process or the same.
func (c *Client) SharesProcess(other *Client) bool {
	return c != nil && other != nil && c.Process == other.Process
}

// HasReleased reports whether the client is releasing its key, or has released it.
func (c *Client) HasReleased() bool {
	return c.Releases() || !c.Holds() && c.Released.Seq > c.Locked.Seq
}

// Abandoned reports whether a key in the client's name belongs to a dead process.
func (c *Client) Abandoned() bool { return c.Crashed || c.inherits }

// Waits reports whether the client is alive and its Acquire is running.
func (c *Client) Waits() bool { return c.Acquires() && !c.Crashed }

// GaveUp reports whether the client is alive and was refused. It may ask again.
func (c *Client) GaveUp() bool { return c.Attempt.Refused != nil && !c.Crashed }

// Asks reports whether the client is alive and waits, or was refused.
func (c *Client) Asks() bool { return c.Wants() && !c.Crashed }

// Visit is one section as the store sees it. It may outlive the section: a
// write can stay in the network long after its client has left.
type Visit struct {
	*attempt.Attempt
	Client    *Client
	locked    Ref     // when its client got the key
	Lost      Ref     // when its client lost the key
	Warned    Ref     // a command after the loss, answered before the last check
	retaken   Ref     // when its lock recreated the key after a later holder's read
	Overtaken *Visit  // the first later holder to read the store
	Undone    Ref     // the first accepted write after its read
	Undoes    *Client // whose write that was
}

// pending reports whether a write of this visit may still be in flight.
func (v *Visit) pending() bool { return v.Writes && v.Write == nil && !v.Client.Reads }

// Over reports whether the visit can have no further effect.
func (v *Visit) Over() bool { return v.Client.Current != v && !v.pending() }

// Follows reports whether v belongs to a later holder than u. The order of entry decides, with one
// exception. If v has the older key and the older fencing token, its grant was merely delayed, and
// it can do no harm.
func (v *Visit) Follows(u *Visit) bool {
	outdated := v.fence() > 0 && v.fence() < u.fence() && v.locked.Seq <= u.locked.Seq // 0: a key that was gone at once
	return v.Entered.Seq > u.Entered.Seq && !outdated
}

// fence returns the visit's fencing token, or 0.
func (v *Visit) fence() int64 {
	if v.Acquired == nil {
		return 0
	}
	return v.Acquired.Fence
}

// enter begins a visit.
func (c *Client) enter() {
	if v := c.Current; v != nil && v.pending() {
		c.Late[v.Attempt] = v
		for len(c.Order) > 0 && c.Order[0].Write != nil {
			c.Order = c.Order[1:]
		}
		if v.Overtaken == nil {
			c.Order = append(c.Order, v)
		}
	}
	c.Current = &Visit{Attempt: c.Attempt, Client: c, locked: c.Locked, Lost: c.Lost}
}

// visit finds the visit of an attempt; nil if it is over or was never made.
func (c *Client) visit(a *attempt.Attempt) *Visit {
	if c.Current != nil && c.Current.Attempt == a {
		return c.Current
	}
	return c.Late[a]
}

// ForgotRenewal reports whether a running holder renewed an earlier lease, but not its present one.
func (c *Client) ForgotRenewal() bool {
	return c.Inside && c.Paused == 0 && c.renewed.Known() && c.renewed.Seq < c.Locked.Seq
}
