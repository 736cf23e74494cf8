package rightuse

import (
	"context"
	"flag"
	"strings"
	"testing"

	"github.com/bsm/redislock"
	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

var scenarios = flag.String("scenarios", "failed-work cancelled-release", "the scenarios to run; none means the default test")

func test(t *testing.T, do func(context.Context, simtest.Env, Work) error) {
	simtest.Test(t, simtest.Strategy{
		Accept: []string{"minor", "library"},
		New: func(e simtest.Env) (lock.Locker, error) {
			return &simtest.Methods{Do: func(ctx context.Context, work Work) error { return do(ctx, e, work) }}, nil
		},
	}, strings.Fields(*scenarios)...)
}

func TestRedsync(t *testing.T) {
	test(t, func(ctx context.Context, e simtest.Env, work Work) error {
		return WithRedsync(ctx, redsync.New(goredis.NewPool(e.Redis)), e.Key, e.Lease, work)
	})
}

func TestRedislock(t *testing.T) {
	test(t, func(ctx context.Context, e simtest.Env, work Work) error {
		return WithRedislock(ctx, redislock.New(e.Redis), e.Key, e.Lease, work)
	})
}
