// Package clients connects other Redis libraries to simrun. Copy the function for your library,
// and call it in your strategy's New. simrun needs only the dialer: take the timeouts and the other
// options from your service.
package clients

import (
	"context"
	"crypto/tls"
	"net"
	"time"

	redis6 "github.com/go-redis/redis"
	redis8 "github.com/go-redis/redis/v8"
	redigo "github.com/gomodule/redigo/redis"
	"github.com/redis/rueidis"

	"github.com/lockchaos/simrun/sim/simtest"
)

const timeout = 5 * time.Second

// GoRedis8 returns a client of go-redis v8. Its pause between retries is fixed, because v8 draws
// the jitter from a generator that simrun cannot seed.
func GoRedis8(e simtest.Env) *redis8.Client {
	o := e.Redis.Options()
	return redis8.NewClient(&redis8.Options{
		Addr: o.Addr, Dialer: o.Dialer, ReadTimeout: timeout,
		MinRetryBackoff: 16 * time.Millisecond, MaxRetryBackoff: 16 * time.Millisecond,
	})
}

// GoRedis6 returns a client of go-redis v6.
func GoRedis6(e simtest.Env) *redis6.Client {
	o := e.Redis.Options()
	dial := func() (net.Conn, error) { return o.Dialer(context.Background(), "tcp", o.Addr) }
	return redis6.NewClient(&redis6.Options{Addr: o.Addr, Dialer: dial, ReadTimeout: timeout})
}

// Redigo returns a pool of redigo.
func Redigo(e simtest.Env) *redigo.Pool {
	o := e.Redis.Options()
	return &redigo.Pool{MaxIdle: 3, Dial: func() (redigo.Conn, error) {
		return redigo.Dial("tcp", o.Addr, redigo.DialContextFunc(o.Dialer), redigo.DialReadTimeout(timeout))
	}}
}

// Rueidis returns a client of rueidis.
func Rueidis(e simtest.Env) (rueidis.Client, error) {
	o := e.Redis.Options()
	return rueidis.NewClient(rueidis.ClientOption{
		InitAddress: []string{o.Addr},
		DialCtxFn: func(ctx context.Context, addr string, _ *net.Dialer, _ *tls.Config) (net.Conn, error) {
			return o.Dialer(ctx, "tcp", addr)
		},
		ForceSingleClient: true, // otherwise rueidis mistakes miniredis for a cluster
		DisableCache:      true, // the simulated Redis lacks CLIENT TRACKING OPTIN
		PipelineMultiplex: -1,   // otherwise it picks a connection at random, and a seed does not replay
	})
}
