package virtual

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// view is the [chaos.World] for the faults that hit one server, or the connections to it.
type view struct {
	*world
	redis  *redisServer
	firing int // see [history.Event]
}

func (w view) serverName() string { return history.ServerName(w.redis.service != nil) }

// pool returns a client's connections to the server, or engine.ErrGone if it has died.
func (w view) pool(client string) (*pool, error) {
	p, err := w.Living(client)
	if err != nil {
		return nil, err
	}
	return p.pools[w.redis.place], nil
}

// serverPools lists the pools of all processes that lead to the server.
func (w view) serverPools() []*pool {
	return slices.DeleteFunc(w.pools(), func(p *pool) bool { return p.server != w.redis })
}

var (
	errDown      = errors.New("redis is down already")
	errNoReplica = errors.New("there is no replica")
	// errUndeclared: the clients' connections do not go through Toxiproxy's links.
	errUndeclared = errors.New("the fault puts toxics, but its Spec does not say so: set NeedsToxics")
)

// Pause stops the client's network and its section. The lock's timers go on: see docs/limits.md.
func (w view) Pause(client string) (func(), string, error) {
	p, err := w.Living(client)
	if err != nil {
		return nil, "", err
	}
	p.Stop.Stop()
	remove := p.obstacles.add(w.firing, bothWays, connectionsOf(p.pools)...)
	return endAndRemove(p.Stop.Open, remove), "process stopped: takes and sends nothing", nil
}

func (w view) Hang(client string) (func(), string, error) {
	p, err := w.Living(client)
	if err != nil {
		return nil, "", err
	}
	p.Hang.Stop()
	return p.Hang.Open, "section hangs; renewals go on", nil
}

func (w view) Block(client string, b chaos.Block) (func(), string, error) {
	p, err := w.Living(client)
	if err != nil {
		return nil, "", err
	}
	if b.HasOwnThread {
		p.Hang.Stop()
		return p.Hang.Open, "thread blocked; other threads go on", nil
	}
	if history.LanguageOf(w.Strategy.Name) == history.Node { // its event loop is all that is simulated
		resume, _, err := w.Pause(client)
		return resume, "event loop blocked", err
	}
	p.Hang.Stop()
	p.loop.Stop()
	resume := func() { p.loop.Open(); p.Hang.Open() }
	return endAndRemove(resume, p.obstacles.add(w.firing, bothWays, connectionsOf(p.pools)...)), "event loop blocked; threads go on", nil
}

func (w view) Crash(client string) (string, error) {
	p, err := w.Living(client)
	if err != nil {
		return "", err
	}
	p.Killed.Store(true)
	p.crash()
	return "process dead, its connections closed", nil
}

func (w view) AddToxic(client string, t chaos.Toxic) (func(), string, error) {
	p, err := w.pool(client)
	if err != nil {
		return nil, "", err
	}
	if p.toxics == nil {
		return nil, "", errUndeclared
	}
	remove, hit, err := p.toxics.add(t, w.firing, w.Over.Done())
	if err != nil {
		return nil, "", err
	}
	return remove, fmt.Sprintf("toxic %s %s on %d connections and all new ones", t.Type, t.Stream, hit), nil
}

func (w view) Reset(client string) (string, error) {
	p, err := w.pool(client)
	if err != nil {
		return "", err
	}
	breakConns(w.firing, p.connections()...)
	n := p.reset()
	if n == 0 {
		return "", fmt.Errorf("client %s: no open connection to reset", client)
	}
	return fmt.Sprintf("%d connections reset", n), nil
}

func (w view) Tamper(client string, m chaos.Message, fired func(string)) error {
	if _, err := w.Living(client); err != nil {
		return err
	}
	w.redis.tamper(client, &tampering{m, w.firing, fired})
	return nil
}

func (w view) PrepareRefusal(chaos.Refusal) error { return nil }

