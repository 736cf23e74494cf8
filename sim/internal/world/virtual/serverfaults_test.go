package virtual_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// serverFaults are flaws that show when Redis, or the way to it, does what it may do: the
// scenario breaks a lock with the flaw, and does not break the same lock without it.
var serverFaults = []struct {
	flaw, scenario string
	property, says string // what the flaw breaches, and a word that tells why
	broken, mended func(strategy.Env) lock.Locker
}{
	{
		"scripts that are loaded once", "scripts-lost", "stuck", "NOSCRIPT",
		func(e strategy.Env) lock.Locker { return &loadedOnce{polling: polling{e: e}} },
		func(e strategy.Env) lock.Locker { return &polling{e: e} },
	},
	{
		"renewals that a refused release does not end", "refused-release", "stuck", "renewed its key",
		func(e strategy.Env) lock.Locker { return sticky(&polling{e: e, once: true}) },
		func(e strategy.Env) lock.Locker { return sticky(&polling{e: e}) },
	},
	{
		"a resent acquire that counts twice", "resent-acquire", "orphan", "",
		func(e strategy.Env) lock.Locker { return &scripted{e: e, take: reenter, drop: leave} },
		func(e strategy.Env) lock.Locker {
			once := strings.Replace(reenter, "'hincrby'", "'hset'", 1)
			return &scripted{e: e, take: once, drop: leave}
		},
	},
}

// What Redis may refuse, forget or be told twice breaks the locks that do not expect it.
func TestServerFaults(t *testing.T) {
	for _, f := range testneeds.AllInCI(t, 2, serverFaults) {
		t.Run(f.flaw, func(t *testing.T) {
			s := builtin(t, f.scenario)
			for seed := uint64(1); seed <= testneeds.Size[uint64](1, 3); seed++ {
				if found := breachesOf(t, s, seed, f.broken); found[f.property] == "" || !strings.Contains(found[f.property], f.says) {
					t.Errorf("seed %d: the flaw is no %s with %q, but %q", seed, f.property, f.says, found)
				}
				if found := breachesOf(t, s, seed, f.mended); len(found) > 0 {
					t.Errorf("seed %d: the lock is faulted without the flaw: %q", seed, found)
				}
			}
		})
	}
}

// Two messages in a row to a subscriber, while there is a replica to keep in step, once stopped
// virtual time: the server held its mutex until the first was delivered. This test then hangs.
func TestPublishesWithReplica(t *testing.T) {
	s, err := scenarios.Parse("publishes.yaml", []byte(`
name: publishes
summary: Threads that wait for a message share a client.
clients: 4
sections: 3
lease: 3s
work: 225ms..2.246s
client: {threads: 2, context-timeout: enabled}
faults:
  - failover: {lag: 2.685s, at: 6.259s}
`))
	if err != nil {
		t.Fatal(err)
	}
	fenced, _ := strategy.Lookup("fenced")
	for seed := uint64(1); seed <= 3; seed++ {
		if r := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: fenced, Seed: seed}).Report; r.Unknown != "" {
			t.Errorf("seed %d: %s", seed, r.Unknown)
		}
	}
}

// loadedOnce is a polling lock that loads its script when it is first used, and never
// again.
type loadedOnce struct {
	polling
	loaded bool
}

func (l *loadedOnce) Acquire(ctx context.Context) (lock.Lease, error) {
	take := redis.NewScript(`return redis.call('set',KEYS[1],ARGV[1],'NX','PX',ARGV[2])`)
	if !l.loaded {
		if err := take.Load(ctx, l.e.Redis).Err(); err != nil {
			return nil, err
		}
		l.loaded = true
	}
	token := fmt.Sprint(l.e.Owner, l.n.Add(1))
	for {
		err := take.EvalSha(ctx, l.e.Redis, []string{l.e.Key}, token, l.e.Lease.Milliseconds()).Err()
		switch {
		case err == nil:
			return l.lease(time.Now(), token), nil
		case err != redis.Nil:
			return nil, fmt.Errorf("take the lock: %w", err)
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			return nil, lock.ErrNotAcquired
		}
	}
}

// sticky is a lock whose renewals end only with a release that succeeds.
func sticky(p *polling) lock.Locker {
	e := p.e
	return acquirer(func(ctx context.Context) (lock.Lease, error) {
		l, err := p.Acquire(ctx)
		if err != nil {
			return nil, err
		}
		held, done := l.(pollingLease), make(chan struct{})
		go func() {
			for {
				select {
				case <-time.After(e.Lease / 3):
					_ = e.Redis.Eval(context.Background(), compareRenew, []string{e.Key}, held.token, e.Lease.Milliseconds()).Err()
				case <-done:
					return
				}
			}
		}()
		drop := held.release
		held.release = func(ctx context.Context) error {
			err := drop(ctx)
			if err == nil {
				close(done)
			}
			return err
		}
		return held, nil
	})
}

type acquirer func(context.Context) (lock.Lease, error)

func (a acquirer) Acquire(ctx context.Context) (lock.Lease, error) { return a(ctx) }
