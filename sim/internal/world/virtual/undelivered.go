package virtual

import (
	"errors"
	"net"

	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file tells the recorder of the sends that fail at their client, or never reach Redis.

// fails runs on the client's goroutine whose read or write has failed, or that closes the connection.
func (c *conn) fails(err error) {
	if errors.Is(err, net.ErrClosed) {
		c.traffic.abandon()
		c.countIfOver()
	}
	if !c.process.Alive() {
		return
	}
	for _, q := range c.traffic.giveUp() {
		c.srv.recorder.Fail(q, err)
	}
}

// lose records requests that the server will never apply.
func (c *conn) lose(requests ...*engine.Request) {
	for _, q := range requests {
		if q != nil {
			c.srv.recorder.Lose(q, engine.Route{Client: c.client, Server: c.srv.number, Conn: c.id})
		}
	}
}

// loseInFlight records the requests that are still on their way at the end of the run.
func (s *redisServer) loseInFlight() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.open {
		c.lose(c.traffic.disconnect()...)
	}
}

// recordDial notes that this goroutine begins to dial. The caller passes an error to failed, with the faults behind it.
func (l *pool) recordDial(id string) (failed func(err error, firings []int)) {
	if !l.server.links() {
		return func(error, []int) {}
	}
	r := l.server.recorder
	q := r.Dial()
	return func(err error, firings []int) {
		if l.client.Alive() {
			r.HitRequest(q, firings...)
			r.Fail(q, err)
			r.Lose(q, engine.Route{Client: l.client.Name, Server: l.server.number, Conn: id})
		}
	}
}
