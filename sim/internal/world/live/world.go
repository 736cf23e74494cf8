package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/redis/proxy"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

// world is one run: its Redis servers, its worker processes, and the routes between them.
type world struct {
	*engine.Stage[*client]
	session     *Session
	tolerance   time.Duration // see [Session.tolerance]
	stalls      *monitor      // of its clients and servers
	key         string
	servers     []*server
	replicaTaps []*proxy.Proxy // one for each client, if locks can read a replica
	network     []io.Closer    // all taps and proxies
	lastGrant   atomic.Int64   // in the run's time
	misses      *missWatch
	lostServer  bool // a user's server has restarted or gone, which a repeat would hide
	surveys     bool // only [Session.Play] does, because a survey would block a user's server with KEYS
	surveying   sync.Once
	survey      engine.Survey
}

func newWorld(ctx context.Context, s *Session, j engine.Job, scale float64) (_ *world, err error) {
	tolerance := s.tolerance(j, scale)
	header := liveHeader(j, scale, tolerance)
	written := j.Scenario
	j.Scenario = stretched(written, scale)
	w := &world{Stage: engine.NewStage[*client](ctx, j, header, scale), session: s, tolerance: tolerance, stalls: newMonitor()}
	w.misses = &missWatch{scenario: written, scale: scale, hangUps: w.hangUps, resets: map[string]*shortReset{}}
	w.Recorder.Listen = func(e *history.Event) {
		if w.misses.event(e); j.Listen != nil {
			j.Listen(e)
		}
	}
	defer func() {
		if err != nil {
			w.close()
		}
	}()
	if err := w.openServers(ctx); err != nil {
		return nil, err
	}
	if err := w.openReplica(ctx); err != nil {
		return nil, fmt.Errorf("replica-lag: %w", err)
	}
	for place, name := range j.Scenario.ClientNames() {
		c := &client{Life: engine.NewLife(name), place: place, isGo: w.session.options.Worker.IsSelf()}
		if c.proc, err = w.startWorker(ctx, j.Scenario.Client.Threads); err != nil {
			return nil, fmt.Errorf("client %s: %w", name, err)
		}
		w.addThreads(ctx, c, j.Scenario.Client.Threads)
		w.Add(c)
	}
	if err := w.awaitWorkers(); err != nil {
		return nil, err
	}
	w.Clock.Reset()
	if err := w.connect(header.Clients); err != nil {
		return nil, err
	}
	w.Arm(func(server, _ int) chaos.World { return view{lacking{}, w, w.servers[server]} })
	var starting sync.WaitGroup // all start at once, so that a silent worker delays no other
	for _, c := range w.Processes() {
		starting.Go(func() {
			if err := w.makeLock(ctx, c); err != nil && ctx.Err() == nil {
				c.failed(0, "start", err)
			}
		})
	}
	starting.Wait()
	return w, ctx.Err()
}

func (w *world) startWorker(ctx context.Context, threads int) (*worker.Process, error) {
	s := w.session
	return worker.Start(ctx, s.options.Worker, worker.Options{Bound: s.options.Bound, Reaper: s.reaper, Threads: threads})
}

// awaitWorkers lets the workers of a test run up to its call, which is no part of the scenario.
func (w *world) awaitWorkers() error {
	if !w.session.options.Worker.Test {
		return nil
	}
	for _, c := range w.Processes() {
		if err := c.proc.Ready(); err != nil {
			return err
		}
	}
	return nil
}

// noteGrant runs after each Acquire that succeeds.
func (w *world) noteGrant() {
	w.lastGrant.Store(int64(w.Clock.Now()))
	if !w.surveys {
		return
	}
	w.surveying.Do(func() {
		var keys []string
		for _, s := range w.servers {
			keys = append(keys, s.expiring()...)
		}
		slices.Sort(keys)
		if w.survey.Keys = slices.Compact(keys); len(keys) == 0 { // Redis reports each look at another database
			w.survey.Databases = w.servers[0].usedDatabases()
		}
	})
}

func (w *world) addThreads(ctx context.Context, c *client, n int) {
	for thread := range n {
		w.AddThread(c.Life, c.place, &driver{c: c, thread: thread, clock: w.Clock, ctx: ctx, over: w.Over.Done(), granted: w.noteGrant, recorder: w.Recorder, paced: w.session.options.Worker.Test})
	}
}

