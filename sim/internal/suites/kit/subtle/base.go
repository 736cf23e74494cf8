package subtle

import (
	"context"
	"crypto/rand"
	"errors"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// poll is the mean pause between two tries.
const poll = 250 * time.Millisecond

// These parts of scripts use the names that [base.script] defines.
const (
	ifMine = `if redis.call('get', key) ~= token then return 0 end `
	renew  = `return redis.call('pexpire', key, lease)`
	remove = `return redis.call('del', key)`
)

// step asks Redis to do something for a token, and reports whether it did.
type step func(ctx context.Context, token string) (bool, error)

// base is a sound lock. It renews, counts its lease on its own clock, and cleans up after errors.
type base struct {
	simtest.Env
	take, renew, remove step
}

func newBase(e simtest.Env) *base {
	l := &base{Env: e}
	l.take, l.renew, l.remove = l.setOn(e.Redis), l.script(ifMine+renew), l.script(ifMine+remove)
	return l
}

func (l *base) setOn(c redis.Cmdable) step {
	return func(ctx context.Context, token string) (bool, error) {
		holder, err := c.SetArgs(ctx, l.Key, token, redis.SetArgs{Mode: "NX", Get: true, TTL: l.Lease}).Result()
		if errors.Is(err, redis.Nil) {
			return true, nil
		}
		return holder == token, err // a resent SET finds its own token
	}
}

// script runs Lua with the variables key, token and lease. ARGV has more from index 3 on.
func (l *base) script(lua string, more ...any) step {
	lua = `local key, token, lease = KEYS[1], ARGV[1], tonumber(ARGV[2]) ` + lua
	return func(ctx context.Context, token string) (bool, error) {
		args := append([]any{token, l.Lease.Milliseconds()}, more...)
		return l.Redis.Eval(ctx, lua, []string{l.Key}, args...).Bool()
	}
}

func (l *base) newToken() string { return l.Owner + "/" + rand.Text() }

func (*base) Reenters() bool { return false }

func (l *base) Acquire(ctx context.Context) (lock.Lease, error) {
	return l.repeat(ctx, func() (*hold, error) { return l.try(ctx, l.newToken()) })
}

// repeat tries until it gets the lock or an error.
func (l *base) repeat(ctx context.Context, try func() (*hold, error)) (lock.Lease, error) {
	for {
		switch h, err := try(); {
		case err != nil:
			return nil, err
		case h != nil:
			return h, nil
		case !l.pause(ctx):
			return nil, ctx.Err()
		}
	}
}

// try asks once. It returns nil and no error if the lock is busy.
func (l *base) try(ctx context.Context, token string) (*hold, error) {
	asked := time.Now()
	if won, err := l.ask(ctx, token); !won {
		return nil, err
	}
	return l.keep(token, asked), nil
}

// ask takes the key, and leaves none behind unless it reports success.
func (l *base) ask(ctx context.Context, token string) (bool, error) {
	asked := time.Now()
	won, err := l.take(ctx, token)
	switch {
	case err != nil:
		time.Sleep(poll) // the command may still be on its way
	case !won, l.left(asked) > 0:
		return won, nil
	}
	_ = l.free(token) // the key expires if this fails
	return false, err
}

func (l *base) pause(ctx context.Context) bool {
	return sleep(ctx, time.Duration((0.5+l.Jitter())*float64(poll)))
}

// left says how long a holder may still rely on a lease that it asked for at that time.
func (l *base) left(asked time.Time) time.Duration { return l.Lease*9/10 - time.Since(asked) }

// free removes the token's key, and tries until Redis answers.
func (l *base) free(token string) error {
	for end := time.Now().Add(10 * l.Lease); ; time.Sleep(poll) {
		removed, err := l.remove(context.Background(), token)
		if err == nil && !removed {
			return lock.ErrNotHeld
		}
		if err == nil || errors.Is(err, redis.ErrClosed) || time.Now().After(end) {
			return err
		}
	}
}

// hold is one acquisition.
type hold struct {
	of    *base
	token string
	lost  chan struct{}
	stop  func() // ends the renewals
}

// keep renews a key that was asked for at that time.
func (l *base) keep(token string, asked time.Time) *hold {
	ctx, cancel := context.WithCancel(context.Background())
	h := &hold{of: l, token: token, lost: make(chan struct{})}
	lose := sync.OnceFunc(func() { cancel(); close(h.lost) })
	deadline := time.AfterFunc(l.left(asked), lose)
	h.stop = func() { cancel(); deadline.Stop() }
	go func() {
		for sleep(ctx, l.Renew-time.Since(asked)) {
			asked = time.Now()
			switch kept, err := l.renew(ctx, token); {
			case errors.Is(err, redis.ErrClosed), err == nil && !kept:
				lose()
			case err == nil && deadline.Stop():
				deadline.Reset(l.left(asked))
			}
		}
	}()
	return h
}

func (h *hold) Lost() <-chan struct{} { return h.lost }

func (*hold) Fence() int64 { return 0 }

func (h *hold) Release(context.Context) error {
	h.stop()
	return h.of.free(h.token)
}

// acquireFunc is a lock with its own Acquire.
type acquireFunc func(context.Context) (lock.Lease, error)

func (f acquireFunc) Acquire(ctx context.Context) (lock.Lease, error) { return f(ctx) }

func (acquireFunc) Reenters() bool { return false }

// releasing is a lease with its own Release.
type releasing struct {
	lock.Lease
	release func(context.Context) error
}

func (r releasing) Release(ctx context.Context) error { return r.release(ctx) }

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
