package worker

import (
	"context"
	"strings"
	"sync"
	"testing"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/redis/proxy"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

func TestTheProxyLearnsWhereEachCommandComesFrom(t *testing.T) {
	var sites sync.Map
	p, err := proxy.New("A", miniredis.RunT(t).Addr, proxy.Options{
		Command: func(_, name string, _ []string, site string) { sites.Store(name, site) },
		Strange: func(err error) { t.Error(err) },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	var release releaseSite
	o := redisOptions(&Config{Scale: 1}, p.Addr())
	announceSites(o)
	o.Limiter = &release
	rdb := redis.NewClient(o)
	defer rdb.Close()

	long := strings.Repeat("x\r\n", 100_000) // takes several writes
	if got, err := rdb.Echo(t.Context(), long).Result(); got != long {
		t.Fatalf("a long command has changed: %v", err)
	}
	l, _ := lock.NewNaive(rdb, "key")
	held, err := l.Acquire(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	released := release.during(func() { _ = held.Release(t.Context()) })
	if deleted, _ := sites.Load("del"); deleted != released || !strings.Contains(released, "lock/naive.go:") {
		t.Errorf("the proxy saw the release at %q, and the worker at %q", deleted, released)
	}
}

func TestOnlyARepeatedGoroutineIsALeak(t *testing.T) {
	s := &server{threads: make([]*engine.Holder, 1), keys: 1, atStart: goroutineIDs()}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	for _, isLeak := range []bool{false, true} {
		kit.StartGoroutine(ctx)
		if got := s.leaked(); strings.Contains(got, "kit.StartGoroutine") != isLeak {
			t.Errorf("want a leak: %t, got %q", isLeak, got)
		}
	}
}