// tolerance returns how late the machine may wake a process of a run, in real time.
func (s *Session) tolerance(j engine.Job, scale float64) time.Duration {
	if s.options.Worker.Test {
		return crowdedDelay
	}
	hasStalled := s.processStalled.Load() || len(s.stalls.during(time.Time{}, time.Now())) > 0
	return tolerance(j.Scenario.Lease, scale, hasStalled)
}

// liveHeader returns a run's header. The bounds of its properties include the machine's real delay.
func liveHeader(j engine.Job, scale float64, delay time.Duration) history.Header {
	h := j.Header("live")
	for _, p := range check.Properties {
		if p.Bound == 0 {
			continue
		}
		if _, set := h.Bounds[p.Name]; !set {
			h.Bounds[p.Name] = int64(p.Bound)
		}
		h.Bounds[p.Name] += int64(float64(delay) * scale)
	}
	return h
}

// connect gives each server its observer, and a route from each client.
func (w *world) connect(threads []string) error {
	keys, ballot := w.Watch(w.key)
	for i, s := range w.servers {
		s.observer = newObserver(s.admin, keys, w.Clock.Real(w.Scenario.Renew), ballot, w.EmitAt(i))
		s.observer.holders, s.observer.classifier = strategy.Asked(w.Strategy, threads), w.Classifier
		s.observer.stalls = w.stalls
		s.known.add(s.redis.Prefix(), keys) // a script may build their names
		s.observer.arrive = func(e history.Event, args []string) {
			s.known.add(s.redis.Prefix(), args)
			s.clock.note(e)
			e.Server = w.ServerNumber(i)
			w.Arrive(nil, e, args)
		}
		for _, name := range w.Scenario.ClientNames() {
			t, err := proxy.New(name, s.redis.Addr, s.observer.options())
			if err != nil {
				return err
			}
			w.network = append(w.network, t)
			p, err := w.session.proxies.open(name, t.Addr())
			if err != nil {
				return err
			}
			w.network, s.routes = append(w.network, p), append(s.routes, route{p, t})
		}
	}
	return nil
}

// makeLock sends the start request. If the worker refuses a later version of the protocol, makeLock
// tries version 1 in a new process.
func (w *world) makeLock(ctx context.Context, c *client) error {
	cfg := w.config(c)
	err := c.proc.Start(ctx, cfg)
	if cfg.Version == 1 || !errors.Is(err, worker.ErrRefused) {
		return err
	}
	c.proc.Close()
	c.Actors = c.Actors[:1] // version 1 has no threads
	plain, err := w.startWorker(ctx, 1)
	if err != nil {
		return err
	}
	c.proc = plain
	if err := c.proc.Start(ctx, w.plainConfig(c)); err != nil {
		return err
	}
	c.plain = true
	w.Emit(history.Event{
		Kind: history.Unsupported, Client: c.Name,
		Detail: "be told how it is used (its worker speaks version 1 of the protocol)",
	})
	return nil
}

// config returns the start request, in the lowest version that the scenario needs.
func (w *world) config(c *client) worker.Config {
	cfg, s := w.plainConfig(c), w.Scenario
	// The actor plays these by itself, so they work with every version of the protocol.
	told := s.Client
	told.TimerDelay = chaos.Range{}
	told.LateCommit, told.AskEvery, told.Restart, told.RestartRenames = chaos.Range{}, 0, chaos.Range{}, false
	told.RestartAtEntry = false
	if told.String() == "" {
		return cfg
	}
	cfg.Version, cfg.ContextTimeout = 2, s.Client.ContextTimeouts
	if s.Client.Pool > 0 || s.Client.PoolBusy.Max > 0 || s.Client.RequestDeadline.Max > 0 || s.Client.ReleaseRetry > 0 {
		cfg.Version, cfg.Pool = 3, s.Client.Pool
	}
	if s.Client.Depth > 1 {
		cfg.Depth = s.Client.Depth
	}
	if s.Client.Threads > 1 {
		cfg.Threads, cfg.OwnLocks = s.Client.Threads, w.Strategy.OwnLocks(s.Client)
	}
	if s.Client.Keys > 1 {
		cfg.Keys, cfg.Opposite = s.Client.Keys, s.Client.Crosswise && c.place%2 == 1
	}
	return cfg
}

