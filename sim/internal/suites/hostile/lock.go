//go:build unix

package main

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim"
)

// hostile holds the hooks at which a simple, correct lock misbehaves. Each may be nil.
type hostile struct {
	made          func(*sim.Env) error
	asks          func(context.Context, *client) error
	acquired      func(context.Context, *client)
	fence         func() int64
	neverReleases bool
}

// client is one client's hostile lock, and also its lease.
type client struct {
	sim.Env
	hostile
}

func (h hostile) new(e sim.Env) (_ lock.Locker, err error) {
	if h.made != nil {
		err = h.made(&e)
	}
	return &client{e, h}, err
}

func (c *client) Acquire(ctx context.Context) (lock.Lease, error) {
	if c.asks != nil {
		if err := c.asks(ctx, c); err != nil {
			return nil, err
		}
	}
	for {
		if ok, err := c.Redis.SetNX(ctx, c.Key, c.Owner, c.Lease).Result(); err != nil {
			return nil, err
		} else if ok {
			break
		}
		select {
		case <-time.After(time.Duration((0.1 + 0.2*c.Jitter()) / max(c.Scale, 1) * float64(time.Second))):
		case <-ctx.Done():
			return nil, lock.ErrNotAcquired
		}
	}
	if c.acquired != nil {
		c.acquired(ctx, c)
	}
	return c, nil
}

func (c *client) Lost() <-chan struct{} { return nil }

func (c *client) Fence() int64 {
	if c.fence == nil {
		return 0
	}
	return c.fence()
}

// unlock deletes the key if it is the caller's.
var unlock = redis.NewScript(`if redis.call("GET", KEYS[1]) == ARGV[1] then return redis.call("DEL", KEYS[1]) end return 0`)

func (c *client) Release(ctx context.Context) error {
	if c.neverReleases {
		return nil
	}
	n, err := unlock.Run(ctx, c.Redis, []string{c.Key}, c.Owner).Int()
	if err == nil && n == 0 {
		return lock.ErrNotHeld
	}
	return err
}
