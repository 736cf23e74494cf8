package virtual

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// process is one simulated client: its life, and its connections to each server.
type process struct {
	*engine.Life
	place     int // among the clients
	seed      uint64
	scenario  *scenarios.Scenario
	latency   func(*rand.Rand) time.Duration
	clock     *wallClock
	loop      *engine.Gate // closed while its event loop is blocked
	obstacles obstacles    // its pauses
	pools     []*pool      // one for each server, in their order, then for the replica; then those of a twin
	drivers   []*driver    // one for each thread, and then for each neighbour

	interpreted   bool // a shim runs its lock
	began         time.Time
	loadsLate     atomic.Bool // a fault has kept it from Redis while it loaded
	sentinelPorts []int       // see [strategy.Strategy]

	running context.Context // ends with a crash, or when the world is taken down
	end     context.CancelFunc
}

// crash ends the process: the kernel closes its sockets, its code no longer runs.
func (p *process) crash() {
	p.Crash()
	p.end()
	for _, l := range p.pools {
		l.close()
	}
}

// addProcess adds a process whose threads have no locks yet.
func (w *world) addProcess(l *engine.Life, place int, setUp func(*pool)) *process {
	p := &process{Life: l, place: place, seed: w.Seed, scenario: w.Scenario, latency: w.Latency, clock: new(wallClock), loop: engine.NewGate(), began: time.Now()}
	p.interpreted, p.sentinelPorts = w.Strategy.HasShim(), w.Strategy.SentinelPorts
	p.running, p.end = context.WithCancel(context.Background())
	var clients lockers.Clients
	servers := w.reachable()
	if w.isApart(p) {
		servers = w.apart
	}
	for _, r := range servers {
		pool := newPool(p, r, 0)
		setUp(pool)
		p.pools, clients = append(p.pools, pool), append(clients, pool.rdb)
	}
	for range w.Scenario.Client.Threads {
		d := w.addDriver(p, clients)
		d.actor = w.AddThread(l, place, d)
	}
	w.addNeighbours(p, clients)
	w.Add(p)
	return p
}

// addDriver gives a process its next driver, which has no actor yet.
func (w *world) addDriver(p *process, clients lockers.Clients) *driver {
	d := &driver{p: p, thread: len(p.drivers), clients: clients, stop: w.Over.Done(), world: w}
	d.Holder = engine.Holder{Context: context.Background(), Clients: clients, Timeout: releaseTimeout, Stretch: d.alone, Began: d.beforeCall, Returned: d.afterCall}
	d.Issued = w.Issue
	d.WasRefused = func() bool { return w.WasRefused(d.actor.Name) }
	p.drivers = append(p.drivers, d)
	return d
}

// makeLocks gives each thread of the processes its lock.
func (w *world) makeLocks(processes []*process) error {
	if err := topology.CheckSentinelPorts(w.Strategy.SentinelPorts); err != nil {
		return fmt.Errorf("in SentinelPorts, %w", err)
	}
	s, c := w.Scenario, w.Scenario.Client
	plan := engine.LockPlan{Depth: c.Depth, OwnLocks: w.Strategy.OwnLocks(c), AsksOnce: w.AsksOnce || w.Traits != nil && w.Traits.AsksOnce}
	for _, p := range processes {
		maker := strategy.Maker{
			Strategy: w.Strategy, Clients: p.drivers[0].clients, Servers: s.Servers, Keys: c.Keys, Opposite: c.Crosswise && p.place%2 == 1,
			Env:    strategy.Env{Key: lockKey, Owner: p.Owner, Lease: s.Lease, Renew: s.Renew, Cap: s.Cap, Margin: s.Margin, Depth: c.Depth},
			Jitter: func(_ int, suffix string) *rand.Rand { return engine.Generator(w.Seed, "lock "+p.ID()+suffix) },
		}
		maker.Env.Now, maker.Env.Host = w.nowOf(p), processHost{w, p}
		maker.Env.SentinelAddr = topology.Address{Kind: topology.Sentinel}.String()
		w.offerApplication(p, &maker.Env)
		if w.Strategy.Serve != nil {
			maker.Env.Dial = p.pools[0].rdb.Options().Dialer
		}
		var threads []*engine.Holder
		for _, d := range p.drivers[:c.Threads] {
			threads = append(threads, &d.Holder)
		}
		if err := plan.Make(threads, maker.New); err != nil {
			return err
		}
		if err := w.makeNeighbours(p, plan, maker); err != nil {
			return err
		}
	}
	return nil
}

// restart makes the successor of a dead process. It has new locks and connections, behind the same toxics.
func (w *world) restart(dead *process, l *engine.Life) *process {
	p := w.addProcess(l, dead.place, func(next *pool) {
		old := dead.pools[next.server.place]
		old.reset() // a late command of the dead process would be credited to the new one
		next.toxics = old.toxics
		next.dialed.Store(old.dialed.Load())
	})
	p.clock = dead.clock
	p.loadsLate.Store(w.Nemesis.Active())
	if err := w.construct(p); err != nil && p.Alive() {
		if errors.As(err, new(misbehaviour)) {
			w.Emit(unmade(err))
		} else {
			p.CannotRestart(err)
		}
		p.crash()
	}
	return p
}

// unmade returns the finding for a failed constructor.
func unmade(err error) history.Event {
	e := history.Event{Kind: history.Finding, Detail: "broken", Text: err.Error()}
	if m := (misbehaviour{}); errors.As(err, &m) {
		e.Detail, e.Call, e.Text = m.class, history.InNew, stack.Scrub(m.text)
	}
	if dialsItself(err) && !errors.Is(err, host.ErrForeign) {
		e.Detail, e.Code, e.Text = check.Unfit, string(check.OwnConnections), OwnConnections
	}
	if abandoned, ok := errors.AsType[host.AbandonedError](err); ok {
		return abandonment(abandoned)
	}
	return e
}

// failedDial matches what each failed dial quotes: an IP address with a port, or the lookup of a name.
var failedDial = regexp.MustCompile(`(\d+(\.\d+){3}|\[[0-9a-f:]+\]| ):\d+: |dial tcp[46]?: lookup `)

// dialsItself reports whether an error comes from a real dial. It may have lost its type on the way.
func dialsItself(err error) bool {
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op == "dial" && failed.Net != "unix" {
		return true
	}
	return strings.Contains(err.Error(), unreachable) || failedDial.MatchString(err.Error())
}

// newTimeout bounds the time of all constructors of a run.
const newTimeout = 10 * time.Minute

// misbehaviour is the error of a constructor that panicked or did not return.
type misbehaviour struct{ class, text string }

func (m misbehaviour) Error() string { return m.text }

// construct makes the locks of the processes. It returns a [misbehaviour] if a constructor panics,
// ends its goroutine or does not return. A panic in simrun's code is not recovered.
func (w *world) construct(processes ...*process) error {
	var err error
	done := make(chan struct{})
	go func() {
		returned := false
		defer func() {
			if returned || panickedInSimrun() {
				return
			}
			err = misbehaviour{"panic", panicked("New", "its goroutine", recover())}
			close(done)
		}()
		err = w.makeLocks(processes)
		returned = true
		close(done)
	}()
	if within(newTimeout, done, nil) {
		return err
	}
	return misbehaviour{"blocked", fmt.Sprintf("New did not return within %v", newTimeout) + stacksIn(w.makeLocks)}
}
