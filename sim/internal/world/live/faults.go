package live

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/proxy"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// view is the [chaos.World] for the faults that hit one server, or the routes to it.
type view struct {
	lacking
	*world
	*server
}

// route returns a living client's route to the server.
func (w view) route(client string) (route, error) {
	c, err := w.Living(client)
	if err != nil {
		return route{}, err
	}
	return w.routes[c.place], nil
}

// Pause sends SIGSTOP. The proof is the process state that the system reports.
func (w view) Pause(name string) (func(), string, error) {
	c, err := w.Living(name)
	if err != nil {
		return nil, "", err
	}
	c.Stop.Stop()
	proof, err := c.proc.Pause()
	if err != nil {
		c.Stop.Open()
		return nil, "", err
	}
	return func() {
		_ = c.proc.Resume() // fails only for a process that has died since
		c.Stop.Open()
	}, proof, nil
}

func (w view) Hang(name string) (func(), string, error) {
	c, err := w.Living(name)
	if err != nil {
		return nil, "", err
	}
	c.Hang.Stop()
	return c.Hang.Open, fmt.Sprintf("section hangs; pid %d goes on in state %s", c.proc.Pid(), c.proc.State()), nil
}

// Crash kills the process with SIGKILL.
func (w view) Crash(name string) (string, error) {
	c, err := w.Living(name)
	if err != nil {
		return "", err
	}
	c.Killed.Store(true)
	c.Crash()
	return c.proc.Kill()
}

func (w view) AddToxic(name string, t chaos.Toxic) (func(), string, error) {
	r, err := w.route(name)
	if err != nil {
		return nil, "", err
	}
	return r.proxy.add(t, w.Clock.Scale(), w.Over.Done())
}

// asEnd says what the client sees of a reset: Toxiproxy closes its side normally
// unless a reset_peer toxic was present when the connection began.
const asEnd = "; Toxiproxy passes that on as their end"

func (w view) Reset(name string) (string, error) {
	c, err := w.route(name)
	if err != nil {
		return "", err
	}
	n := c.tap.Reset()
	if n == 0 {
		return "", fmt.Errorf("client %s: no open connection to reset", name)
	}
	return fmt.Sprintf("%d connections cut at the tap%s", n, asEnd), nil
}

func (w view) Tamper(name string, m chaos.Message, fired func(string)) error {
	c, err := w.route(name)
	if err != nil {
		return err
	}
	if err := canTamper(m); err != nil {
		return err
	}
	end := ""
	if m.Do == chaos.Reset {
		end = asEnd
	}
	m.By = w.Clock.Real(m.By)
	c.tap.Tamper(m, func(proof string) { fired(proof + " at the tap" + end) })
	return nil
}

func (w view) JumpClock(d time.Duration) (string, error) {
	w.clock.hasJumped.Store(true)
	return w.observer.atOnce(w.observer.sync, func(ctx context.Context) (string, error) {
		return w.redis.JumpClock(ctx, w.Clock.Real(d), w.known.list())
	})
}

func (w view) SetClockRate(rate float64) (func(), string, error) {
	o := w.observer
	var restore func()
	proof, err := o.atOnce(o.sync, func(context.Context) (proof string, err error) {
		restore, proof, err = w.redis.SetRate(rate)
		return proof, err
	})
	return func() {
		_, _ = o.atOnce(o.sync, func(context.Context) (string, error) { restore(); return "", nil })
	}, proof, err
}

// DeleteKeys never flushes a server that may hold other people's keys.
func (w view) DeleteKeys(all bool) (string, error) {
	if all && w.redis.Prefix() != "" {
		return "", fmt.Errorf("flush %s: %w", w.redis.Version(), chaos.ErrUnsupported)
	}
	return w.observer.atOnce(w.observer.watch.Deleted, func(ctx context.Context) (string, error) {
		if all {
			return "FLUSHALL by a third party", w.admin.FlushAll(ctx).Err()
		}
		n, err := w.admin.Del(ctx, w.observer.keys...).Result()
		if err == nil && n == 0 && w.Strategy.Keyed() {
			err = engine.ErrNoKey
		}
		return "DEL of the lock's key by a third party", err
	})
}

func (w view) OverwriteKey(expires bool) (string, error) {
	if w.observer.holders != nil {
		return "", engine.ErrForeignValue
	}
	var life time.Duration
	if expires {
		life = max(w.Clock.Real(w.Scenario.Lease), time.Millisecond)
	}
	return w.observer.atOnce(func() {}, func(ctx context.Context) (_ string, err error) {
		for _, key := range w.observer.keys {
			err = errors.Join(err, w.admin.Set(ctx, key, history.Outsider, life).Err())
		}
		if err == nil {
			w.observer.watch.Overwritten()
		}
		return "SET of the lock's key by a third party", err
	})
}

