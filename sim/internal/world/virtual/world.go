package virtual

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// world is one run. It lives in one bubble.
type world struct {
	*engine.Stage[*process]
	servers []*redisServer
	replica *redisServer   // the replica that locks can read, or nil
	apart   []*redisServer // for [engine.Job.Apart]; nobody watches them

	records      records
	recordsApart records
	startUp      atomic.Pointer[startUp] // may be nil
	granted      atomic.Bool             // an Acquire has succeeded
	hasFaults    atomic.Bool             // see [processHost.HasFaults]
	survey       engine.Survey
	surveyMu     sync.Mutex // acquires can succeed at one instant
}

// noteGrant runs after each Acquire that succeeds.
func (w *world) noteGrant() {
	w.surveyMu.Lock()
	defer w.surveyMu.Unlock()
	isFirst := !w.granted.Swap(true)
	if !w.Survey || !isFirst {
		return
	}
	w.survey.Databases = w.servers[0].mini.UsedDatabases()
	for _, r := range w.servers {
		w.surveyKeys(r)
	}
	for _, key := range w.survey.Likeliest() { // each has one of the two types
		value, _ := w.servers[0].mini.Mini.Get(key)
		fields, _ := w.servers[0].mini.Mini.HKeys(key)
		w.survey.Stored += value + strings.Join(fields, " ")
	}
}

// surveyKeys notes a server's strings and hashes that may be the lock's.
func (w *world) surveyKeys(r *redisServer) {
	for _, key := range r.mini.Mini.Keys() {
		kind := r.mini.Mini.Type(key)
		if kind != "string" && kind != "hash" || slices.Contains(w.survey.Keys, key) || !w.Classifier.IsLockName(key) {
			continue
		}
		w.survey.Keys = append(w.survey.Keys, key)
		if r.mini.Key(key).Expires.IsZero() {
			w.survey.Endless = append(w.survey.Endless, key)
		}
	}
}

const (
	// drainTime is the time for the goroutines of closed connections to end.
	drainTime = 10 * time.Second
	// maxDrainTime bounds the wait for toxics.
	maxDrainTime = 48 * time.Hour
)

// takeDown closes all connections and waits for their goroutines to end, and for
// slow toxics to deliver what is in flight.
func (w *world) takeDown() {
	for _, p := range w.Processes() {
		p.end()
	}
	w.stopService()
	for _, l := range w.pools() {
		if !l.dead.hasChannel.Load() {
			_ = l.rdb.Close()
		}
	}
	for _, r := range slices.Concat(w.reachable(), w.apart) {
		r.watch.Stop()
		if r.asker != nil {
			_ = r.asker.Close()
		}
		r.mini.Disconnect()
	}
	delivering := func(l *pool) bool { return l.toxics != nil && l.toxics.busy.Load() > 0 }
	for step, end := drainTime, time.Now().Add(maxDrainTime); ; step *= 2 {
		time.Sleep(step)
		if !slices.ContainsFunc(w.pools(), delivering) || time.Now().After(end) {
			return
		}
	}
}

// pools lists the pools of all processes so far.
func (w *world) pools() (all []*pool) {
	for _, p := range w.Processes() {
		all = append(all, p.pools...)
	}
	return all
}

// drivers lists the threads of all processes so far.
func (w *world) drivers() (all []*driver) {
	for _, p := range w.Processes() {
		all = append(all, p.drivers...)
	}
	return all
}

func (w *world) openServers(threads []string) error {
	keys, ballot := w.Watch(lockKey)
	for place := range w.Scenario.Servers {
		r, err := newRedisServer(place, keys, strategy.Asked(w.Strategy, threads), ballot, w.EmitAt(place))
		if err != nil {
			return err
		}
		r.survey, r.recorder, r.number = w.Survey, w.Recorder, w.ServerNumber(place)
		r.discovers = place == 0 && w.Strategy.Serve == nil
		r.seedsCluster = w.TriesClusterSeed || w.Traits != nil && w.Traits.ClusterSeed
		if w.Survey {
			r.mini.OnAtomic = r.noteSlots
		}
		r.most = int64(w.IdleCommands() * len(threads))
		r.mini.Watch(w.Database())
		r.mini.AssumesReplica = true
		r.mini.Simulate(dialect.Named(w.Scenario.Redis))
		if w.Strategy.Serve != nil {
			r.service = &service{serve: w.Strategy.Serve, now: r.mini.Tick, emit: w.Emit}
			r.service.start()
		}
		w.servers = append(w.servers, r)
	}
	if w.Apart {
		return w.openServersApart()
	}
	return w.openReplica()
}

// openServersApart makes a second server for each server of the run.
func (w *world) openServersApart() error {
	for place, watched := range w.servers {
		r, err := newRedisServer(place, nil, nil, nil, func(history.Event) {})
		if err != nil {
			return err
		}
		r.most, r.discovers, r.seedsCluster = watched.most, watched.discovers, watched.seedsCluster
		r.mini.Simulate(dialect.Named(w.Scenario.Redis))
		w.apart = append(w.apart, r)
	}
	return nil
}

// isApart reports whether a client has servers and records of its own.
func (w *world) isApart(p *process) bool { return w.Apart && p.place > 0 }

// openReplica makes the replica that locks can read, if the scenario has one. No fault hits it.
func (w *world) openReplica() (err error) {
	lag, primary := w.Scenario.ReplicaLag, w.servers[0]
	if lag == 0 {
		return nil
	}
	w.replica, err = newRedisServer(1, nil, nil, nil, engine.AtReplica(lag, w.Emit))
	if err != nil {
		return err
	}
	w.replica.readers = w.Recorder
	primary.mini.Replicate(lag)
	w.replica.mini.Watch(w.Database())
	w.replica.mini.Follow(primary.mini)
	w.replica.most = primary.most
	return nil
}

// reachable lists the servers to which clients connect. The replica is last.
func (w *world) reachable() []*redisServer {
	if w.replica == nil {
		return w.servers
	}
	return []*redisServer{w.servers[0], w.replica}
}
