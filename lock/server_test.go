//go:build ci

package lock_test

import (
	"context"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
)

// startServer starts a real server and returns a client of it.
func startServer(t *testing.T, program string) *redis.Client {
	g := &sentinelGroup{processes: map[string]*exec.Cmd{}}
	rdb := redis.NewClient(&redis.Options{Addr: g.start(t, program, "bind 127.0.0.1\nsave \"\"\n")})
	t.Cleanup(func() { _ = rdb.Close() })
	return rdb
}

func TestTokenUsesTheServersCompareAndDelete(t *testing.T) {
	for _, program := range append(filepath.SplitList(os.Getenv("SIMRUN_SERVERS")), testneeds.RedisServer(t)) {
		t.Run(program, func(t *testing.T) {
			ctx, rdb, w := t.Context(), startServer(t, program), &world{t: t}
			take := func() lock.Lease {
				l, _ := lock.NewToken(rdb, key) // a lock for each request
				return w.acquire(l)
			}
			w.release(take())
			stale := take()
			rdb.Del(ctx, key)
			next := take()
			w.wantErr(stale.Release(ctx), lock.ErrNotHeld)
			w.release(next)
			stats := rdb.Info(ctx, "all").Val()
			for _, name := range []string{"delex", "delifeq"} {
				if known, _ := rdb.Do(ctx, "command", "info", name).Slice(); known[0] == nil {
					continue
				}
				if !strings.Contains(stats, "cmdstat_"+name+":calls=2,") {
					t.Errorf("%s was not used twice:\n%s", name, stats)
				}
				w.wantErr(rdb.Do(ctx, "acl", "setuser", "default", "-"+name).Err(), nil)
				w.release(take()) // falls back to the script
			}
		})
	}
}

func TestCancelledRequestsLeaveNothing(t *testing.T) {
	admin := startServer(t, testneeds.RedisServer(t))
	for _, s := range withRedlock {
		t.Run(s, func(t *testing.T) {
			admin.FlushAll(t.Context())
			before := runtime.NumGoroutine()
			rdb := redis.NewClient(&redis.Options{Addr: admin.Options().Addr, PoolSize: 5})
			defer func() { _ = rdb.Close() }()
			l, _ := newLock(s, rdb, key, lock.WithLease(time.Hour))
			var requests sync.WaitGroup
			for range 100 {
				requests.Go(func() {
					for range testneeds.Size(10, 100) {
						ctx, cancel := context.WithTimeout(t.Context(), rand.N(5*time.Millisecond))
						_ = lock.Do(ctx, l, func(context.Context) error { cancel(); return nil })
						cancel()
					}
				})
			}
			requests.Wait()
			eventually(t, "no goroutine is left, and all connections are idle in the pool", func() bool {
				pool := rdb.PoolStats()
				return runtime.NumGoroutine() <= before && pool.IdleConns == pool.TotalConns && pool.PubSubStats.Active == 0
			})
			admin.Del(t.Context(), "{"+key+"}:fence")
			if keys := admin.Keys(t.Context(), "*").Val(); len(keys) > 0 {
				t.Errorf("%d keys are left, such as %s", len(keys), keys[0])
			}
		})
	}
}
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// longLock makes a lock whose lease outlasts the test, so that no expiry can hide a fault.
func longLock(t *testing.T, strategy string, rdb redis.UniversalClient, key string) lock.Locker {
	t.Helper()
	l, err := newLock(strategy, rdb, key, lock.WithLease(time.Hour))
	must(t, err)
	return l
}

// hasListener reports whether a waiter for the key has subscribed at the server.
func hasListener(ctx context.Context, server *redis.Client, key string) bool {
	return len(server.PubSubChannels(ctx, "{"+key+"}:wake:*").Val()) > 0
}

// lastCommand is a hook that keeps the arguments of the latest command.
type lastCommand struct{ args []any }

func (*lastCommand) DialHook(next redis.DialHook) redis.DialHook { return next }

func (*lastCommand) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

func (l *lastCommand) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, cmd redis.Cmder) error {
		l.args = cmd.Args()
		return next(ctx, cmd)
	}
}

func TestLateExtensionNeverShortens(t *testing.T) {
	for _, program := range append(filepath.SplitList(os.Getenv("SIMRUN_SERVERS")), testneeds.RedisServer(t)) {
		ctx, rdb, w, last := t.Context(), startServer(t, program), &world{t: t}, &lastCommand{}
		rdb.AddHook(last)
		k := longLock(t, "token", rdb, key)
		w.warm(k) // the client learns of the server's native commands
		held := w.acquire(k)
		must(t, lock.Extend(ctx, held, time.Hour))
		late := last.args
		must(t, lock.Extend(ctx, held, 9*time.Hour))
		must(t, rdb.Do(ctx, late...).Err())
		if life := rdb.PTTL(ctx, key).Val(); life < 8*time.Hour {
			t.Errorf("%s: the key lives for %v", program, life)
		}
	}
}
