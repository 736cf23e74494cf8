package miniserver

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

type publication struct{ channel, text string }

// publish queues a message for each subscription that matches. Miniredis would send them from
// goroutines of its own, in an order that no seed decides.
func (s *Server) publish(c *Client, q call) reply {
	p := publication{q.args[0], q.args[1]}
	var n int64
	for _, to := range s.subscribers() {
		sameRole := c.follows() == to.follows()
		if c.follows() && !sameRole && !c.inCluster() { // a replica sends nothing to its primary
			continue
		}
		queued := to.queue(p)
		if queued > 0 {
			c.receivers = append(c.receivers, to)
		}
		if sameRole { // a server counts only its own subscribers
			n += int64(queued)
		}
	}
	s.writers = append(s.writers, c) // Redis replicates each message
	s.relay(p)
	return integer(n)
}

// subscribers returns the clients that have subscriptions, oldest first.
func (s *Server) subscribers() (clients []*Client) {
	for c := range s.clients {
		if len(c.channels) > 0 {
			clients = append(clients, c)
		}
	}
	slices.SortFunc(clients, func(a, b *Client) int { return cmp.Compare(a.id, b.id) })
	return clients
}

// queue adds a message to the inbox for each subscription that matches, and returns their number.
func (c *Client) queue(p publication) int {
	had := len(c.inbox)
	if c.channels["subscribe "+p.channel] {
		c.inbox = append(c.inbox, c.pushOf("message", p.channel, p.text))
	}
	for _, name := range slices.Sorted(maps.Keys(c.channels)) {
		if pattern, is := strings.CutPrefix(name, "psubscribe "); is && matches(pattern, p.channel) {
			c.inbox = append(c.inbox, c.pushOf("pmessage", pattern, p.channel, p.text))
		}
	}
	return len(c.inbox) - had
}

// relay passes a message on to the follower's subscribers, as late as the writes before it.
func (s *Server) relay(p publication) {
	if s.follower == nil {
		return
	}
	s.relayed = append(s.relayed, p)
	takeOldest := func() (oldest []publication) { // the timers of one instant fire in any order
		s.mu.Lock()
		defer s.mu.Unlock()
		oldest, s.relayed = s.relayed[:1], s.relayed[1:]
		return oldest
	}
	lag, _ := s.Lag()
	time.AfterFunc(lag, func() { s.follower.broadcast(takeOldest) })
}

// broadcast sends messages that come from no client. It calls compose with the mutex held.
func (s *Server) broadcast(compose func() []publication) {
	s.broadcasting.Lock()
	defer s.broadcasting.Unlock()
	s.mu.Lock()
	subscribers := s.subscribers()
	for _, p := range compose() {
		for _, c := range subscribers {
			c.queue(p)
		}
	}
	s.mu.Unlock()
	for _, c := range subscribers {
		c.deliver()
	}
}

// pushOf encodes a published message in the client's protocol.
func (c *Client) pushOf(words ...string) reply {
	r := array(words, bulk)
	if c.resp3 {
		return ">" + r[1:]
	}
	return r
}

// deliver sends the published messages that wait for the client, in their order.
func (c *Client) deliver() {
	c.sending.Lock()
	defer c.sending.Unlock()
	s := c.server.Load()
	s.mu.Lock()
	inbox := c.inbox
	c.inbox = nil
	s.mu.Unlock()
	for _, message := range inbox {
		if !c.silent.Load() {
			c.Publish([]byte(message))
		}
	}
}

// matches reports whether a name matches one of Redis's glob patterns.
func matches(pattern, name string) bool {
	star, resume := -1, 0 // after the last * in pattern, and how much of name that has taken
	for p, n := 0, 0; p < len(pattern) || n < len(name); {
		if p < len(pattern) && pattern[p] == '*' {
			p++
			star, resume = p, n
			continue
		}
		if p < len(pattern) && n < len(name) {
			if length, ok := matchesByte(pattern[p:], name[n]); ok {
				p, n = p+length, n+1
				continue
			}
		}
		if star < 0 || resume == len(name) {
			return false
		}
		resume++
		p, n = star, resume
	}
	return true
}

// matchesByte reports whether the first element of a pattern matches b, and returns its length.
func matchesByte(pattern string, b byte) (length int, ok bool) {
	switch {
	case pattern[0] == '\\' && len(pattern) > 1:
		return 2, pattern[1] == b
	case pattern[0] != '[':
		return 1, pattern[0] == '?' || pattern[0] == b
	}
	set, negated := strings.CutPrefix(pattern[1:], "^")
	for set != "" && set[0] != ']' {
		low, high, n := set[0], set[0], 1
		if low == '\\' && len(set) > 1 {
			low, high, n = set[1], set[1], 2
		} else if len(set) > 2 && set[1] == '-' {
			low, high, n = min(low, set[2]), max(low, set[2]), 3
		}
		ok, set = ok || low <= b && b <= high, set[n:]
	}
	return len(pattern) - len(strings.TrimPrefix(set, "]")), ok != negated
}
