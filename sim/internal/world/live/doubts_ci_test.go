//go:build ci

package live

import (
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
)

func TestAJumpIsInDoubtIfTheLockReadsARealClock(t *testing.T) {
	t.Parallel()
	testneeds.RedisServer(t)
	const readsTime, other = "return redis.call('TIME')", "return 1"
	for name, tt := range map[string]struct {
		server, ran, noted string // noted is empty for a script that only the server knows
		jumps, want        bool
	}{
		"a real clock":           {redisserver.RedisServer, readsTime, readsTime, true, true},
		"an unknown script":      {redisserver.RedisServer, readsTime, "", true, true},
		"another unknown one":    {redisserver.RedisServer, other, "", true, false},
		"only a neighbour reads": {redisserver.RedisServer, readsTime, other, true, false},
		"no jump":                {redisserver.RedisServer, readsTime, readsTime, false, false},
		"a clock that can move":  {redisserver.Miniredis, readsTime, readsTime, true, false},
	} {
		server, err := redisserver.Open(t.Context(), tt.server, redisserver.Options{})
		if err != nil {
			t.Fatal(err)
		}
		rdb := redis.NewClient(server.Options())
		if err := rdb.Eval(t.Context(), tt.ran, nil).Err(); err != nil {
			t.Error(err)
		}
		var w timeWatch
		w.note(history.Event{Kind: history.Command, Detail: "evalsha", Text: tt.noted})
		w.hasJumped.Store(tt.jumps)
		if err := w.err(server); (err != nil) != tt.want {
			t.Errorf("%s: got %v", name, err)
		}
		_, _ = rdb.Close(), server.Close()
	}
}
