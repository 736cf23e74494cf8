package main

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/bsm/redislock"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/lock"
)

// process runs work under one library's lock, and waits for it.
type process func(ctx context.Context, rdb *redis.Client, key string, work func()) error

func withRedislock(ctx context.Context, rdb *redis.Client, key string, work func()) error {
	held, err := redislock.Obtain(ctx, rdb, key, time.Minute, &redislock.Options{RetryStrategy: redislock.LinearBackoff(10 * time.Millisecond)})
	if err != nil {
		return err
	}
	work()
	return held.Release(ctx)
}

func withRedsync(ctx context.Context, rdb *redis.Client, key string, work func()) error {
	m := redsync.New(goredis.NewPool(rdb)).NewMutex(key, redsync.WithExpiry(time.Minute), redsync.WithTries(1000))
	if err := m.LockContext(ctx); err != nil {
		return err
	}
	work()
	_, err := m.UnlockContext(ctx)
	return err
}

func withOurs[L lock.Locker](create func(redis.UniversalClient, string, ...lock.Option) (L, error)) process {
	return func(ctx context.Context, rdb *redis.Client, key string, work func()) error {
		l, err := create(rdb, key)
		if err != nil {
			return err
		}
		return lock.Do(ctx, l, func(context.Context) error { work(); return nil })
	}
}

func realRedis(t *testing.T) *redis.Client {
	testneeds.RedisServer(t)
	server, err := redisserver.Open(t.Context(), redisserver.RedisServer, redisserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	rdb := redis.NewClient(server.Options())
	t.Cleanup(func() { _, _ = rdb.Close(), server.Close() })
	return rdb
}

// requests counts the replies to one client.
type requests struct {
	answered atomic.Int32
}

func (*requests) DialHook(next redis.DialHook) redis.DialHook { return next }

func (*requests) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (r *requests) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		err := next(ctx, cmd)
		asksForLock := cmd.Name() == "set" || strings.HasPrefix(cmd.Name(), "eval")
		if asksForLock && !redis.HasErrorPrefix(err, "NOSCRIPT") {
			r.answered.Add(1)
		}
		return err
	}
}

// contend lets the waiter ask while the holder works, and returns the waiter's error.
func contend(t *testing.T, rdb *redis.Client, holder, waiter process) (waited error) {
	own, asked := redis.NewClient(rdb.Options()), &requests{}
	own.AddHook(asked)
	defer func() { _ = own.Close() }()
	var inside, returned atomic.Bool
	var waiting sync.WaitGroup
	err := holder(t.Context(), rdb, t.Name(), func() {
		inside.Store(true)
		defer inside.Store(false)
		waiting.Go(func() {
			defer returned.Store(true)
			waited = waiter(t.Context(), own, t.Name(), func() {
				if inside.Load() {
					t.Error("two holders")
				}
			})
		})
		for asked.answered.Load() < 2 && !returned.Load() {
			time.Sleep(time.Millisecond)
		}
	})
	waiting.Wait()
	if err != nil {
		t.Errorf("the holder: %v", err)
	}
	return waited
}

// These are the rollouts that the manual describes.
func TestOldAndNewProcessesWaitForEachOther(t *testing.T) {
	rdb := realRedis(t)
	for name, step := range map[string]struct{ old, next process }{
		"redsync to fenced":  {withRedsync, withOurs(lock.NewFenced)},
		"redsync to fair":    {withRedsync, withOurs(lock.NewFair)},
		"redislock to token": {withRedislock, withOurs(lock.NewToken)},
		"token to fenced":    {withOurs(lock.NewToken), withOurs(lock.NewFenced)},
		"token to fair":      {withOurs(lock.NewToken), withOurs(lock.NewFair)},
	} {
		t.Run(name, func(t *testing.T) {
			if err := contend(t, rdb, step.old, step.next); err != nil {
				t.Errorf("the new process: %v", err)
			}
			if err := contend(t, rdb, step.next, step.old); err != nil {
				t.Errorf("the old process: %v", err)
			}
		})
	}
}

// This is why the manual migrates from redislock in two rollouts.
func TestRedislockCannotWaitForARenewedLock(t *testing.T) {
	err := contend(t, realRedis(t), withOurs(lock.NewFenced), withRedislock)
	if err == nil || !strings.Contains(err.Error(), "WRONGTYPE") {
		t.Errorf("redislock returned %v", err)
	}
}