// plainConfig returns the start request of version 1.
func (w *world) plainConfig(c *client) worker.Config {
	s, first := w.Scenario, w.servers[0]
	cfg := worker.Config{
		Version: 1, Redis: first.routes[c.place].proxy.Addr(), Password: first.redis.Options().Password,
		Key: w.key, Owner: c.Owner, Strategy: w.Strategy.Name, Scale: w.Clock.Scale(),
		LeaseMS: worker.Millis(w.Clock.Real(s.Lease)), RenewMS: worker.Millis(w.Clock.Real(s.Renew)), Cap: s.Cap,
		JitterSeed: engine.Generator(w.Seed, "lock "+c.ID()).Uint64() >> 11,
	}
	if s.Margin > 0 { // a worker refuses a field that it does not know
		cfg.MarginMS = worker.Millis(w.Clock.Real(s.Margin))
	}
	cfg.Sites = w.session.options.Worker.Test && !slices.ContainsFunc(s.Faults, countsBytes)
	if len(w.servers) > 1 {
		for _, r := range w.servers {
			cfg.Servers = append(cfg.Servers, r.routes[c.place].proxy.Addr())
		}
	}
	if w.replicaTaps != nil {
		cfg.Replica = w.replicaTaps[c.place].Addr()
	}
	return cfg
}

// countsBytes reports whether a fault would hit a client harder if it announced its sites.
func countsBytes(f chaos.Plan) bool {
	return slices.Contains([]string{"bandwidth", "limit_data", "slicer"}, f.Args.Words["type"])
}

// close ends the processes, then the network, then the servers.
func (w *world) close() {
	w.End()
	w.stalls.close()
	if w.Nemesis != nil {
		w.Nemesis.Stop()
	}
	for _, c := range w.Processes() {
		_ = c.proc.Resume() // a stopped process would not see that it is closed
		c.proc.Close()
	}
	for _, c := range slices.Backward(w.network) {
		_ = c.Close()
	}
	for _, s := range w.servers {
		s.close()
	}
}

// openServers opens the run's servers. Their keys have the same names.
func (w *world) openServers(ctx context.Context) error {
	prefix := ""
	for place := range w.Scenario.Servers {
		r, err := openServer(ctx, w.session, place, redisserver.Options{Prefix: prefix, Dialect: w.Scenario.Redis, Database: w.Database()})
		if err != nil {
			return err
		}
		prefix = r.Prefix()
		admin := *r.Options()
		admin.DB = w.Database()
		s := &server{redis: r, admin: redis.NewClient(&admin)}
		s.clock.readsBefore, _ = r.CountRealTimeReads() // an error matters only after a jump, and comes again then
		w.servers = append(w.servers, s)
	}
	w.key = prefix + "lock:item"
	return nil
}

// openReplica makes the replica that locks can read, if the scenario has one. No fault hits it.
func (w *world) openReplica(ctx context.Context) error {
	lag, primary := w.Scenario.ReplicaLag, view{lacking{}, w, w.servers[0]}
	if lag == 0 {
		return nil
	}
	if err := primary.Replicate(lag); err != nil {
		return err
	}
	addr, err := primary.redis.ServeReplica(ctx)
	if err != nil {
		return err
	}
	emit := engine.AtReplica(lag, w.Emit)
	o := proxy.Options{
		Command: func(client, name string, _ []string, _ string) {
			emit(history.Event{Kind: history.Command, Client: client, Detail: name})
		},
		Strange: func(error) {}, // no command at a replica can change the key
	}
	for _, name := range w.Scenario.ClientNames() {
		t, err := proxy.New(name, func() string { return addr }, o)
		if err != nil {
			return err
		}
		w.network, w.replicaTaps = append(w.network, t), append(w.replicaTaps, t)
	}
	return nil
}

// restart starts the successor of a dead process, behind the same proxies.
func (w *world) restart(ctx context.Context, dead *client, l *engine.Life) *client {
	p, err := w.startWorker(ctx, w.Scenario.Client.Threads)
	c := &client{Life: l, place: dead.place, proc: p, isGo: dead.isGo}
	if err != nil {
		w.Finding(check.Unwatched, "restart of client "+c.Name+": "+err.Error())
		return c
	}
	for _, s := range w.servers {
		s.routes[c.place].tap.Reset() // a late command of the dead process would be credited to the new one
	}
	w.addThreads(ctx, c, len(dead.Actors))
	if err := w.makeLock(ctx, c); errors.Is(err, worker.ErrRefused) {
		c.CannotRestart(err)
		c.Crash()
	} else if err != nil {
		c.failed(0, "start", err)
	}
	w.pingClient(c)
	w.Add(c)
	return c
}
