package virtual_test

import (
	"context"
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

type incident struct {
	flaw, scenario string // a built-in one, or its text
	property       string // that the flaw breaches
	broken, mended strategy.Strategy
}

func (i incident) in(t *testing.T) *scenarios.Scenario {
	if strings.Contains(i.scenario, "\n") {
		return scenario(t, i.scenario)
	}
	return builtin(t, i.scenario)
}

// incidents are flaws from public reports that no other test here shows. testdata/incidents.md
// has them all.
var incidents = []incident{
	{
		"a lease of 24 hours whatever was asked", "crash", "stuck",
		one(func(e strategy.Env) lock.Locker {
			e.Lease = 24 * time.Hour
			return &polling{e: e}
		}),
		one(func(e strategy.Env) lock.Locker { return &polling{e: e} }),
	},
	{
		"threads that are one owner to the object that they share", "shared-object", "overlap",
		one(func(e strategy.Env) lock.Locker { return &ofObject{e: e} }),
		reference("token"),
	},
	{
		"a client that is closed before its lock is released", quiet, "orphan",
		one(func(e strategy.Env) lock.Locker { return process{e, true} }),
		one(func(e strategy.Env) lock.Locker { return process{e, false} }),
	},
	{
		"a dead connection that is taken for a busy lock", "redis-restart-kept", "stuck",
		one(func(e strategy.Env) lock.Locker { return onOneConnection(e, false) }),
		one(func(e strategy.Env) lock.Locker { return onOneConnection(e, true) }),
	},
	{
		"a release of one entry that is applied twice", releasedTwice, "overlap",
		one(func(e strategy.Env) lock.Locker {
			return &scripted{e: e, take: reenter, drop: leave, token: byOwner(e)}
		}),
		one(func(e strategy.Env) lock.Locker { return &scripted{e: e, take: enterByName, drop: leaveByName} }),
	},
	{
		"one server whose replica lags behind", failoverOfOne, "stale-write",
		one(func(e strategy.Env) lock.Locker { return &polling{e: e} }),
		spanning(func(e strategy.Env) *majority { return &majority{e: e} }),
	},
	{
		"a bare majority that loses one more server", "redlock-bare-majority", "overlap",
		spanning(func(e strategy.Env) *majority { return &majority{e: e} }),
		spanning(func(e strategy.Env) *majority { return &majority{e: e, need: 4} }),
	},
	{
		"renewals that leave out the servers that have lost the key", "redlock-rolling-restart", "overlap",
		spanning(func(e strategy.Env) *majority { return &majority{e: e} }),
		reference("redlock"),
	},
}

const (
	releasedTwice = `
name: released-twice
summary: Clients enter the lock two deep, and Redis applies the release of an inner entry twice.
clients: 2
client: {depth: 2}
work: 3s
faults:
  - message: {do: duplicate, on: reentered, every: 1}
`
	// Each entry has a field of its own, so to remove it twice is to remove it once.
	enterByName = `if redis.call('exists',KEYS[1])==1 and redis.call('hget',KEYS[1],'owner')~=ARGV[3] then return 0 end
		redis.call('hset',KEYS[1],'owner',ARGV[3],ARGV[1],1) redis.call('pexpire',KEYS[1],ARGV[2]) return 1`
	leaveByName = `redis.call('hdel',KEYS[1],ARGV[1]) if redis.call('hlen',KEYS[1])==1 then redis.call('del',KEYS[1]) end return 1`
)

const failoverOfOne = `
name: failover-of-one
summary: The first of five servers dies right after it has granted the lock, and a replica without the key takes its place.
servers: 5
work: 6s
faults:
  - failover: {server: 1, lag: 5s, on: entered, after: 300ms..700ms}
`

// Each flaw breaches its property, and the lock without it does not.
func TestIncidents(t *testing.T) {
	for _, i := range testneeds.AllInCI(t, 3, incidents) {
		t.Run(i.flaw, func(t *testing.T) {
			breaches := func(st strategy.Strategy) map[string]string {
				r := virtual.Run(bubble.In(t), engine.Job{Scenario: i.in(t), Strategy: st, Seed: 1}).Report
				found := map[string]string{}
				for _, v := range r.Violations {
					found[v.Property] = v.Text
				}
				if r.Unknown != "" {
					t.Errorf("too little evidence: %s", r.Unknown)
				}
				return found
			}
			if found := breaches(i.broken); found[i.property] == "" {
				t.Errorf("the flaw is no %s, but %q", i.property, found)
			}
			if found := breaches(i.mended); found[i.property] != "" {
				t.Errorf("the lock is faulted without the flaw: %q", found)
			}
		})
	}
}

func one(newLock func(strategy.Env) lock.Locker) strategy.Strategy {
	return strategy.Strategy{Name: "own", New: func(e strategy.Env) (lock.Locker, error) { return newLock(e), nil }}
}

func reference(name string) strategy.Strategy {
	st, _ := strategy.Lookup(name)
	return st
}

// process takes the lock in a process of its own, which goes down in good order after the
// work. closesFirst: its client is closed before the lock is released.
type process struct {
	e           strategy.Env
	closesFirst bool
}

func (p process) Acquire(ctx context.Context) (lock.Lease, error) {
	e := p.e
	e.Redis = redis.NewClient(p.e.Redis.Options())
	l, err := (&polling{e: e}).Acquire(ctx)
	if err != nil {
		_ = e.Redis.Close()
		return nil, err
	}
	held := l.(pollingLease)
	release := held.release
	held.release = func(ctx context.Context) error {
		if p.closesFirst {
			_ = e.Redis.Close()
		}
		defer e.Redis.Close()
		return release(ctx)
	}
	return held, nil
}

// onOneConnection is a lock that asks on one connection and takes every error for the answer
// that somebody else has the lock. again: it connects anew after an error.
func onOneConnection(e strategy.Env, again bool) lock.Locker {
	conn := e.Redis.Conn()
	return &polling{e: e, try: func(ctx context.Context, token string) (bool, error) {
		won, err := conn.SetNX(ctx, e.Key, token, e.Lease).Result()
		if err != nil && again {
			_ = conn.Close()
			conn = e.Redis.Conn()
			return false, err
		}
		return won, nil
	}}
}
