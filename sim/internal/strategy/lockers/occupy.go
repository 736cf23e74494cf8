package lockers

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Occupy takes all pooled connections of the clients for d, as other requests would. It does not wait for d.
func Occupy(clients []*redis.Client, d time.Duration) {
	back := time.Now().Add(d)
	ctx, cancel := context.WithDeadline(context.Background(), back)
	defer cancel()
	for _, rdb := range clients {
		for range rdb.Options().PoolSize {
			conn := rdb.Conn()
			err := conn.Ping(ctx).Err() // takes the connection
			back = back.Add(1009 * time.Nanosecond)
			if err != nil || !time.Now().Before(back) { // the rest is busy already, or Redis is away
				_ = conn.Close()
				break
			}
			time.AfterFunc(time.Until(back), func() { _ = conn.Close() })
		}
	}
}
