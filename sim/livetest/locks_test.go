package livetest_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

const (
	ifMine  = `if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end `
	remove  = ifMine + `return redis.call('DEL', KEYS[1])`
	prolong = ifMine + `return redis.call('PEXPIRE', KEYS[1], ARGV[2])`
)

var errGone = errors.New("the lock is gone")

// plain has a random token, an expiry and an atomic release. It polls at a fixed interval.
type plain struct {
	rdb   func() *redis.Client
	key   string
	lease time.Duration
	token string
}

func newPlain(e simtest.Env) *plain {
	return &plain{func() *redis.Client { return e.Redis }, e.Key, e.Lease, rand.Text()}
}

func (p *plain) Lock(ctx context.Context) error {
	for {
		if ok, err := p.rdb().SetNX(context.Background(), p.key, p.token, p.lease).Result(); ok || err != nil {
			return err
		}
		if !sleep(ctx, 250*time.Millisecond) {
			return ctx.Err()
		}
	}
}

func (p *plain) Unlock(context.Context) error { return p.eval(remove) }

func (p *plain) eval(script string) error {
	n, err := p.rdb().Eval(context.Background(), script, []string{p.key}, p.token, p.lease.Milliseconds()).Int()
	if err == nil && n == 0 {
		return errGone
	}
	return err
}

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// dial returns a lock with a client of its own.
func dial(e simtest.Env) (*plain, error) {
	addr := e.Redis.Options().Addr
	if a, err := netip.ParseAddrPort(addr); err != nil || !a.Addr().IsLoopback() {
		return nil, fmt.Errorf("%s is no local address", addr)
	}
	p, rdb := newPlain(e), redis.NewClient(&redis.Options{Addr: addr})
	p.rdb = func() *redis.Client { return rdb }
	return p, nil
}

var appRedis *redis.Client

// locks are shapes that virtual time cannot test.
var locks = map[string]func(simtest.Env) (lock.Locker, error){
	"address": func(e simtest.Env) (lock.Locker, error) {
		p, err := dial(e)
		return &simtest.Methods{Lock: p.Lock, Unlock: p.Unlock}, err
	},
	"global": func(e simtest.Env) (lock.Locker, error) {
		appRedis = e.Redis
		p := newPlain(e)
		p.rdb = func() *redis.Client { return appRedis }
		return &simtest.Methods{Lock: p.Lock, Unlock: p.Unlock}, nil
	},
	"mutex": func(e simtest.Env) (lock.Locker, error) {
		p := newPlain(e)
		var mu sync.Mutex
		alone := func(script string) error { mu.Lock(); defer mu.Unlock(); return p.eval(script) }
		var stop context.CancelFunc
		return &simtest.Methods{
			Lock: func(ctx context.Context) error {
				if err := p.Lock(ctx); err != nil {
					return err
				}
				ctx, stop = context.WithCancel(context.Background())
				go func() {
					for sleep(ctx, e.Renew) && !errors.Is(alone(prolong), errGone) {
					}
				}()
				return nil
			},
			Unlock: func(context.Context) error { defer stop(); return alone(remove) },
		}, nil
	},
	"careless": func(e simtest.Env) (lock.Locker, error) {
		e.Key = "app:" + e.Key
		p, err := dial(e)
		unlock := func(context.Context) error { return p.eval(`redis.call('DEL', KEYS[1]) return 1`) }
		return &simtest.Methods{Lock: p.Lock, Unlock: unlock}, err
	},
	"leaky": func(e simtest.Env) (lock.Locker, error) {
		appRedis = e.Redis
		p := newPlain(e)
		p.rdb = func() *redis.Client { return appRedis }
		take := func(ctx context.Context) error {
			go func() { select {} }()
			return p.Lock(ctx)
		}
		return &simtest.Methods{Lock: take, Unlock: func(context.Context) error { return p.eval(`return 1`) }}, nil
	},
	"unmade": func(simtest.Env) (lock.Locker, error) { return nil, errors.New("no such setting") },
}
