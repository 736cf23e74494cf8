package kit

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// setupLocks are locks that the probe must understand before any scenario can judge them.
func setupLocks() map[string]simtest.Strategy {
	return map[string]simtest.Strategy{
		"setup/elects-in-new":        campaigning(true, "", 0),
		"setup/elects-on-own-key":    campaigning(true, "leader:", 0),
		"setup/elects-at-first-tick": campaigning(true, "", 10*time.Second),
		"setup/elects-when-asked":    campaigning(false, "", 0),

		"setup/job-for-an-hour":     namedJob(time.Hour, func() string { return "nightly" }),
		"setup/job-for-a-day":       namedJob(24*time.Hour, func() string { return "nightly" }),
		"setup/job-named-after-day": namedJob(24*time.Hour, func() string { return time.Now().UTC().Format(time.DateOnly) }),

		"setup/two-keys":     onKeys(5*time.Second, 5*time.Second),
		"setup/three-keys":   onKeys(5*time.Second, 5*time.Second, 5*time.Second),
		"setup/unequal-keys": onKeys(5*time.Second, time.Minute),

		"setup/late-request": onSoundLock((*tried).resendByAge),
	}
}

// campaigning returns an elector without a Stop. It starts in its constructor, or at the first request.
func campaigning(inNew bool, prefix string, firstTick time.Duration) simtest.Strategy {
	return simtest.Strategy{UntilExit: true, New: func(e simtest.Env) (lock.Locker, error) {
		life, exit := context.WithCancel(context.Background())
		var leads atomic.Bool
		campaign := func() {
			for pause := firstTick; !leads.Load() && sleep(life, pause) == nil; pause = time.Second {
				leads.Store(e.Redis.SetNX(life, prefix+e.Key, rand.Text(), e.Lease).Val())
			}
		}
		start := sync.OnceFunc(func() { go campaign() })
		if inNew {
			start()
		}
		await := func(ctx context.Context) (err error) {
			for start(); err == nil && !leads.Load(); {
				err = sleep(ctx, 100*time.Millisecond)
			}
			return err
		}
		return &simtest.Methods{Lock: await, Close: func() error { exit(); return nil }}, nil
	}}
}

// namedJob returns a claim that ignores the key that it is given.
func namedJob(lease time.Duration, name func() string) simtest.Strategy {
	return simtest.Strategy{Claim: true, Lease: lease, New: func(e simtest.Env) (lock.Locker, error) {
		take := func(ctx context.Context) (bool, error) {
			return e.Redis.SetNX(ctx, name(), rand.Text(), lease).Result()
		}
		return &simtest.Methods{TryLock: simtest.Try(take)}, nil
	}}
}

// onKeys returns a lock that holds one prefixed key for each lease, and does not declare them.
func onKeys(leases ...time.Duration) simtest.Strategy {
	const (
		take = `if redis.call('EXISTS', unpack(KEYS)) > 0 then return 0 end
			for i, key in ipairs(KEYS) do redis.call('SET', key, ARGV[1], 'PX', ARGV[i+1]) end return 1`
		free = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('DEL', unpack(KEYS))`
	)
	return simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		keys, args := []string{}, []any{""}
		for i, lease := range leases {
			keys, args = append(keys, fmt.Sprintf("%d:{%s}", i, e.Key)), append(args, lease.Milliseconds())
		}
		return &simtest.Methods{
			TryLock: simtest.Try(func(ctx context.Context) (bool, error) {
				args[0] = rand.Text()
				return e.Redis.Eval(ctx, take, keys, args...).Bool()
			}),
			Unlock: simtest.Try(func(ctx context.Context) (bool, error) { return e.Redis.Eval(ctx, free, keys, args...).Bool() }),
		}, nil
	}}
}

// resendByAge sends a request long after a failed try, but only if the lock was not new at that try. Its constructor
// is slow, so a second client makes the first one's lock older.
func (l *tried) resendByAge() {
	time.Sleep(time.Second)
	made := time.Now()
	l.TryLock = func(ctx context.Context) error {
		isNew := time.Since(made) < time.Second/2
		err := l.try(ctx)
		if err != nil && !isNew {
			time.AfterFunc(time.Minute, func() { l.Redis.SetNX(context.Background(), l.Key, rand.Text(), time.Millisecond) })
		}
		return err
	}
}
