package virtual

import (
	"net"
	"slices"
	"sync"
)

// leg is the part of a request's way that a fault obstructs.
type leg uint8

const (
	toServer leg = 1 << iota
	toClient
	refusals // the requests that Redis answers with an error
	bothWays = toServer | toClient
)

// obstacles lists the faults that lie on a connection, a process or a server now. Each request that meets
// one records it, so the judge need not guess from the time which fault has hit a request.
type obstacles struct {
	mu     sync.Mutex
	active []obstacle
}

type obstacle struct {
	firing int // see [history.Event]
	legs   leg
}

// add adds an obstacle until remove is called. conns are the connections that it lies on, whose requests
// in flight meet it at once.
func (o *obstacles) add(firing int, legs leg, conns ...*conn) (remove func()) {
	added := obstacle{firing, legs}
	o.mu.Lock()
	o.active = append(o.active, added)
	o.mu.Unlock()
	for _, c := range conns {
		c.hitInFlight(added)
	}
	return func() { o.remove(added) }
}

func (o *obstacles) remove(gone obstacle) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.active = slices.DeleteFunc(o.active, func(other obstacle) bool { return other == gone })
}

// on returns the firings that obstruct a leg.
func (o *obstacles) on(l leg) (firings []int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, active := range o.active {
		if active.legs&l != 0 {
			firings = append(firings, active.firing)
		}
	}
	return firings
}

// pausedWrites is a client's end of a connection. It notes the pause that holds a write, which is over when
// the write goes on.
type pausedWrites struct {
	net.Conn
	c *conn
}

func (w pausedWrites) Write(b []byte) (int, error) {
	w.c.heldBy = w.c.process.obstacles.on(toServer)
	return w.Conn.Write(b)
}

// obstructions returns the firings that obstruct a leg of the connection's requests.
func (c *conn) obstructions(l leg) []int {
	if c.atReplica() {
		return slices.Concat(c.obstacles.on(l), c.process.obstacles.on(l))
	}
	return slices.Concat(c.obstacles.on(l), c.process.obstacles.on(l), c.srv.obstacles.on(l))
}

// hitInFlight records a new obstacle with the requests that are on its legs.
func (c *conn) hitInFlight(o obstacle) {
	sent, unread := c.traffic.inFlight()
	for _, q := range sent {
		if o.legs&toServer != 0 {
			c.srv.recorder.HitRequest(q, o.firing)
		}
	}
	for _, q := range unread {
		if o.legs&toClient != 0 {
			c.srv.recorder.HitReply(q, o.firing)
		}
	}
}

// breakConns records that a fault is about to end the connections. A client may notice that only when it
// next uses one, so the obstacle stays.
func breakConns(firing int, conns ...*conn) {
	for _, c := range conns {
		c.obstacles.add(firing, bothWays, c)
		c.srv.recorder.HitReply(c.traffic.atServer(), firing)
	}
}

// connectionsOf returns all connections of the pools.
func connectionsOf(pools []*pool) (conns []*conn) {
	for _, p := range pools {
		conns = append(conns, p.connections()...)
	}
	return conns
}

// endAndRemove returns a function that ends a fault, and then removes its obstacle.
func endAndRemove(end, remove func()) func() {
	return func() {
		end()
		remove()
	}
}
