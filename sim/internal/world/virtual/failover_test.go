package virtual_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// What the connections from before a failover meet, while new ones reach the new primary.
func TestTheOldPrimary(t *testing.T) {
	for _, tt := range []struct {
		old, read, write, heard string
		fired                   int
	}{
		{"dies", "reset by peer", "", "EOF", 1},
		{"hangs", "timeout", "", "timeout", 2},
		{"replica", "before", "READONLY", "news", 2},
	} {
		t.Run(tt.old, func(t *testing.T) {
			var read, write, heard, fresh string
			var counted int64
			events := during(t, "failover: {lag: 10ms, old: "+tt.old+", at: 5s}", func(ctx context.Context, e strategy.Env) {
				old, sub := e.Redis.Conn(), e.Redis.Subscribe(ctx, "news")
				defer func() { _, _ = old.Close(), sub.Close() }()
				_, _ = sub.Receive(ctx)
				old.Set(ctx, "k", "before", 0)
				time.Sleep(6 * time.Second)
				counted = e.Redis.Publish(ctx, "news", "news").Val()
				heard = fmt.Sprint(sub.ReceiveTimeout(ctx, time.Second))
				read, write = old.Get(ctx, "k").String(), old.Set(ctx, "k", "old", 0).String()
				fresh = e.Redis.GetDel(ctx, "k").Val()
			})
			if !strings.Contains(read, tt.read) || !strings.Contains(write, tt.write) || !strings.Contains(heard, tt.heard) {
				t.Errorf("the old connections got %q, %q and %q; want %+v", read, write, heard, tt)
			}
			if fresh != "before" || counted != 0 || len(events[history.Fired]) != tt.fired {
				t.Errorf("the new primary has %q and %d subscribers; fired: %v", fresh, counted, events[history.Fired])
			}
		})
	}
}

// The probe tells the process's own clock from Env.Now and from Redis's clock, which begin equal.
func TestProbeSeesTheOwnClock(t *testing.T) {
	for name, tt := range map[string]struct {
		time func(context.Context, strategy.Env) any
		own  bool
	}{
		"seconds":  {func(context.Context, strategy.Env) any { return time.Now().Unix() }, true},
		"deadline": {func(_ context.Context, e strategy.Env) any { return time.Now().Add(e.Lease).UnixNano() }, true},
		"Env.Now":  {func(_ context.Context, e strategy.Env) any { return e.Now().UnixMilli() }, false},
		"TIME":     {func(ctx context.Context, e strategy.Env) any { return e.Redis.Time(ctx).Val().UnixMicro() }, false},
		"lease":    {func(_ context.Context, e strategy.Env) any { return e.Lease.Nanoseconds() }, false},
	} {
		l := fake{
			acquire: func(ctx context.Context, e strategy.Env) error {
				return e.Redis.Set(ctx, "t", tt.time(ctx, e), time.Second).Err()
			},
			release: func(context.Context, strategy.Env) error { return nil },
		}
		traits := traitsOf(t, strategyOf(l))
		if traits.OwnClock != tt.own {
			t.Errorf("%s: OwnClock is %t", name, traits.OwnClock)
		}
	}
}
