// Package oldredsync has a lock that internal/dev/speed.sh times. go-redis v8 sends each command from a goroutine of
// its own, which makes the line of a request costly to find.
package oldredsync

import (
	"context"
	"testing"
	"time"

	redis8 "github.com/go-redis/redis/v8"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v8"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

func TestOldRedsync(t *testing.T) {
	simtest.Test(t, simtest.Strategy{
		Lease: 8 * time.Second, MaxWork: 2 * time.Second, Accept: []string{"minor", "library"},
		New: func(e simtest.Env) (lock.Locker, error) {
			client := redis8.NewClient(&redis8.Options{Addr: e.Redis.Options().Addr, Dialer: e.Redis.Options().Dialer})
			locks := redsync.New(goredis.NewPool(client))
			return &simtest.Methods{Close: client.Close, Do: func(ctx context.Context, work func(context.Context) error) error {
				mutex := locks.NewMutex(e.Key)
				if err := mutex.LockContext(ctx); err != nil {
					return err
				}
				defer func() { _, _ = mutex.UnlockContext(context.WithoutCancel(ctx)) }()
				return work(ctx)
			}}, nil
		},
	})
}
