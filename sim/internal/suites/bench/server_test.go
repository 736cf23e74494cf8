//go:build ci

package bench

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/redis/redisserver"
)

// antirez: without a disk, a few servers handle hundreds of thousands of locks a second. Each server
// sees every lock, so one server's rate bounds Redlock's. The pipeline stands for many clients.
func BenchmarkOneServer(b *testing.B) {
	const batch = 1000
	ctx := context.Background()
	server, err := redisserver.Open(ctx, "redis-server", redisserver.Options{})
	if err != nil {
		b.Skip(err)
	}
	defer server.Close()
	rdb := redis.NewClient(server.Options())
	defer rdb.Close()
	release := rdb.ScriptLoad(ctx, "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])").Val()
	for b.Loop() {
		pipe := rdb.Pipeline()
		for i := range batch {
			key := strconv.Itoa(i)
			pipe.SetNX(ctx, key, "token", time.Minute)
			pipe.EvalSha(ctx, release, []string{key}, "token")
		}
		if _, err := pipe.Exec(ctx); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.N*batch)/b.Elapsed().Seconds(), "locks/s")
}
