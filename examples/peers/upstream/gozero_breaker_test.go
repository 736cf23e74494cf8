// go-zero v1.11.0: the circuit breaker rejects the release of a RedisLock
//
// After other commands fail or miss their deadlines, the breaker drops some releases although Redis
// is healthy again. Everybody then waits for the expiry; safety is unaffected.
//
// Could a release bypass the breaker, or could the documentation advise a retry?

package upstream

import (
	"errors"
	"fmt"

	"github.com/alicebob/miniredis/v2"
	"github.com/zeromicro/go-zero/core/breaker"
	"github.com/zeromicro/go-zero/core/logx"
	"github.com/zeromicro/go-zero/core/stores/redis"
)

func Example_gozeroBreaker() {
	server, err := miniredis.Run()
	if err != nil {
		panic(err)
	}
	defer server.Close()
	logx.Disable()
	store := redis.MustNewRedis(redis.RedisConf{Host: server.Addr(), Type: redis.NodeType, NonBlock: true})
	var locks []*redis.RedisLock
	for i := range 20 { // the breaker rejects at random
		locks = append(locks, redis.NewRedisLock(store, fmt.Sprint("job", i)))
		_, err = locks[i].Acquire()
		if err != nil {
			panic(err)
		}
	}

	server.SetError("ERR briefly unavailable")
	for range 1000 {
		_, _ = store.Get("other")
	}
	server.SetError("")

	rejected := false
	for _, lock := range locks {
		_, err := lock.Release()
		rejected = rejected || errors.Is(err, breaker.ErrServiceUnavailable)
	}
	fmt.Println("a release was rejected:", rejected)
	// Output: a release was rejected: true
}
