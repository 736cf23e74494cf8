package virtual

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// unreachable is the Redis address that clients get. TCP never connects to a broadcast address
// (RFC 1122, 4.2.3.10), so a library that bypasses the client's dialer fails at once and never
// reaches a real server. A host name would cause a DNS lookup.
const unreachable = topology.Host + ":6379"

// These replace go-redis's buffers of 32 KiB, because a client may dial thousands of times in an outage. The write
// buffer decides which commands share a message, so it has room for a long script.
const readBuffer, writeBuffer = 1 << 10, 8 << 10

// pool is one client's connections to one server.
type pool struct {
	client *process
	server *redisServer
	name   string // prefix of the connections' ids: "A", and "A@2" for server 2
	rdb    *redis.Client
	toxics *toxicLinks // nil if no fault needs toxics

	dead   deadSwitch
	dialed atomic.Int64 // connections so far
	closed atomic.Bool  // the process has closed rdb
	gaveUp atomic.Bool  // a command has ended with its context, or for lack of a connection

	mu         sync.Mutex
	conns      []*conn
	sentinels  []*conn
	endedConns int64 // those of the server, when conns last lost some
}

func newPool(p *process, r *redisServer, database int) *pool {
	l := &pool{client: p, server: r, name: p.Name, dead: deadSwitch{life: p.Life}}
	l.dead.report = l.orderFailure
	if r.links() {
		l.dead.issued = r.recorder.Issue
	}
	if r.place > 0 {
		l.name += fmt.Sprintf("@%d", r.place+1)
	}
	l.rdb = redis.NewClient(&redis.Options{
		Addr:            unreachable,
		DB:              database,
		DisableIdentity: true,
		// Equal bounds, because go-redis draws the backoff from a generator without a seed.
		// A backoff of zero would race with a context that has ended.
		MinRetryBackoff:          time.Nanosecond,
		MaxRetryBackoff:          time.Nanosecond,
		DialTimeout:              engine.DialTimeout,
		ReadTimeout:              cmp.Or(p.scenario.Client.ReplyTimeout, engine.ReplyTimeout),
		ContextTimeoutEnabled:    p.scenario.Client.ContextTimeouts,
		PoolSize:                 engine.PoolSize(p.scenario.Client.Pool),
		ReadBufferSize:           readBuffer,
		WriteBufferSize:          writeBuffer,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
		Limiter:                  &l.dead,
		Dialer:                   l.dialAddress,
	})
	l.rdb.AddHook(orderHook{l})
	return l
}

// mayHaveWaited reports whether a command of an ended run may have waited for a free connection. go-redis counts only
// the waits that succeed, and nothing is known of another client that the lock has made.
func (l *pool) mayHaveWaited() bool {
	if l.client.interpreted { // a shim uses only the pool's dialer
		return false
	}
	s := l.rdb.PoolStats()
	mayHaveGivenUp := l.gaveUp.Load() && int(s.Misses) >= l.rdb.Options().PoolSize
	hasOtherClient := l.dialed.Load() > int64(s.Misses+s.PubSubStats.Created)
	return s.WaitCount > 0 || mayHaveGivenUp || hasOtherClient
}

// dial opens a connection to the server. In each direction the latency comes before the
// toxics: they may split or join messages, which must not change the number of draws.
func (l *pool) dial(ctx context.Context, a topology.Address) (net.Conn, error) {
	l.awaitOrder(ctx, dials)
	if err := l.mayDial(ctx); err != nil {
		return nil, err
	}
	n := l.dialed.Add(1)
	id := fmt.Sprintf("%s#%d", l.name, n)
	up, down := l.slots(n)
	failed := l.recordDial(id)
	if firings, err := l.handshake(ctx, a, l.latency(id+" handshake"), up, down); err != nil {
		failed(err, firings)
		return nil, err
	}
	if a.Kind == topology.Sentinel {
		return l.connectSentinel(miniserver.Options{Address: a, Group: topology.Group(ctx)}, id, up, down)
	}
	if l.rdb.Options().DB != 0 {
		return l.connectTwin(id, up, down), nil
	}
	c := &conn{srv: l.server, process: l.client, dial: int(n), client: l.client.Name, id: id, slot: up, address: a, serverName: host.ServerName(ctx)}
	near := memnet.End{Send: l.latency(id + " up"), Slot: up, Ready: l.pass, Expired: l.wakesLate(id)}
	near.Stopped, near.OnWrite, near.OnRead, near.OnError = l.client.Stop.IsStopped, c.sends, c.receives, c.fails
	far := memnet.End{Send: l.latency(id + " down"), Slot: down, OnWrite: c.replied}
	if l.server.service != nil {
		far.OnWrite = c.leaves
	}
	if l.toxics == nil {
		c.near, c.far = memnet.Pipe(near, far)
	} else if err := l.toxics.join(c, near, far); err != nil {
		return nil, err
	}
	l.add(c)
	l.server.accept(c)
	return skipsPings{pausedWrites{afterContext{c.near}, c}, near.Stopped}, nil
}

// add lists a new connection. It forgets those that are over, because a long run would keep all their buffers.
func (l *pool) add(c *conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if ended := l.server.endedConns.Load(); ended != l.endedConns {
		l.endedConns = ended
		l.conns = slices.DeleteFunc(slices.Clone(l.conns), func(old *conn) bool { return old.traffic.isOver() })
	}
	l.conns = append(l.conns, c)
}

