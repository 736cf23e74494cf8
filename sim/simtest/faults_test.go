package simtest_test

import (
	"context"
	"crypto/rand"
	"maps"
	"math"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

func init() { maps.Copy(shapes, faultShapes) }

func wholeSeconds(p *plain) *simtest.Methods {
	p.Lease = p.Lease.Truncate(time.Second)
	return p.methods()
}

// timed cuts its lease to whole seconds, and stops its holder after nine tenths of the lease that it trusts.
func timed(p *plain, trusted time.Duration) *simtest.Methods {
	p.Lease = p.Lease.Truncate(time.Second)
	return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) error {
		sent := time.Now()
		if won, err := p.try(ctx); !won {
			return err
		}
		held, end := context.WithDeadline(ctx, sent.Add(trusted*9/10))
		defer end()
		_ = work(held)
		return p.unlock(ctx)
	}}
}

// readsBack writes its token if the key is free, and enters if the token is still there after a pause.
func readsBack(p *plain) *simtest.Methods {
	return &simtest.Methods{Unlock: p.unlock, TryLock: simtest.Try(func(ctx context.Context) (bool, error) {
		if n, err := p.Redis.Exists(ctx, p.Key).Result(); n > 0 || err != nil {
			return false, err
		}
		p.Redis.Set(ctx, p.Key, p.token, p.Lease)
		time.Sleep(time.Millisecond)
		return p.Redis.Get(ctx, p.Key).Val() == p.token, nil
	})}
}

// cleansUp draws a token for each acquire. After a failure it releases its own token, or the holder's.
func cleansUp(p *plain, own bool) *simtest.Methods {
	var holder atomic.Pointer[plain]
	return &simtest.Methods{
		Shared: true,
		Unlock: func(ctx context.Context) error { return holder.Load().unlock(ctx) },
		Lock: func(ctx context.Context) error {
			mine := &plain{p.Env, rand.Text(), p.poll}
			err := mine.lock(ctx)
			switch {
			case err == nil:
				holder.Store(mine)
			case own:
				_ = mine.unlock(ctx)
			case holder.Load() != nil:
				_ = holder.Load().unlock(ctx)
			}
			return err
		},
	}
}

func guarded(e simtest.Env) (lock.Locker, error) { return guardedFor(e.Lease)(e) }

var faultShapes = map[string]shape{
	"whole-seconds": {
		strategy: simtest.Strategy{Like: "guarded"}, build: wholeSeconds, scenarios: "odd-lease",
		once: []string{"lease-rounded-down: ", "int(math.Ceil(e.Lease.Seconds()))"},
	},
	"whole-seconds-rounded-up": {
		build: func(p *plain) *simtest.Methods {
			p.Lease = time.Duration(math.Ceil(p.Lease.Seconds())) * time.Second
			return wholeSeconds(p)
		},
		scenarios: "odd-lease", passes: true, never: "lease-rounded-down",
	},
	"whole-seconds-like-token": {
		build: wholeSeconds, scenarios: "odd-lease", passes: true, golden: true,
	},
	"whole-seconds-trusts-the-rest": {
		strategy:  simtest.Strategy{Like: "guarded"},
		build:     func(p *plain) *simtest.Methods { return timed(p, p.Lease) },
		scenarios: "odd-lease", once: []string{"lease-rounded-down: "}, golden: true,
	},
	"whole-seconds-in-time": {
		build:     func(p *plain) *simtest.Methods { return timed(p, p.Lease.Truncate(time.Second)) },
		scenarios: "odd-lease check-then-delete", passes: true, part: true, never: "Accepted: lease-rounded-down",
	},
	"reads-back":         {build: readsBack, scenarios: "distant-redis", once: []string{"non-atomic-acquire: "}},
	"cleans-up-for-all":  {build: func(p *plain) *simtest.Methods { return cleansUp(p, false) }, scenarios: "shared-outage", once: []string{"waiter-deletes-key: "}},
	"cleans-up-its-own":  {build: func(p *plain) *simtest.Methods { return cleansUp(p, true) }, scenarios: "shared-outage", passes: true, part: true},
	"sound-in-all-three": {strategy: simtest.Strategy{Like: "guarded", New: guarded}, scenarios: "odd-lease distant-redis shared-outage", passes: true, golden: true},
}
