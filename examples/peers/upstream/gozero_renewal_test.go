// go-zero v1.11.0: RedisLock does not renew by itself
//
// The page "Redis Lock" lists automatic renewal, so I expected a holder to keep its lock. Only
// another Acquire renews it, and a second client gets the lock during longer work.
//
// Could the page say that callers must repeat Acquire, or set SetExpire above their longest work?

package upstream

import (
	"fmt"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/zeromicro/go-zero/core/logx"
	"github.com/zeromicro/go-zero/core/stores/redis"
)

func Example_gozeroRenewal() {
	server, err := miniredis.Run()
	if err != nil {
		panic(err)
	}
	defer server.Close()
	logx.Disable()
	store := redis.MustNewRedis(redis.RedisConf{Host: server.Addr(), Type: redis.NodeType, NonBlock: true})

	fmt.Println(redis.NewRedisLock(store, "job").Acquire())
	for range 10 { // twice the default lease
		time.Sleep(100 * time.Millisecond)
		server.FastForward(100 * time.Millisecond)
	}
	fmt.Println(redis.NewRedisLock(store, "job").Acquire())
	// Output:
	// true <nil>
	// true <nil>
}
