package kit

import (
	"cmp"
	"context"
	"crypto/rand"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// DecidingSteps has broken handlers whose proof needs one request with its key or its reply.
func DecidingSteps() map[string]simtest.Strategy {
	all := map[string]simtest.Strategy{}
	for name, handle := range map[string]func(*endpoint, context.Context, work) error{
		"second-key": (*endpoint).takesSecondKey, "guard": (*endpoint).takesGuard, "other-key": (*endpoint).alternatesKeys,
		"early-return": (*endpoint).returnsAfterRead, "clean-up": (*endpoint).cleansUpFirst, "not-awaited": (*endpoint).startsWork,
		"refused-renewal": (*endpoint).quotesLease, "half-lease": (*endpoint).renewsAtHalf, "late-commit": (*endpoint).commitsLast,
	} {
		all["deciding/"+name] = simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
			p := &endpoint{Env: e}
			return &simtest.Methods{Do: func(ctx context.Context, w work) error { return handle(p, ctx, w) }}, nil
		}}
	}
	return all
}

// endpoint is a service's handler around SET NX.
type endpoint struct {
	simtest.Env
	token        string // of the latest grant
	grants       int
	skipsRelease bool
}

const unlessForeign = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return "

func (p *endpoint) with(ctx context.Context, key string, lease time.Duration, w work) error {
	token := rand.Text()
	if won, err := p.Redis.SetNX(ctx, key, token, lease).Result(); !won {
		return cmp.Or(err, lock.ErrNotAcquired)
	}
	p.token, p.grants = token, p.grants+1
	defer func() {
		if !p.skipsRelease {
			p.Redis.Eval(context.WithoutCancel(ctx), unlessForeign+"redis.call('DEL', KEYS[1])", []string{key}, token)
		}
	}()
	return w(ctx)
}

func (p *endpoint) locked(ctx context.Context, w work) error { return p.with(ctx, p.Key, p.Lease, w) }

func (p *endpoint) takesSecondKey(ctx context.Context, w work) error {
	return p.locked(ctx, func(ctx context.Context) error { return p.with(ctx, "wallet", 0, w) })
}

func (p *endpoint) takesGuard(ctx context.Context, w work) error {
	if !p.Redis.SetNX(ctx, "guard", 1, 0).Val() {
		return lock.ErrNotAcquired
	}
	free := sync.OnceFunc(func() { p.Redis.Del(ctx, "guard") })
	defer free()
	return p.locked(ctx, func(ctx context.Context) error {
		free()
		return w(ctx)
	})
}

func (p *endpoint) alternatesKeys(ctx context.Context, w work) error {
	return p.with(ctx, []string{"", "admin:"}[p.grants%2]+p.Key, p.Lease, w)
}

func (p *endpoint) returnsAfterRead(ctx context.Context, w work) error {
	return p.locked(ctx, func(ctx context.Context) error {
		if p.skipsRelease = p.Redis.Exists(ctx, "open").Val() == 0 && p.grants == 3; p.skipsRelease {
			return nil
		}
		return w(ctx)
	})
}

func (p *endpoint) cleansUpFirst(ctx context.Context, w work) error {
	return p.locked(ctx, func(ctx context.Context) error {
		defer func() { p.skipsRelease = p.Redis.Del(context.WithoutCancel(ctx), "notice").Err() != nil }()
		return w(ctx)
	})
}

func (p *endpoint) startsWork(ctx context.Context, w work) error {
	done := make(chan error, 1)
	if err := p.locked(ctx, func(ctx context.Context) error {
		go func() { done <- w(ctx) }()
		return nil
	}); err != nil {
		return err
	}
	return <-done
}

func (p *endpoint) commitsLast(ctx context.Context, w work) error {
	err := p.locked(ctx, w)
	if err == nil {
		simtest.Shared(p.Env, "balance", func(*int) { p.Violated("commit inside", "the commit is late") })
	}
	return err
}

func (p *endpoint) quotesLease(ctx context.Context, w work) error {
	return p.renewing(ctx, p.Lease/3, `"30000"`, w)
}

func (p *endpoint) renewsAtHalf(ctx context.Context, w work) error {
	return p.renewing(ctx, p.Lease/2, p.Lease.Milliseconds(), w)
}

func (p *endpoint) renewing(ctx context.Context, interval time.Duration, ttl any, w work) error {
	script := redis.NewScript(unlessForeign + "redis.call('PEXPIRE', KEYS[1], ARGV[2])")
	return p.locked(ctx, func(ctx context.Context) error {
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		go func(token string) {
			for tick := time.Tick(interval); ; {
				select {
				case <-ctx.Done():
					return
				case <-tick:
					script.Run(ctx, p.Redis, []string{p.Key}, token, ttl)
				}
			}
		}(p.token)
		return w(ctx)
	})
}
