// go-zero v1.11.0: a suggestion for the documentation of failed releases
//
// A release under an ended context is not sent, and a refused release is not repeated later. Both
// return an error, as they should. But a deferred release usually has the request's context and
// drops the error, so everybody waits for the expiry.
//
// Would you accept an example that releases under context.WithoutCancel, with a timeout and a
// retry?

package upstream

import (
	"context"
	"fmt"

	"github.com/alicebob/miniredis/v2"
	"github.com/zeromicro/go-zero/core/logx"
	"github.com/zeromicro/go-zero/core/stores/redis"
)

func Example_gozeroRelease() {
	server, err := miniredis.Run()
	if err != nil {
		panic(err)
	}
	defer server.Close()
	logx.Disable()
	store := redis.MustNewRedis(redis.RedisConf{Host: server.Addr(), Type: redis.NodeType, NonBlock: true})
	lock := redis.NewRedisLock(store, "job")
	_, err = lock.Acquire()
	if err != nil {
		panic(err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_, err = lock.ReleaseCtx(ctx)
	fmt.Println("cancelled:", err != nil, "keys:", server.Keys())

	server.SetError("MISCONF unable to persist to disk")
	_, err = lock.ReleaseCtx(context.Background())
	server.SetError("")
	fmt.Println("refused:", err != nil, "keys:", server.Keys())
	// Output:
	// cancelled: true keys: [job]
	// refused: true keys: [job]
}
