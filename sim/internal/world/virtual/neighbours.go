package virtual

import (
	"net"
	"time"

	"github.com/lockchaos/simrun/internal/redis/miniserver"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// addNeighbours gives a process a driver for each neighbour. A neighbour in the same database shares
// the process's clients.
func (w *world) addNeighbours(p *process, clients lockers.Clients) {
	for _, at := range engine.Neighbourhoods(w.Scenario.Client, lockKey) {
		own := clients
		if at.Database != 0 {
			own = nil
			for _, r := range w.reachable() {
				pool := newPool(p, r, at.Database)
				pool.name += " twin"
				p.pools, own = append(p.pools, pool), append(own, pool.rdb)
			}
		}
		d := w.addDriver(p, own)
		d.actor = w.AddNeighbour(p.Life, at, d)
	}
}

// makeNeighbours gives each neighbour its lock, by the plan of its process.
func (w *world) makeNeighbours(p *process, plan engine.LockPlan, maker strategy.Maker) error {
	maker.Env = lockers.Unwatched(maker.Env)
	for i, at := range engine.Neighbourhoods(w.Scenario.Client, lockKey) {
		d := p.drivers[len(p.Actors)+i]
		maker.Env.Key, maker.Clients = at.Key, d.clients
		if err := plan.Make([]*engine.Holder{&d.Holder}, maker.New); err != nil {
			return err
		}
	}
	return nil
}

// kept names the keys that may outlive the run.
func (w *world) kept() []string {
	kept := w.Kept(lockKey, w.Scenario.Client.Keys)
	for _, at := range engine.Neighbourhoods(w.Scenario.Client, lockKey) {
		kept = append(kept, w.Kept(at.Key, 1)...)
	}
	return kept
}

// connectTwin connects a neighbour in another database. Neither the history, nor the key's observers,
// nor the faults of the network see that connection.
func (l *pool) connectTwin(id string, up, down int64) net.Conn {
	c, near := l.unwatchedConn(id, up, down)
	l.mu.Lock()
	l.conns = append(l.conns, c)
	l.mu.Unlock()
	l.server.mini.Serve(c.far, miniserver.Options{Exempt: true, Stretch: func(d time.Duration) time.Duration { return memnet.Stretch(d, up) }})
	return near
}

// unwatchedConn returns a connection without toxics and events, and its client's end.
func (l *pool) unwatchedConn(id string, up, down int64) (*conn, net.Conn) {
	near := memnet.End{Send: l.latency(id + " up"), Slot: up, Ready: l.pass, Stopped: l.client.Stop.IsStopped, Expired: l.wakesLate(id)}
	far := memnet.End{Send: l.latency(id + " down"), Slot: down}
	c := &conn{srv: l.server, process: l.client, id: id, slot: up}
	c.near, c.far = memnet.Pipe(near, far)
	return c, skipsPings{afterContext{c.near}, near.Stopped}
}
