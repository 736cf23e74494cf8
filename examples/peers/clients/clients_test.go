package clients

import (
	"context"
	"crypto/rand"
	"flag"
	"os"
	"strconv"
	"testing"

	redigo "github.com/gomodule/redigo/redis"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// eval runs a script on the lock's key.
type eval func(script, token, lease string) (bool, error)

// test runs one simple lock over a library. It never closes the client: a pool's goroutines are no leak.
func test(t *testing.T, connect func(simtest.Env) (eval, error)) {
	const (
		take   = `return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and 1 or 0`
		remove = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`
	)
	build := func(e simtest.Env) (lock.Locker, error) {
		run, err := connect(e)
		token, lease := "", strconv.FormatInt(e.Lease.Milliseconds(), 10)
		return &simtest.Methods{
			TryLock: simtest.Try(func(context.Context) (bool, error) {
				token = rand.Text()
				return run(take, token, lease)
			}),
			Unlock: func(context.Context) error {
				if removed, err := run(remove, token, lease); removed || err != nil {
					return err
				}
				return lock.ErrNotHeld
			},
		}, err
	}
	scenarios := []string{"try-lock", "connection-reset"}
	if night := os.Getenv("SIMRUN_NIGHTLY"); night != "" {
		seeds := "1"
		if night == "full" {
			seeds = "20"
		}
		scenarios = nil
		if err := flag.Set("simrun.seeds", seeds); err != nil {
			t.Fatal(err)
		}
	}
	simtest.Test(t, simtest.Strategy{New: build, Like: "token", Accept: []string{"acquire-leaves-key"}}, scenarios...)
}

func TestGoRedis8(t *testing.T) {
	test(t, func(e simtest.Env) (eval, error) {
		rdb := GoRedis8(e)
		return func(script, token, lease string) (bool, error) {
			return rdb.Eval(context.Background(), script, []string{e.Key}, token, lease).Bool()
		}, nil
	})
}

func TestGoRedis6(t *testing.T) {
	test(t, func(e simtest.Env) (eval, error) {
		rdb := GoRedis6(e)
		return func(script, token, lease string) (bool, error) {
			return rdb.Eval(script, []string{e.Key}, token, lease).Bool()
		}, nil
	})
}

func TestRedigo(t *testing.T) {
	test(t, func(e simtest.Env) (eval, error) {
		pool := Redigo(e)
		return func(script, token, lease string) (bool, error) {
			conn := pool.Get()
			defer func() { _ = conn.Close() }()
			return redigo.Bool(conn.Do("EVAL", script, 1, e.Key, token, lease))
		}, nil
	})
}

func TestRueidis(t *testing.T) {
	test(t, func(e simtest.Env) (eval, error) {
		rdb, err := Rueidis(e)
		return func(script, token, lease string) (bool, error) {
			cmd := rdb.B().Eval().Script(script).Numkeys(1).Key(e.Key).Arg(token, lease).Build()
			return rdb.Do(context.Background(), cmd).AsBool()
		}, err
	})
}