// wakesLate draws whether a resumed client sees its passed deadline before a waiting reply.
// After SIGSTOP, a Go program on Linux sees the deadline first, because the signal interrupts
// epoll_wait (signal(7)). Other pauses and languages may show the reply first.
func (l *pool) wakesLate(id string) func() bool {
	rng := engine.Generator(l.client.seed, id+" wakes")
	return func() bool { return rng.IntN(3) > 0 }
}

// afterContext delays deadlines by a nanosecond. go-redis copies a context's deadline to the
// connection, and no seed decides the order of two timers that fire at the same instant.
type afterContext struct{ *memnet.Conn }

func (c afterContext) SetDeadline(t time.Time) error { return c.SetReadDeadline(t) }

func (c afterContext) SetReadDeadline(t time.Time) error {
	if !t.IsZero() {
		t = t.Add(time.Nanosecond)
	}
	return c.Conn.SetReadDeadline(t)
}

// skipsPings drops the health checks of a subscription while the process is stopped. go-redis
// holds a mutex while it sends one, so waiting for the end of the pause would stop virtual time.
// It does not wait for the reply.
type skipsPings struct {
	net.Conn
	stopped func() bool
}

// ping is that health check on the wire.
const ping = "*1\r\n$4\r\nping\r\n"

func (c skipsPings) Write(b []byte) (int, error) {
	if c.stopped() && string(b) == ping && feedsChannel() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// pass waits while the client is stopped. Each server has its own lane, because a lock may use
// all servers at the same instant.
func (l *pool) pass() { l.client.Stop.PassIn(l.server.place) }

// mayDial waits while the client is stopped, and returns an error if its dial must end.
func (l *pool) mayDial(ctx context.Context) error {
	if !l.client.Alive() { // it must not wait: a subscription holds its mutex during a dial
		return l.dead.refusal()
	}
	l.pass()
	if err := ctx.Err(); err != nil || l.client.Alive() {
		return err
	}
	return errDead
}

// handshake takes one round trip, as in TCP, whether the server accepts or refuses. A refusal comes with its faults.
func (l *pool) handshake(ctx context.Context, a topology.Address, latency memnet.Latency, up, down int64) (firings []int, err error) {
	refused := false
	_, faults := l.server.refuses(a)
	for _, slot := range [...]int64{up, down} {
		if within(memnet.Stretch(latency(), slot), ctx.Done(), nil) {
			break
		}
		isDown, _ := l.server.refuses(a)
		refused = refused || isDown
	}
	if err := l.mayDial(ctx); err != nil {
		return nil, err
	}
	if isDown, later := l.server.refuses(a); refused || isDown {
		return append(faults, later...), fmt.Errorf("dial: %w", syscall.ECONNREFUSED)
	}
	return nil, nil
}

// slots returns the memnet slots of a connection's two directions. They are unique
// up to 64 pairs of a client and a server with 32 open connections each, or 200 with 8.
func (l *pool) slots(dialed int64) (up, down int64) {
	s := l.client.scenario
	pair, row := int64(l.client.place+s.Clients*l.server.place), rowOfSlots(s)
	if l.rdb.Options().DB != 0 { // after the pairs of database 0
		pair += int64(s.Clients * len(l.client.pools) / 2)
	}
	up = pair%row + row*(dialed%(memnet.Slots/row/2)*2)
	if c := s.Client; c.Threads > 1 || c.Keys > 1 || c.Neighbours == scenarios.OtherKeys {
		up += memnet.Moving // several renewals of one client at a time, see memnet
	}
	return up, up + row
}

// rowOfSlots returns the length of a row of slots. Each client-server pair has one slot in a row.
func rowOfSlots(s *scenarios.Scenario) int64 {
	if s.Clients*s.Servers > 64 || s.ReplicaLag > 0 && 2*s.Clients > 64 {
		return 256
	}
	return 64
}

// latency makes the source of latencies of one direction.
func (l *pool) latency(direction string) memnet.Latency {
	r := engine.Generator(l.client.seed, "latency "+direction)
	return func() time.Duration { return l.client.latency(r) }
}

// connections returns all connections, in the order of dialling.
func (l *pool) connections() []*conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.conns
}

// takeConns returns all connections and forgets them.
func (l *pool) takeConns() []*conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	conns := l.conns
	l.conns = nil
	return conns
}

// takePrimaryConns is like takeConns, but leaves the connections to the replica.
func (l *pool) takePrimaryConns() (taken []*conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	taken = slices.DeleteFunc(slices.Clone(l.conns), (*conn).atReplica)
	l.conns = slices.DeleteFunc(slices.Clone(l.conns), func(c *conn) bool { return !c.atReplica() })
	return taken
}

// reset cuts all connections and returns how many were open.
func (l *pool) reset() (open int) {
	for _, c := range l.takeConns() {
		if c.reset() {
			open++
		}
	}
	return open
}

// close closes the sockets of a dead process, as the kernel would.
func (l *pool) close() {
	l.mu.Lock()
	conns := slices.Concat(l.conns, l.sentinels)
	l.mu.Unlock()
	for _, c := range conns {
		c.near.Die()
	}
}
