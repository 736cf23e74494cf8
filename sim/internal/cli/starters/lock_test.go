//go:build ignore

// Package locktest tests our lock with simrun. It is a separate module, so it changes no dependency of ours.
package locktest

import (
	"context"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// simrun calls New once for each simulated client. Make your lock there, from e.Redis, e.Key and e.Lease.
// If your service has a lease and a renewal interval of its own, keep both. e.Lease could hide that they do not fit.
// For other methods than these, see: go doc github.com/lockchaos/simrun/sim/simtest.Methods
func TestLock(t *testing.T) {
	// "minor" accepts defects that do little harm, and "library" the known flaws of a lock library. A failing run prints what to add.
	accept := []string{"minor", "library"}
	simtest.Test(t, simtest.Strategy{Accept: accept, New: func(e simtest.Env) (lock.Locker, error) {
		l := &sample{Redis: e.Redis, Key: e.Key, Lease: e.Lease}
		return &simtest.Methods{TryLock: simtest.Try(l.TryLock), Unlock: l.Unlock}, nil
	}})
}

// sample stands in for your lock, and has defects. Delete it once the test imports yours.
type sample struct {
	Redis *redis.Client
	Key   string
	Lease time.Duration
}

func (l *sample) TryLock(ctx context.Context) (bool, error) {
	return l.Redis.SetNX(ctx, l.Key, "locked", l.Lease).Result()
}

func (l *sample) Unlock(ctx context.Context) error { return l.Redis.Del(ctx, l.Key).Err() }
