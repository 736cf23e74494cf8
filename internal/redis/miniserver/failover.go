package miniserver

import (
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// wait counts the replicas that have the client's writes now.
func (s *Server) wait(c *Client, q call) reply {
	if c.demoted != nil {
		return failure("ERR WAIT cannot be used with replica instances.")
	}
	answer := s.pass(c, q) // checks the arguments
	if r := s.replica.Load(); r != nil && !answer.failed() && r.gets(c.wrote) && time.Since(c.wrote) >= r.delay() {
		return s.confirm(c)
	}
	return answer
}

// confirm gives the replica the client's writes, so that they survive a failover.
func (s *Server) confirm(c *Client) reply {
	if r := s.replica.Load(); !r.steady {
		r.receive(c.wrote.Add(r.delay())) // the primary notes a write a moment after it
	}
	return integer(1)
}

// acknowledgement returns how long a WAIT blocks, and its answer after that.
func (s *Server) acknowledgement(c *Client, q call, now reply) (timeout time.Duration, then reply, waits bool) {
	wanted, _ := parseInt(q.args[0])
	if now.number() >= wanted {
		return 0, now, false
	}
	ms, _ := parseInt(q.args[1])
	timeout = time.Duration(min(ms, longest.Milliseconds())) * time.Millisecond
	r := s.replica.Load()
	if r == nil || wanted > 1 {
		s.Lack("replicas for WAIT " + q.args[0] + " in this scenario")
	}
	if r == nil || !r.gets(c.wrote) {
		return timeout, now, true
	}
	left := max(r.delay()-time.Since(c.wrote), 1)
	switch {
	case 0 < timeout && timeout < left:
		return timeout, now, true
	case wanted > 1:
		return timeout, s.confirm(c), true
	}
	return left, s.confirm(c), true
}

// Stall holds back later writes from the replica, which must exist, until resume is called. A
// failover ends that, because the new primary has a new replica.
func (s *Server) Stall() (resume func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.replica.Load()
	if r.stalls++; r.stalls == 1 {
		r.stalled = time.Now()
	}
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if r.stalls--; r.stalls > 0 || r != s.replica.Load() {
			return
		}
		s.release(func(w *waiter) bool {
			confirmed := w.call.Name == "wait" && !r.steady
			if confirmed {
				w.reply = s.confirm(w.Client)
			}
			return confirmed
		})
	}
}

// Demote leaves the present connections with a former primary that follows this server. They
// read, and hear what is published. Demote calls met when one of them first tries to write.
func (s *Server) Demote(met func(proof string)) (connections int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.clients {
		if c.Exempt || c.demoted != nil {
			continue
		}
		connections++
		c.demoted = &refusal{Refusal: dialect.Refusal{Error: "READONLY"}, fired: func(proof string) {
			met(fmt.Sprintf("at the old primary, %s", proof))
		}}
	}
	s.unblock()
	return connections
}
