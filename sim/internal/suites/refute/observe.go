package main

import (
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// observed is what a history shows.
type observed struct {
	fired   bool          // the scenario's first fault took effect
	holders int           // the most that were inside at once
	wait    time.Duration // the longest for which a healthy client waited while nobody worked; the fault restarts it
	waiter  string
	waitEnd time.Duration
}

// client is the state of one client at a point of a history.
type client struct {
	inside, waiting bool
	stops           int           // the pauses and hangs that it is in
	idle            time.Duration // for which it has now waited while nobody worked
	// A client that a network fault has hit is healthy again once Redis answers a request sent after the fault.
	// So is one whose connection has timed out in its pause.
	cutOff      bool
	cutOffUntil int64
	wasPaused   bool
}

// observe reads a history whose first fault has a length.
func observe(h history.Header, events []history.Event, length time.Duration) (o observed) {
	clients := make([]client, len(h.Clients))
	var now int64
	for _, e := range events {
		holders, someoneWorks := 0, false
		faultBegins := !o.fired && e.Kind == history.Fired && strings.HasPrefix(e.Fault, "1:")
		for _, c := range clients {
			someoneWorks = someoneWorks || c.inside && c.stops == 0
		}
		for i, name := range h.Clients {
			c := &clients[i]
			c.idle += time.Duration(e.At - now)
			if isHealthy := c.stops == 0 && !c.cutOff; someoneWorks || !c.waiting || !isHealthy {
				c.idle = 0
			}
			if c.idle > o.wait {
				o.wait, o.waiter, o.waitEnd = c.idle, name, time.Duration(e.At)
			}
			if faultBegins {
				c.idle = 0
			}
			if e.Client == name {
				c.follow(e, length)
			}
			if c.inside {
				holders++
			}
		}
		now, o.holders = e.At, max(o.holders, holders)
		o.fired = o.fired || faultBegins
	}
	return o
}

func (c *client) follow(e history.Event, length time.Duration) {
	fault := history.FaultName(e.Fault)
	stopsWork := fault == "pause" || fault == "hang"
	switch e.Kind {
	case history.Waiting:
		c.waiting = true
	case history.Entered:
		c.inside, c.waiting = true, false
	case history.Left, history.Releasing, history.GaveUp, history.Crashed, history.Done:
		c.inside, c.waiting = false, false
	case history.Fired:
		if stopsWork {
			c.stops++
		} else {
			c.cutOff, c.cutOffUntil = true, e.At+int64(length)
		}
	case history.Over:
		if stopsWork {
			c.stops--
		}
		c.wasPaused = c.wasPaused || fault == "pause"
	case history.Refused:
		if c.wasPaused && e.Detail == errclass.Network {
			c.cutOff, c.cutOffUntil = true, e.At
		}
	case history.Command:
		if e.Sent > c.cutOffUntil && e.Answered > 0 {
			c.cutOff = false
		}
	}
}
