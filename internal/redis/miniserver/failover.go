package miniserver

import (
	"cmp"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// wait counts the replicas that have acknowledged the client's finished writes. That is the whole
// answer in a transaction or a script, where WAIT cannot block and does not cover the writes beside it.
func (s *Server) wait(c *Client, q call) reply {
	if c.follows() {
		return failure("ERR WAIT cannot be used with replica instances.")
	}
	answer := s.pass(c, q) // checks the arguments
	if answer.failed() {
		return answer
	}
	r := s.replica.Load()
	wanted, _ := parseInt(q.args[0])
	if c.replicas = 1; cmp.Or(s.successor, s).AssumesReplica {
		c.replicas = max(wanted, 1)
	}
	switch wantsAll := wanted == c.replicas; {
	case wantsAll && s.successor != nil: // its replica has become the primary
	case wantsAll && r == nil && s.AssumesReplica:
		return integer(c.replicas)
	case wanted > c.replicas || wantsAll && r == nil:
		s.Lack("replicas for WAIT " + q.args[0] + " in this scenario")
	}
	switch {
	case r == nil:
	case c.inScript && !s.dialect.ScriptWaitsForCaller:
		return integer(c.replicas) // confirms nothing, so the replica gets nothing
	case r.acknowledged(c.wrote, time.Now()):
		return s.confirm(c)
	}
	return answer
}

// confirm gives the replica the client's finished writes, so that they survive a failover.
func (s *Server) confirm(c *Client) reply {
	r := s.replica.Load()
	if !r.steady {
		r.receive(c.wrote)
	}
	if c.wrote.After(r.confirmed) {
		r.confirmed = c.wrote
	}
	return integer(c.replicas)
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
	if r == nil || !r.gets(c.wrote) {
		return timeout, now, true
	}
	left := r.delay() - min(time.Since(c.wrote), r.delay())
	switch {
	case 0 < timeout && timeout < left:
		return timeout, now, true
	case wanted > c.replicas:
		return timeout, s.confirm(c), true
	}
	return left, s.confirm(c), left > 0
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
		if c.Exempt || c.follows() {
			continue
		}
		connections++
		c.demote(met)
	}
	s.unblock()
	return connections
}

func (c *Client) demote(met func(proof string)) {
	c.demoted = &refusal{Refusal: dialect.Refusal{Error: "READONLY"}, fired: func(proof string) {
		met(fmt.Sprintf("at the old primary, %s", proof))
	}}
}