// serverTimeout bounds stopping and starting a server.
const serverTimeout = 20 * time.Second

func (w view) Restart(keepData bool) (start func(), proof string, err error) {
	o := w.observer
	proof, err = o.intervene(serverTimeout, o.sync, func(ctx context.Context) (string, error) {
		proof, err := w.redis.Stop(ctx, keepData)
		if o.down = err == nil; o.down && !keepData {
			clear(o.last)
		}
		return proof, err
	})
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), serverTimeout)
		defer cancel()
		_, err := w.redis.Start(ctx)
		o.back(err)
	}, proof, err
}

// PrepareRefusal rehearses the refusal, because a real server is slow the first time.
func (w view) PrepareRefusal(r chaos.Refusal) error {
	if !r.AtWrites() {
		return nil
	}
	ctx, cancel := context.WithTimeout(w.Over, serverTimeout)
	defer cancel()
	end, _, err := w.redis.Refuse(ctx, r)
	if err == nil {
		end()
	}
	return err
}

// Refuse has the server refuse writes, so that scripts are hit too. The taps refuse other commands.
func (w view) Refuse(r chaos.Refusal, fired func(string)) (_ func(), err error) {
	endAtServer, state := func() {}, "at the tap, which did not send it on"
	if r.AtWrites() {
		ctx, cancel := context.WithTimeout(context.Background(), serverTimeout)
		defer cancel()
		if endAtServer, state, err = w.redis.Refuse(ctx, r); err != nil {
			return nil, err
		}
	}
	var once sync.Once
	refused := func(proof string) { once.Do(func() { fired(proof + "; " + state) }) }
	endAtTaps := w.atAllTaps(func(t *proxy.Proxy) func() { return t.Refuse(r, r.AtWrites(), refused) })
	return func() {
		endAtServer()
		endAtTaps()
	}, nil
}

// FlushScripts leaves a server alone that other people may use.
func (w view) FlushScripts() (string, error) {
	if w.redis.Prefix() != "" {
		return "", fmt.Errorf("flush the scripts of %s: %w", w.redis.Version(), chaos.ErrUnsupported)
	}
	ctx, cancel := context.WithTimeout(context.Background(), lookTimeout)
	defer cancel()
	return "SCRIPT FLUSH by a third party", w.admin.ScriptFlush(ctx).Err()
}

// KillConnections sends CLIENT KILL. If the server lacks that command, or sees other addresses, the
// tap closes the connections instead.
func (w view) KillConnections(name string) (string, error) {
	c, err := w.route(name)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(context.Background(), lookTimeout)
	defer cancel()
	killed := 0
	for _, addr := range c.tap.Addrs() {
		if w.admin.Do(ctx, "client", "kill", addr).Err() == nil {
			killed++
		}
	}
	if killed > 0 {
		return fmt.Sprintf("%d connections closed by CLIENT KILL", killed), nil
	}
	if killed = c.tap.HangUp(); killed == 0 {
		return "", fmt.Errorf("client %s: no open connection to close", name)
	}
	return fmt.Sprintf("%d connections closed at the server's end of the tap", killed), nil
}

// HoldCommands has the taps hold every client's commands. The server's own CLIENT PAUSE
// would keep the harness from watching the key.
func (w view) HoldCommands() (func(), string, error) {
	return w.atAllTaps((*proxy.Proxy).Hold), fmt.Sprintf("%d taps hold all commands", len(w.routes)), nil
}

// Replicate gives the server a replica, on a link slowed by a toxic.
func (w view) Replicate(lag time.Duration) (err error) {
	w.replicaMu.Lock()
	defer w.replicaMu.Unlock()
	if w.lag == 0 {
		if err = w.follow(lag); err == nil {
			w.lag = lag
		}
	} else if w.lag != lag {
		err = fmt.Errorf("a replica that is %v behind: there is one that is %v behind", lag, w.lag)
	}
	return err
}

// follow makes a replica, or gives up when the run ends.
func (w view) follow(lag time.Duration) error {
	ctx, cancel := context.WithTimeout(w.Over, serverTimeout)
	defer cancel()
	return w.redis.Replicate(ctx, w.Clock.Real(lag), func(upstream string) (redisserver.Link, error) {
		return w.session.proxies.open("replica", upstream)
	})
}

// Promote also gives the new primary a replica. Another failover fails until that has caught up.
func (w view) Promote() (string, error) {
	proof, err := w.observer.intervene(serverTimeout, w.observer.watch.Replaced, w.redis.Promote)
	w.replicaMu.Lock()
	defer w.replicaMu.Unlock()
	if lag := w.lag; err == nil && w.Over.Err() == nil {
		// If this fails, the next failover reports that there is no replica.
		w.replicas.Go(func() { _ = w.follow(lag) })
	}
	return proof, err
}
