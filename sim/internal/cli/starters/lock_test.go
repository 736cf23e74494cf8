//go:build ignore

// Package locktest tests our lock with simrun. It is a separate module, so it changes no dependency of ours.
// Edit the two numbered places. After you add an import, run go mod tidy.
//
// Give each Redis client e.Redis, and replace other services with fakes. A write to a real server is not sent, and
// makes the test unknown.
package locktest

import (
	"context"
	"crypto/rand"
	"errors"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// 1. Put in the numbers of your service.
const (
	lease   = 30 * time.Second // the TTL of the lock's key
	maxWork = 2 * time.Second  // the longest time for which you work under the lock
)

// What you need: one holder through such a pause or outage, and no longer wait after a crash.
var thresholds = simtest.Thresholds{Pause: 5 * time.Second, Outage: 5 * time.Second, Wait: 90 * time.Second}

func TestLock(t *testing.T) {
	simtest.Test(t, simtest.Strategy{
		Lease:      lease,
		MaxWork:    maxWork,
		Thresholds: thresholds,
		Accept:     []string{"minor", "library"}, // defects that do little harm, and known flaws of lock libraries; a failing test prints what else you can accept
		// simrun calls New once for each simulated client.
		// For other methods than Do, see: go doc github.com/lockchaos/simrun/sim/simtest.Methods
		New: func(e simtest.Env) (lock.Locker, error) {
			return &simtest.Methods{
				Shared: true, // the requests of a process share what you make in New; with false, each gets its own
				Do: func(ctx context.Context, work func(context.Context) error) error {
					return withLock(ctx, e.Redis, e.Key, work)
				},
			}, nil
		},
	})
}

func withLock(ctx context.Context, rdb *redis.Client, key string, work func(context.Context) error) error {
	// 2. Replace these lines with those of your handler. Return an error if you do not get the lock. work may fail too.
	token := rand.Text()
	if won, err := rdb.SetNX(ctx, key, token, lease).Result(); !won {
		return errors.Join(errors.New("the lock is not acquired"), err)
	}
	defer func() { // if the release fails, the key expires
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		rdb.Eval(ctx, "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])", []string{key}, token)
	}()
	return work(ctx)
}
