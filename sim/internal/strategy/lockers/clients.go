package lockers

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

// Clients are the Redis clients of one process: one for each server, then the replica's.
type Clients []*redis.Client

// Close closes the clients.
func (clients Clients) Close() {
	for _, rdb := range clients {
		_ = rdb.Close()
	}
}

// Occupy takes all pooled connections of the clients for d, as other requests would. It does not wait for d.
func (clients Clients) Occupy(d time.Duration) {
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
