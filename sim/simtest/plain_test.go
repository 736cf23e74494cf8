package simtest_test

import (
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

const (
	ifOwner = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end `
	remove  = ifOwner + `return redis.call('DEL', KEYS[1])`
	prolong = ifOwner + `return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
)

// plain has a random token, an expiry and an atomic release. The tests give it other shapes.
type plain struct {
	simtest.Env
	token string
	poll  time.Duration
}

func newPlain(e simtest.Env) *plain { return &plain{e, rand.Text(), 250 * time.Millisecond} }

func (p *plain) methods() *simtest.Methods { return &simtest.Methods{Lock: p.lock, Unlock: p.unlock} }

func (p *plain) try(ctx context.Context) (bool, error) {
	return p.Redis.SetNX(context.WithoutCancel(ctx), p.Key, p.token, p.Lease).Result()
}

func (p *plain) lock(ctx context.Context) error {
	for {
		if won, err := p.try(ctx); won || err != nil {
			return err
		}
		if !sleep(ctx, p.poll) {
			return ctx.Err()
		}
	}
}

func (p *plain) unlock(ctx context.Context) error { return p.eval(context.WithoutCancel(ctx), remove) }

func (p *plain) eval(ctx context.Context, script string) error {
	done, err := p.Redis.Eval(ctx, script, []string{p.Key}, p.token, p.Lease.Milliseconds()).Bool()
	if err == nil && !done {
		return lock.ErrNotHeld
	}
	return err
}

// renew prolongs the lease until ctx ends or a renewal fails. Then it ends the context that it returns.
func (p *plain) renew(ctx context.Context) (context.Context, context.CancelFunc) {
	held, end := context.WithCancel(ctx)
	go func() {
		defer end()
		for sleep(held, p.Renew) {
			if p.eval(held, prolong) != nil {
				return
			}
		}
	}()
	return held, end
}

// forJob holds the lock for as long as the context of Lock lives.
func (p *plain) forJob(keep bool) *simtest.Methods {
	var held context.Context
	var end context.CancelFunc
	return &simtest.Methods{
		KeepContext: keep,
		Lock: func(ctx context.Context) error {
			err := p.lock(ctx)
			if err == nil {
				held, end = p.renew(ctx)
			}
			return err
		},
		Unlock: func(ctx context.Context) error {
			end()
			return p.unlock(ctx)
		},
		Lost: func() <-chan struct{} { return held.Done() },
	}
}

// callback runs the work between the acquire and this release.
func (p *plain) callback(release func(context.Context) error) *simtest.Methods {
	return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) (err error) {
		if err := p.lock(ctx); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, release(ctx)) }()
		held, end := p.renew(ctx)
		defer end()
		return work(held)
	}}
}

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}
