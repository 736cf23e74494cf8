package main

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	goredis "github.com/redis/go-redis/v9"
	"github.com/zeromicro/go-zero/core/stores/redis"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim"
)

// gozeroLock is used as go-zero's page "Redis Lock" says: SetExpire, Acquire, Release.
var gozeroLock = sim.Strategy{
	Name:    "go-zero",
	Summary: "go-zero v1.11.0's RedisLock",
	New: func(e sim.Env) (lock.Locker, error) {
		o := e.Redis.Options()
		// go-zero keeps one client for each address for as long as the process lives.
		addr := fmt.Sprintf("%s#%d", o.Addr, made.Add(1))
		store, err := redis.NewRedis(redis.RedisConf{Host: addr, Type: redis.NodeType, NonBlock: true},
			redis.WithHook(dialer{o}))
		if err != nil {
			return nil, err
		}
		return gozeroLocker{store, e}, nil
	},
}

var made atomic.Int64

// dialer is a hook that makes a go-zero client use the run's dialer.
type dialer struct{ options *goredis.Options }

func (d dialer) DialHook(goredis.DialHook) goredis.DialHook {
	return func(ctx context.Context, network, _ string) (net.Conn, error) {
		return d.options.Dialer(ctx, network, d.options.Addr)
	}
}
func (dialer) ProcessHook(next goredis.ProcessHook) goredis.ProcessHook { return next }
func (dialer) ProcessPipelineHook(next goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return next
}

type gozeroLocker struct {
	store *redis.Redis
	env   sim.Env
}

func (l gozeroLocker) Acquire(ctx context.Context) (lock.Lease, error) {
	for {
		held := redis.NewRedisLock(l.store, l.env.Key)
		held.SetExpire(int(l.env.Lease / time.Second))
		ok, err := held.AcquireCtx(ctx)
		if err != nil {
			return nil, err
		}
		if ok {
			return gozeroLease{held}, nil
		}
		select {
		case <-time.After(200 * time.Millisecond):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

type gozeroLease struct{ held *redis.RedisLock }

func (l gozeroLease) Lost() <-chan struct{} { return nil }
func (l gozeroLease) Fence() int64          { return 0 }
func (l gozeroLease) Release(ctx context.Context) error {
	ok, err := l.held.ReleaseCtx(ctx)
	if err == nil && !ok {
		return lock.ErrNotHeld
	}
	return err
}
