// Package processes has a lock that needs a process for each client. It avoids the kit, which is slow to compile for them.
package processes

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

var token string

func newLock(e simtest.Env) (lock.Locker, error) {
	const release = `if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0`
	tries := 0
	return &simtest.Methods{
		TryLock: simtest.Try(func(ctx context.Context) (bool, error) {
			tries++
			token = fmt.Sprint(e.Owner, tries)
			return e.Redis.SetNX(ctx, e.Key, token, e.Lease).Result()
		}),
		Unlock: func(ctx context.Context) error { return e.Redis.Eval(ctx, release, []string{e.Key}, token).Err() },
	}, nil
}

func TestLock(t *testing.T) {
	simtest.Test(t, simtest.Strategy{Name: "global-token", New: newLock}, strings.Fields(os.Getenv("SUBJECT_SCENARIOS"))...)
}
