package check

// ref points at an event. Its zero value points at none, as Seq counts from 1.
type ref struct {
	at  int64
	seq int
}

func (r ref) known() bool { return r.seq != 0 }

// phase is how far a client has got with the lock.
type phase uint8

const (
	idle     phase = iota // has not asked, or has stopped asking
	waiting               // Acquire is running
	refused               // Acquire returned an error; the client may ask again
	held                  // holds a lease, from acquired to released
	released              // Release has returned
)

// asking reports whether the client has asked for the lock and still wants it.
func (p phase) asking() bool { return p == waiting || p == refused }

// client is what the history has shown of one client so far.
type client struct {
	name       string
	phase      phase
	releasing  bool // Release is running
	crashed    bool
	inherits   bool // it has restarted, and a key in its name belongs to the dead process
	inside     bool
	paused     int    // the number of active pauses
	slowed     int    // the number of active faults in its network
	hit        int    // the number of active faults on it or on Redis
	hitAt      ref    // when such a fault last fired or ended
	command    string // the name of its latest command
	refusal    string // the error class of its latest refusal
	releasedOK bool   // its latest release succeeded
	fence      int64  // the token of its lease; 0: none

	current *visit         // its latest visit
	late    map[int]*visit // older visits whose write may still arrive, by section
	order   []*visit       // the late visits that are not overtaken yet, the oldest first

	refused, locked, entered, renewed, released, died ref // its latest event of each kind

	asked   ref     // the start of its wait, which spans refusals and retries
	noticed ref     // when it noticed a loss in this section
	lost    ref     // when it lost its key; zero while it has the key
	inquiry ref     // its first command after the loss that Redis answers, see warnings.go
	joined  *client // the owner of a key that it used as its own while it waited
	join    ref     // when it did so
	counted bool    // it raised that key's entry count, and did not merely renew the key
}

// shares reports whether the client holds the lock because the lock mistakes it for owner.
func (c *client) shares(owner *client) bool { return c.joined == owner && c.phase == held }

// hasReleased reports whether the client is releasing its key, or has released it.
func (c *client) hasReleased() bool {
	return c.releasing || c.phase != held && c.released.seq > c.locked.seq
}

// abandoned reports whether a key in the client's name belongs to a dead process.
func (c *client) abandoned() bool { return c.crashed || c.inherits }

// waits reports whether the client is alive and its Acquire is running.
func (c *client) waits() bool { return c.phase == waiting && !c.crashed }

// gaveUp reports whether the client is alive and was refused. It may ask again.
func (c *client) gaveUp() bool { return c.phase == refused && !c.crashed }

// asks reports whether the client is alive and waits, or was refused.
func (c *client) asks() bool { return c.phase.asking() && !c.crashed }

// visit is one section as the resource sees it. It may outlive the section: a
// write can stay in the network long after its client has left.
type visit struct {
	client    *client
	section   int
	entered   ref
	locked    ref   // when its client got the key
	fence     int64 // its client's token
	lost      ref   // when its client lost the key
	read      ref   // its first read
	warned    ref   // a command after the loss, answered before the last check
	retaken   ref   // when its lock recreated the key after a later holder's read
	sent      bool
	answered  bool
	overtaken *visit  // the first later holder to read the resource, see [staleWrite]
	undone    ref     // the first accepted write after its read, see [lostUpdate]
	undoes    *client // whose write that was
}

// pending reports whether a write of this visit may still be in flight.
func (v *visit) pending() bool { return v.sent && !v.answered }

// over reports whether the visit can have no further effect.
func (v *visit) over() bool { return v.client.current != v && !v.pending() }

// follows reports whether v belongs to a later holder than u. The order of entry decides, with one
// exception. If v has the older key and the older fencing token, its grant was merely delayed, and
// it can do no harm.
func (v *visit) follows(u *visit) bool {
	outdated := v.fence > 0 && v.fence < u.fence && v.locked.seq <= u.locked.seq // 0: a key that was gone at once
	return v.entered.seq > u.entered.seq && !outdated
}

// enter begins a visit.
func (c *client) enter(section int, now ref) {
	if v := c.current; v != nil && v.pending() {
		c.late[v.section] = v
		for len(c.order) > 0 && c.order[0].answered {
			c.order = c.order[1:]
		}
		if v.overtaken == nil {
			c.order = append(c.order, v)
		}
	}
	c.current = &visit{client: c, section: section, entered: now, locked: c.locked, fence: c.fence, lost: c.lost}
}

// visit finds the visit of a section; nil if it is over or was never made.
func (c *client) visit(section int) *visit {
	if c.current != nil && c.current.section == section {
		return c.current
	}
	return c.late[section]
}

// forgotRenewal reports whether a running holder renewed an earlier lease, but not its present one.
func (c *client) forgotRenewal() bool {
	return c.inside && c.paused == 0 && c.renewed.known() && c.renewed.seq < c.locked.seq
}
