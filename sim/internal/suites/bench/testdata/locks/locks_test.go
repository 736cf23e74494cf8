// Package locks has the Go locks that internal/dev/speed.sh times. Most of the tests fail, as those of real locks do.
// It uses only the public API, so it also builds in an older checkout.
package locks

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"os"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

const release = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`

// poller asks every 100 ms, and does not renew.
type poller struct {
	simtest.Env
	token string
}

func (p *poller) lock(ctx context.Context) error {
	p.token = rand.Text()
	for {
		if won, err := p.Redis.SetNX(ctx, p.Key, p.token, p.Lease).Result(); won || err != nil {
			return err
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (p *poller) unlock(ctx context.Context) error {
	removed, err := p.Redis.Eval(ctx, release, []string{p.Key}, p.token).Bool()
	if err == nil && !removed {
		return lock.ErrNotHeld
	}
	return err
}

// lease is BENCH_LEASE in seconds, or 0 without that variable.
var lease, _ = time.ParseDuration(os.Getenv("BENCH_LEASE") + "s")

// It ignores its caller and gives up after five seconds, as many uses of redis-py's Lock do.
func TestShortWait(t *testing.T) {
	simtest.Test(t, simtest.Strategy{Lease: lease, MaxWork: 2 * time.Second, New: func(e simtest.Env) (lock.Locker, error) {
		p := &poller{Env: e}
		briefly := func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
			defer cancel()
			return p.lock(ctx)
		}
		return &simtest.Methods{Lock: briefly, Unlock: p.unlock}, nil
	}})
}

func TestPoller(t *testing.T) {
	simtest.Test(t, simtest.Strategy{Lease: lease, New: func(e simtest.Env) (lock.Locker, error) {
		p := &poller{Env: e}
		return &simtest.Methods{Lock: p.lock, Unlock: p.unlock}, nil
	}})
}

// The first holder replaces its key with one that never expires.
func TestLockOut(t *testing.T) {
	simtest.Test(t, simtest.Strategy{Lease: lease, New: func(e simtest.Env) (lock.Locker, error) {
		p := &poller{Env: e}
		unlock := func(ctx context.Context) error {
			return errors.Join(p.Redis.Set(ctx, p.Key, "data", 0).Err(), p.unlock(ctx))
		}
		return &simtest.Methods{Lock: p.lock, Unlock: unlock}, nil
	}})
}

// The locks have defects, but their whole test is measured. An older simrun has no such flag, and always runs that.
func init() { _ = flag.Set("simrun.all", "true") }

type work = func(context.Context) error

// testHandler tests a handler with the settings of the starter.
func testHandler(t *testing.T, s simtest.Strategy, handle func(context.Context, simtest.Env, work) error) {
	s.MaxWork, s.Accept = 2*time.Second, []string{"minor", "library"}
	s.Thresholds = simtest.Thresholds{Pause: 5 * time.Second, Outage: 5 * time.Second, Wait: 3 * s.Lease}
	s.New = func(e simtest.Env) (lock.Locker, error) {
		return &simtest.Methods{Do: func(ctx context.Context, w work) error { return handle(ctx, e, w) }}, nil
	}
	simtest.Test(t, s)
}

// Its key stays for ten minutes after good work.
func TestUsedOnce(t *testing.T) {
	const stays = 10 * time.Minute
	testHandler(t, simtest.Strategy{Lease: stays, Claim: true}, func(ctx context.Context, e simtest.Env, w work) error {
		if won, err := e.Redis.SetNX(ctx, e.Key, e.Owner, stays).Result(); !won {
			return errors.Join(lock.ErrNotAcquired, err)
		}
		err := w(ctx)
		if err != nil {
			e.Redis.Del(ctx, e.Key)
		}
		return err
	})
}

// Each try prepares a private key, and renames it to the lock's.
func TestRename(t *testing.T) {
	const ttl = 30 * time.Second
	testHandler(t, simtest.Strategy{Lease: ttl}, func(ctx context.Context, e simtest.Env, w work) error {
		token, tx := rand.Text(), e.Redis.TxPipeline()
		draft := "{" + e.Key + "}:" + token
		tx.Set(ctx, draft, token, ttl)
		won := tx.RenameNX(ctx, draft, e.Key)
		tx.Del(ctx, draft)
		if _, err := tx.Exec(ctx); err != nil || !won.Val() {
			return errors.Join(lock.ErrNotAcquired, err)
		}
		defer func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
			defer cancel()
			e.Redis.Eval(ctx, release, []string{e.Key}, token)
		}()
		return w(ctx)
	})
}

// The reference lock guarded waits on pub/sub.
func TestSubscriber(t *testing.T) {
	simtest.Test(t, simtest.Strategy{Lease: lease, New: func(e simtest.Env) (lock.Locker, error) {
		return lock.NewGuarded(e.Redis, e.Key, lock.WithLease(lease), lock.WithJitter(e.Jitter))
	}})
}
