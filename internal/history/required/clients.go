package required

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// process counts what the threads of one client are doing. Commands name only the process.
type process struct {
	waiting, inside, releasing int
	asked, entered             int64 // when a thread last began an acquire, and last entered
}

// clients follows all processes and the lock's key.
type clients struct {
	byName          map[string]*process
	waiting, inside int    // threads of all processes
	keyed           bool   // the key was seen at least once
	owner           string // of the key; empty if there is none
}

func (c *clients) process(thread string) *process {
	name := history.Process(thread)
	p := c.byName[name]
	if p == nil {
		if c.byName == nil {
			c.byName = map[string]*process{}
		}
		p = &process{}
		c.byName[name] = p
	}
	return p
}

// update applies an event and returns the process of its client.
func (c *clients) update(e *history.Event) *process {
	p := c.process(e.Client)
	before := *p
	switch e.Kind {
	case history.Waiting:
		p.asked = e.At
		if p.waiting++; history.Process(e.Client) == e.Client {
			p.waiting = 1 // a try that the lock does not support ends without an event
		}
	case history.Acquired, history.Refused:
		p.waiting--
	case history.Entered:
		p.inside++
		p.entered = e.At
	case history.Left:
		p.inside--
	case history.Releasing:
		p.releasing++
	case history.Released:
		p.releasing--
	case history.Crashed:
		*p = process{}
	case history.Locked:
		c.keyed, c.owner = true, e.Client
	case history.Unlocked, history.Expired:
		c.owner = ""
	}
	c.waiting += p.waiting - before.waiting
	c.inside += p.inside - before.inside
	return p
}

// tidying is how long a lock may clean up after a grant. Commands in that time are no renewals.
const tidying = int64(50 * time.Millisecond)

// mayRenew reports whether a command of the process can be part of a renewal.
func (p *process) mayRenew(e *history.Event) bool {
	return p.inside > 0 && e.At-p.entered > tidying && !history.Housekeeping(e.Detail)
}

// subscribes reports whether a command begins a subscription for a thread that waits.
func (p *process) subscribes(e *history.Event) bool {
	return p.waiting > 0 && (e.Detail == "subscribe" || e.Detail == "psubscribe" || e.Detail == "ssubscribe")
}
