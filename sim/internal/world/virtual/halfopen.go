package virtual

import (
	"sync"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// halfOpen is the state of a dead connection that one side, or both, still take for open.
type halfOpen struct {
	atRedis, atClient bool
	over              chan struct{} // closed when both sides know
	end               func()        // tells them
}

// leaveHalfOpen lets nothing pass any more. Only the side that m does not name learns of that.
func (c *conn) leaveHalfOpen(m chaos.Message) {
	h := &halfOpen{atRedis: m.Open != chaos.AtClient, atClient: m.Open != chaos.AtRedis, over: make(chan struct{})}
	h.end = sync.OnceFunc(func() {
		close(h.over)
		c.reset()
	})
	c.hangUp()
	c.mute.Store(true)
	c.half.Store(h)
	c.srv.mu.Lock()
	c.srv.halves = append(c.srv.halves, h)
	c.srv.mu.Unlock()
	if !h.atClient {
		c.reset()
	}
	if !h.atRedis {
		_ = c.far.SetReadDeadline(time.Now()) // ends the server's read, and so its side
	}
	if m.By > 0 {
		time.AfterFunc(memnet.Stretch(m.By, c.slot), h.end)
	}
}

// endHalfOpen closes the half-open connections that match, and reports whether there were any.
func (s *redisServer) endHalfOpen(match func(*halfOpen) bool) (ended bool) {
	s.mu.Lock()
	halves := s.halves
	s.mu.Unlock()
	for _, h := range halves {
		if match(h) {
			h.end()
			ended = true
		}
	}
	return ended
}

func anyHalf(*halfOpen) bool { return true }

// serverEnd is a connection as Redis sees it. While it is half open, no close passes.
type serverEnd struct {
	*memnet.Conn
	c *conn
}

func (e serverEnd) Read(b []byte) (int, error) {
	n, err := e.Conn.Read(b)
	if h := e.c.half.Load(); err != nil && h != nil && h.atRedis {
		<-h.over
	}
	return n, err
}

func (e serverEnd) Close() error {
	switch h := e.c.half.Load(); {
	case h == nil:
		return e.Conn.Close()
	case h.atRedis:
		h.end()
	}
	return nil
}
