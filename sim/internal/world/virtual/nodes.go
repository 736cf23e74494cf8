package virtual

import (
	"context"
	"net"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// This file connects the clients of Sentinel and Cluster to the nodes that they have discovered.

// formerPrimary is what a new connection meets at the address of a node that a failover has replaced.
type formerPrimary struct {
	firing int
	serve  func(*conn, miniserver.Options) // nil if the node is dead
}

// leaveBehind decides how the present primary serves new connections after its failover.
func (w view) leaveBehind(serve func(*conn, miniserver.Options)) {
	w.redis.former.Store(w.redis.mini.Primary(topology.Monitored).Number, &formerPrimary{w.firing, serve})
}

// formerAt returns nil if the address leads to the primary, its replica or a Sentinel.
func (s *redisServer) formerAt(a topology.Address) *formerPrimary {
	if !a.IsNode() || s.isPrimary(a) || s.mini.IsReplica(a) {
		return nil
	}
	if former, known := s.former.Load(a.Number); known {
		return former.(*formerPrimary)
	}
	return &formerPrimary{} // no node has had the address yet
}

// isPrimary reports whether a new connection to the address reaches the primary.
func (s *redisServer) isPrimary(a topology.Address) bool {
	return a.Kind == topology.Plain || a.IsNode() && a == s.mini.Primary(a.Kind)
}

// refuses reports whether nothing listens at the address, and returns the faults that lie on it.
func (s *redisServer) refuses(a topology.Address) (refused bool, firings []int) {
	switch former := s.formerAt(a); {
	case s.isPrimary(a):
		return s.down.Load(), s.obstacles.on(toServer)
	case former == nil || former.serve != nil:
		return false, nil
	case former.firing == 0:
		return true, nil
	default:
		return true, []int{former.firing}
	}
}

// atReplica reports whether the connection leads to the replica that discovery names. The faults of its client's
// network hit it, but not those of the primary.
func (c *conn) atReplica() bool { return c.srv.mini.IsReplica(c.address) }

// primaryConns returns the connections that a fault of the server hits.
func (w view) primaryConns() []*conn {
	return slices.DeleteFunc(connectionsOf(w.serverPools()), (*conn).atReplica)
}

// dialAddress is the dialer of the pool's go-redis client. Any address but a discovered one leads to the pool's server.
func (l *pool) dialAddress(ctx context.Context, _, address string) (net.Conn, error) {
	if !l.server.discovers {
		return l.dial(ctx, topology.Address{})
	}
	a := topology.Parse(address, l.client.sentinelPorts)
	if a.IsNode() {
		l.server.mini.EnsureReplica()
	}
	if l.client.scenario.ReplicaLag > 0 && l.server.mini.IsReplica(a) && len(l.client.pools) > 1 {
		return l.client.pools[1].dial(ctx, a)
	}
	return l.dial(ctx, a)
}

// connectSentinel connects to a Sentinel. Neither the history nor the faults of the network see that connection.
func (l *pool) connectSentinel(o miniserver.Options, id string, up, down int64) (net.Conn, error) {
	sentinel, err := l.server.mini.Sentinel()
	if err != nil {
		return nil, err
	}
	c, near := l.unwatchedConn(id, up, down)
	l.mu.Lock()
	l.sentinels = append(l.sentinels, c)
	l.mu.Unlock()
	sentinel.Serve(c.far, o)
	return near, nil
}

// announceAfter is how long after a promotion Sentinel publishes it. It first reconfigures the other replicas.
const announceAfter = time.Second

func (s *redisServer) announceFailover() {
	if announce := s.mini.Announcement(); announce != nil {
		time.AfterFunc(memnet.Stretch(announceAfter, askSlot), announce)
	}
}

// noteNode follows the event of a request that has reached another node than the primary.
func (c *conn) noteNode(command string) {
	switch {
	case c.served.AtOldPrimary():
		c.srv.emit(history.Event{Kind: history.AtOldPrimary, Client: c.sender(), Detail: command})
	case c.atReplica() && c.srv.discovers: // a lagging replica is a server of its own, which has only such notes
		c.srv.emit(history.Event{Kind: history.AtReplica, Client: c.sender(), Detail: command})
	}
}

// cut hangs up all open connections to the primary, and returns their number.
func (s *redisServer) cut() (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.open {
		if !c.atReplica() {
			c.hangUp()
			n++
		}
	}
	return n
}
