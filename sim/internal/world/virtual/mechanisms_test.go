package virtual_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// mechanisms are flaws from which the reference locks are free. Each has a scenario that
// breaks a lock with the flaw, and does not break the same lock without it.
var mechanisms = []struct {
	flaw, scenario string
	property       string // that the flaw breaches
	broken, mended func(strategy.Env) lock.Locker
}{
	{
		"an inner release frees the whole lock", "reentrant", "overlap",
		func(e strategy.Env) lock.Locker {
			return &scripted{e: e, take: reenter, drop: strings.Replace(leave, "<=0", ">-99", 1), token: byOwner(e)}
		},
		func(e strategy.Env) lock.Locker {
			return &scripted{e: e, take: reenter, drop: leave, token: byOwner(e)}
		},
	},
	{
		"a release that asks, and then deletes", "check-then-delete", "foreign-release",
		func(e strategy.Env) lock.Locker {
			return releasedBy(e, func(ctx context.Context, token string) error {
				if held, err := e.Redis.Get(ctx, e.Key).Result(); err != nil || held != token {
					return lock.ErrNotHeld
				}
				return e.Redis.Del(ctx, e.Key).Err()
			})
		},
		func(e strategy.Env) lock.Locker { return &polling{e: e} },
	},
	{
		"a renewal that does not ask whose key it is", "bare-extend", "stale-write",
		extendingBy(`return redis.call('pexpire',KEYS[1],ARGV[2])`, false), extendingBy(compareRenew, false),
	},
	{
		"a renewal that sets a key anew", "resurrect", "stale-write",
		extendingBy(`if redis.call('set',KEYS[1],ARGV[1],'NX','PX',ARGV[2]) then return 1 end `+compareRenew, false), extendingBy(compareRenew, false),
	},
	{
		"renewals that end at an error", "renewal-fails-once", "overlap",
		extendingBy(compareRenew, true), extendingBy(compareRenew, false),
	},
	{
		"waiters that sleep until a message comes", "eviction", "stuck",
		func(e strategy.Env) lock.Locker {
			return &notified{polling: &polling{e: e}, asks: true, sleep: time.Hour}
		},
		func(e strategy.Env) lock.Locker {
			return &notified{polling: &polling{e: e}, asks: true, sleep: time.Second}
		},
	},
	{
		"a waiter that subscribes and does not ask again", "missed-wakeup", "stuck",
		func(e strategy.Env) lock.Locker { return &notified{polling: &polling{e: e}, sleep: e.Lease} },
		func(e strategy.Env) lock.Locker {
			return &notified{polling: &polling{e: e}, sleep: e.Lease, asks: true}
		},
	},
	{
		"an expiry that is set by a second command", "crash-between-commands", "stuck",
		func(e strategy.Env) lock.Locker {
			return &polling{e: e, try: func(ctx context.Context, token string) (bool, error) {
				won, err := e.Redis.SetNX(ctx, e.Key, token, 0).Result()
				if won {
					err = e.Redis.PExpire(ctx, e.Key, e.Lease).Err()
				}
				return won, err
			}}
		},
		func(e strategy.Env) lock.Locker { return &polling{e: e} },
	},
	{
		"a release under the caller's context", "cancelled-release", "orphan",
		func(e strategy.Env) lock.Locker {
			return releasedBy(e, func(ctx context.Context, token string) error { return (&polling{e: e}).drop(ctx, token) })
		},
		func(e strategy.Env) lock.Locker { return &polling{e: e} },
	},
	{
		"a queue that waits for the dead", "waiter-crash", "stuck",
		func(e strategy.Env) lock.Locker {
			return &scripted{e: e, take: queued(""), drop: stringDrop, token: byOwner(e)}
		},
		func(e strategy.Env) lock.Locker {
			return &scripted{e: e, take: queued(`
redis.call('set',KEYS[1]..':alive:'..ARGV[1],1,'PX',2000)
while redis.call('exists',KEYS[1]..':alive:'..redis.call('lindex',queue,0))==0 do redis.call('lpop',queue) end`),
				drop: stringDrop, token: byOwner(e)}
		},
	},
}

// Scenarios catch flaws that no reference lock has, and do not fault a lock without them.
func TestMechanisms(t *testing.T) {
	for _, m := range mechanisms {
		t.Run(m.scenario+"/"+m.flaw, func(t *testing.T) {
			for _, seed := range seedsInCI(3) {
				if found := breachesOf(t, builtin(t, m.scenario), seed, m.broken); found[m.property] == "" {
					t.Errorf("seed %d: the flaw is no %s, but %q", seed, m.property, found)
				}
				if found := breachesOf(t, builtin(t, m.scenario), seed, m.mended); found[m.property] != "" {
					t.Errorf("seed %d: the lock is faulted without the flaw: %q", seed, found)
				}
			}
		})
	}
}