func (w view) Refuse(r chaos.Refusal, fired func(string)) (func(), error) {
	return endAndRemove(w.redis.mini.Refuse(dialect.Refusal(r), fired), w.redis.obstacles.add(w.firing, refusals)), nil
}

func (w view) FlushScripts() (string, error) {
	w.redis.mini.ForgetScripts()
	return "SCRIPT FLUSH by a third party", nil
}

func (w view) KillConnections(client string) (string, error) {
	p, err := w.pool(client)
	if err != nil {
		return "", err
	}
	breakConns(w.firing, p.connections()...)
	n := 0
	for _, c := range p.takeConns() {
		if !c.isCut() && c.far.Open() {
			n++
		}
		c.hangUp()
		_ = c.far.Close()
	}
	if n == 0 {
		return "", fmt.Errorf("client %s: no open connection to close", client)
	}
	return fmt.Sprintf("%d connections closed by %s", n, w.serverName()), nil
}

func (w view) HoldCommands() (func(), string, error) {
	w.redis.hold.Stop()
	remove := w.redis.obstacles.add(w.firing, toServer, w.primaryConns()...)
	return endAndRemove(w.redis.hold.Open, remove), w.serverName() + " takes commands and applies none", nil
}

func (w view) JumpClock(d time.Duration) (string, error) {
	w.redis.mini.Jump(d)
	w.redis.watch.Sync("")
	return fmt.Sprintf("%s's clock stepped by %v", w.serverName(), d), nil
}

func (w view) SetClockRate(rate float64) (func(), string, error) {
	undo := w.redis.mini.SetRate(rate)
	w.redis.watch.Sync("")
	return func() {
		undo()
		w.redis.watch.Sync("")
	}, fmt.Sprintf("%s's clock runs at %g of real speed", w.serverName(), rate), nil
}

func (w view) DeleteKeys(all bool) (string, error) {
	m := w.redis.mini
	m.Tick()
	keys, n := w.redis.keys, 0
	if all {
		keys = m.Mini.Keys()
	}
	for _, key := range keys {
		if m.Mini.Del(key) {
			n++
		}
	}
	if n == 0 && w.Strategy.Keyed() {
		return "", engine.ErrNoKey
	}
	m.Note()
	w.redis.watch.Deleted()
	return text.Count(n, "key") + " deleted by a third party", nil
}

func (w view) OverwriteKey(expires bool) (string, error) {
	if w.redis.asker != nil {
		return "", engine.ErrForeignValue
	}
	if w.redis.down.Load() {
		return "", errDown
	}
	m := w.redis.mini
	m.Tick()
	for _, key := range w.redis.keys {
		m.Mini.Del(key) // it may be of another type
		if err := m.Mini.Set(key, history.Outsider); err != nil {
			return "", err
		}
		if expires {
			m.Mini.SetTTL(key, w.Scenario.Lease)
		}
	}
	m.Note()
	w.redis.watch.Overwritten()
	return "SET of the lock's key by a third party", nil
}

func (w view) Restart(keepData bool) (start func(), proof string, err error) {
	r := w.redis
	if r.down.Swap(true) {
		return nil, "", errDown
	}
	n := w.hangUp()
	keys := r.mini.Restart(keepData)
	if r.service != nil {
		if keys = "data kept"; !keepData {
			keys = "data lost"
			r.service.start()
		}
	}
	r.watch.Sync("")
	proof = fmt.Sprintf("%s is down: %d connections closed, new ones refused, %s", w.serverName(), n, keys)
	return endAndRemove(func() { r.down.Store(false) }, r.obstacles.add(w.firing, toServer)), proof, nil
}

// hangUp closes all connections at Redis's end and returns how many were open. Replies in flight
// still arrive.
func (w view) hangUp() int {
	breakConns(w.firing, w.primaryConns()...)
	n := w.redis.cut()
	w.redis.endHalfOpen(anyHalf)
	for _, p := range w.serverPools() {
		for _, c := range p.takePrimaryConns() {
			_ = c.far.Close()
		}
	}
	return n
}
