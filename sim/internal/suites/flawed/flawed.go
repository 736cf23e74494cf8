// Package flawed has a small sound lock in which virtual and live tests can plant one flaw.
package flawed

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/lock"
)

// IfMine begins a script that only the holder may run.
const IfMine = `if redis.call('get',KEYS[1])~=ARGV[1] then return 0 end `

// Lock polls for a key and renews it. Its tokens do not follow the seed.
type Lock struct {
	strategy.Env
	// The scripts get the token and the lease in milliseconds, and return 1 for success.
	// With an empty Extend the lock never renews.
	Take, Extend, Free string

	Wait   func(context.Context)               // between two tries
	Failed func(err error) error               // maps the error of a try; nil means try again
	OnLoss func()                              // a renewal found the key gone
	Unlock func(context.Context, *Lease) error // removes the key
}

// New applies change to a sound lock, and returns its strategy.
func New(name string, change func(*Lock)) strategy.Strategy {
	return strategy.Strategy{Name: name, Summary: "a lock with one flaw", Like: "watchdog", New: func(e strategy.Env) (lock.Locker, error) {
		l := &Lock{
			Env:    e,
			Take:   `redis.call('set',KEYS[1],ARGV[1],'NX','PX',ARGV[2]) ` + IfMine + `return 1`,
			Extend: IfMine + `return redis.call('pexpire',KEYS[1],ARGV[2])`,
			Free:   IfMine + `return redis.call('del',KEYS[1])`,
			Wait:   func(context.Context) { time.Sleep(e.Lease / 50) },
			Failed: func(err error) error { return err },
			OnLoss: func() {},
		}
		l.Unlock = l.unlock
		change(l)
		return l, nil
	}}
}

func (l *Lock) run(ctx context.Context, script, token string) (bool, error) {
	return redis.NewScript(script).Run(ctx, l.Redis, []string{l.Key}, token, l.Lease.Milliseconds()).Bool()
}

// Acquire implements [lock.Locker].
func (l *Lock) Acquire(ctx context.Context) (lock.Lease, error) {
	for token := rand.Text(); ctx.Err() == nil; l.Wait(ctx) {
		sent := time.Now()
		won, err := l.run(ctx, l.Take, token)
		if won {
			held := &Lease{Began: sent, lock: l, token: token, lost: make(chan struct{}), stop: make(chan struct{})}
			if l.Extend != "" {
				go held.renew(l.Extend)
			}
			return held, nil
		}
		if err != nil {
			if err = l.Failed(err); err != nil {
				return nil, err
			}
		}
	}
	return nil, errors.Join(lock.ErrNotAcquired, ctx.Err())
}

func (l *Lock) unlock(ctx context.Context, held *Lease) error {
	freed, err := l.run(context.WithoutCancel(ctx), l.Free, held.token)
	if err == nil && !freed {
		return lock.ErrNotHeld
	}
	return err
}

// Lease is one hold of a [Lock].
type Lease struct {
	Began      time.Time
	lock       *Lock
	token      string
	lost, stop chan struct{}
}

func (h *Lease) renew(script string) {
	for {
		select {
		case <-h.stop:
			return
		case <-time.After(h.lock.Renew):
		}
		if kept, err := h.lock.run(context.Background(), script, h.token); err == nil && !kept {
			h.lock.OnLoss()
			close(h.lost)
			return
		}
	}
}

// Lost implements [lock.Lease].
func (h *Lease) Lost() <-chan struct{} { return h.lost }

// Fence implements [lock.Lease].
func (h *Lease) Fence() int64 { return 0 }

// Release implements [lock.Lease].
func (h *Lease) Release(ctx context.Context) error {
	close(h.stop)
	return h.lock.Unlock(ctx, h)
}

// Typo makes Redis refuse the script that takes the lock.
func Typo(l *Lock) { l.Take = `redis.call('set',KEYS[1],ARGV[1],'NX','PX',0) return 1` }

// Units makes a renewal give seconds where Redis takes milliseconds.
func Units(l *Lock) {
	l.Extend = IfMine + `return redis.call('pexpire',KEYS[1],math.ceil(ARGV[2]/1000))`
}

// Semaphore makes the lock a sorted set with two places, whose holders never renew.
func Semaphore(l *Lock) {
	l.Take = `local t=redis.call('time') local now=t[1]*1000+math.floor(t[2]/1000)
		redis.call('zremrangebyscore',KEYS[1],'-inf',now)
		if redis.call('zcard',KEYS[1])>=2 then return 0 end
		return redis.call('zadd',KEYS[1],now+ARGV[2],ARGV[1])`
	l.Extend, l.Free = "", `return redis.call('zrem',KEYS[1],ARGV[1])`
}