// byOwner is a token that is the same for all entries of a client.
func byOwner(e strategy.Env) func(int) string { return func(int) string { return e.Owner } }

// queued is the script of a lock whose waiters stand in a list, and whose head alone may
// take the key; tidy may move the head.
func queued(tidy string) string {
	return `local queue=KEYS[1]..':queue'
if not redis.call('lpos',queue,ARGV[1]) then redis.call('rpush',queue,ARGV[1]) end
redis.call('pexpire',queue,600000)` + tidy + `
if redis.call('lindex',queue,0)~=ARGV[1] or not redis.call('set',KEYS[1],ARGV[1],'NX','PX',ARGV[2]) then return 0 end
redis.call('lpop',queue) return 1`
}

// releasedBy is a polling lock with a release of its own.
func releasedBy(e strategy.Env, release func(ctx context.Context, token string) error) lock.Locker {
	return releaser{&polling{e: e}, release}
}

type releaser struct {
	*polling
	by func(context.Context, string) error
}

func (r releaser) Acquire(ctx context.Context) (lock.Lease, error) {
	l, err := r.polling.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	held := l.(pollingLease)
	held.release = func(ctx context.Context) error { return r.by(ctx, held.token) }
	return held, nil
}

const compareRenew = `if redis.call('get',KEYS[1])~=ARGV[1] then return 0 end return redis.call('pexpire',KEYS[1],ARGV[2])`

// extendingBy makes a lock that renews by a script, which returns 0 if the lease is lost. It
// does not count its lease on its own clock. stops: its renewals end at an error.
func extendingBy(script string, stops bool) func(strategy.Env) lock.Locker {
	return func(e strategy.Env) lock.Locker {
		take := `if redis.call('set',KEYS[1],ARGV[1],'NX','PX',ARGV[2]) then return 1 end return 0`
		return &extending{scripted{e: e, take: take, drop: stringDrop}, script, stops}
	}
}

type extending struct {
	scripted
	renew string
	stops bool
}

func (x *extending) Acquire(ctx context.Context) (lock.Lease, error) {
	l, err := x.scripted.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	held := l.(pollingLease)
	held.lost = make(chan struct{})
	token := fmt.Sprint(x.e.Owner, x.n)
	renewing, stop := context.WithCancel(context.Background())
	go func() {
		for {
			select {
			case <-time.After(x.e.Lease / 3):
			case <-renewing.Done():
				return
			}
			n, err := x.e.Redis.Eval(renewing, x.renew, []string{x.e.Key}, token, x.e.Lease.Milliseconds()).Int()
			if err == nil && n == 0 && renewing.Err() == nil {
				close(held.lost)
			}
			if err == nil && n == 0 || err != nil && x.stops {
				return
			}
		}
	}()
	release := held.release
	held.release = func(ctx context.Context) error {
		stop()
		return release(ctx)
	}
	return held, nil
}

// notified is a lock whose waiters sleep until a release is published, at most for sleep.
type notified struct {
	*polling
	asks  bool // again, once the subscription stands
	sleep time.Duration
}

func (w *notified) Acquire(ctx context.Context) (lock.Lease, error) {
	for {
		token := fmt.Sprint(w.e.Owner, w.n.Add(1))
		if won, _ := w.take(ctx, token); won {
			return w.held(token), nil
		}
		sub := w.e.Redis.Subscribe(ctx, "released")
		_, err := sub.Receive(ctx)
		if err == nil && w.asks {
			var won bool
			if won, _ = w.take(ctx, token); won {
				return w.held(token), sub.Close()
			}
		}
		if err == nil {
			end := time.Now().Add(w.sleep)
			if deadline, ok := ctx.Deadline(); ok && deadline.Before(end) {
				end = deadline
			}
			_, _ = sub.ReceiveTimeout(ctx, max(time.Until(end), time.Millisecond))
		}
		_ = sub.Close()
		if ctx.Err() != nil {
			return nil, errors.Join(lock.ErrNotAcquired, ctx.Err())
		}
	}
}

func (w *notified) held(token string) lock.Lease {
	return pollingLease{token: token, release: func(ctx context.Context) error {
		err := w.drop(ctx, token)
		if err == nil {
			err = w.e.Redis.Publish(ctx, "released", "").Err()
		}
		return err
	}}
}

// seedsInCI returns the seeds 1 to n in CI, and only the first in a plain go test.
func seedsInCI(n uint64) []uint64 {
	seeds := []uint64{1}
	for seed := uint64(2); testneeds.IsCI() && seed <= n; seed++ {
		seeds = append(seeds, seed)
	}
	return seeds
}
