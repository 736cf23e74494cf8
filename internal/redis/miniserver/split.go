package miniserver

import (
	"fmt"
	"maps"
)

// Split leaves the present connections with a copy of the server, as a planned failover leaves them
// with a primary that does not yet know of its successor. The copy has the data and the scripts, and
// no replica. A Cluster has no such phase, so its connections stay. Call [Server.Demote] for them, and
// [Server.Promote] next.
func (s *Server) Split() (old *Server, connections int, err error) {
	old, err = New()
	if err != nil {
		return nil, 0, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	old.mu.Lock()
	defer old.mu.Unlock()
	old.successor, old.dialect, old.watchedDB, old.lastID = s, s.dialect, s.watchedDB, s.lastID
	old.clock, old.started, old.scripts = s.clock, s.started, maps.Clone(s.scripts)
	if err := take(s.Mini, s.tick()).restore(old.Mini, old.tick()); err != nil {
		return nil, 0, fmt.Errorf("copy the primary: %w", err)
	}
	for c := range s.clients {
		if !c.Exempt && !c.atReplica() && !c.inCluster() {
			c.server.Store(old)
			old.clients[c] = true
			delete(s.clients, c)
		}
	}
	waiters := s.waiters
	s.waiters = nil
	for _, w := range waiters {
		at := old
		if w.inCluster() {
			at = s
		}
		at.waiters = append(at.waiters, w)
	}
	return old, len(old.clients), nil
}

// AtOldPrimary reports whether [Server.Split] has left the connection with a former primary.
func (c *Client) AtOldPrimary() bool { return c.server.Load().successor != nil }
