package proxy_test

import (
	"context"
	"fmt"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/redis/proxy"
)

// A client's commands on the watched key, seen from the proxy.
func Example() {
	ctx := context.Background()
	server, err := miniredis.Run()
	if err != nil {
		fmt.Println(err)
		return
	}
	defer server.Close()
	admin := redis.NewClient(&redis.Options{Addr: server.Addr()})
	defer func() { _ = admin.Close() }()

	look := func(when string) func(client, name string) {
		return func(client, name string) {
			fmt.Printf("%s %s of %s: %q\n", when, name, client, admin.Get(ctx, "lock").Val())
		}
	}
	way, err := proxy.New("A", server.Addr, proxy.Options{
		Keys:    []string{"lock"},
		Serial:  proxy.NewSerializer(), // shared by the proxies of all clients
		Before:  look("before"),
		After:   look("after"),
		Command: func(client, name string, args []string, site string) {},
		Strange: func(err error) { fmt.Println(err) },
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = way.Close() }()

	client := redis.NewClient(&redis.Options{Addr: way.Addr()})
	defer func() { _ = client.Close() }()
	client.SetNX(ctx, "lock", "token", 0)
	client.Del(ctx, "lock")
	// Output:
	// before set of A: ""
	// after set of A: "token"
	// before del of A: "token"
	// after del of A: ""
}
