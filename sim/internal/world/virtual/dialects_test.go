package virtual_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// ringing releases and leaves a signal. Its first write needs no memory; its second does.
const ringing = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('del', KEYS[2]) redis.call('rpush', KEYS[2], 1) redis.call('expire', KEYS[2], 5)
return redis.call('del', KEYS[1])`

func ring(ctx context.Context, e strategy.Env, token string) error {
	return e.Redis.Eval(ctx, ringing, []string{e.Key, e.Key + ":bell"}, token).Err()
}

// blockingLock waits for that signal by BLPOP.
var blockingLock = strategy.Strategy{Name: "waits by BLPOP", New: func(e strategy.Env) (lock.Locker, error) {
	p := &polling{e: e, try: func(ctx context.Context, token string) (bool, error) {
		if won, err := takeNX(ctx, e.Redis, e, token); won || err != nil {
			return won, err
		}
		if err := e.Redis.BLPop(ctx, 2*time.Second, e.Key+":bell").Err(); err != nil && !errors.Is(err, redis.Nil) {
			return false, err
		}
		return takeNX(ctx, e.Redis, e, token)
	}}
	return acquirer(func(ctx context.Context) (lock.Lease, error) {
		held, err := p.Acquire(ctx)
		if err != nil {
			return nil, err
		}
		l := held.(pollingLease)
		l.release = func(ctx context.Context) error { return ring(ctx, e, l.token) }
		return l, nil
	}), nil
}}

func TestABlockingLockReplays(t *testing.T) {
	s := scenario(t, "name: x\nsummary: y\nclients: 8\nsections: 2\nwork: 100ms..1s")
	for _, seed := range testneeds.Seeds(2, 100) {
		j := engine.Job{Scenario: s, Strategy: blockingLock, Seed: seed + 1, Record: true}
		first, _ := recorded(t, j)
		if again, _ := recorded(t, j); !bytes.Equal(first, again) || !bytes.Contains(first, []byte("blpop")) {
			a, b := firstDifference(first, again)
			t.Fatalf("seed %d: nobody blocked, or the replay differs:\n%s\n%s", j.Seed, a, b)
		}
	}
}

// Whether a refusal strands the key depends on the release and on the server.
func TestRefusedReleases(t *testing.T) {
	releases := map[string]func(context.Context, strategy.Env, string) error{
		"script": ring,
		"DELEX": func(ctx context.Context, e strategy.Env, token string) error {
			return e.Redis.Do(ctx, "DELEX", e.Key, "IFEQ", token).Err()
		},
		"DELIFEQ": func(ctx context.Context, e strategy.Env, token string) error {
			return e.Redis.Do(ctx, "DELIFEQ", e.Key, token).Err()
		},
		"SET IFEQ": func(ctx context.Context, e strategy.Env, token string) error {
			return e.Redis.Do(ctx, "SET", e.Key, token, "IFEQ", token, "PX", 1).Err()
		},
		"MULTI": func(ctx context.Context, e strategy.Env, _ string) error {
			_, err := e.Redis.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Del(ctx, e.Key).Err() })
			return err
		},
	}
	for _, c := range []struct {
		release, redis, refusal string
		orphan                  bool
	}{
		{"DELEX", "", "MISCONF", true},
		{"DELEX", "", "OOM", false},
		{"DELEX", "7.2", "", true},
		{"DELIFEQ", "", "", false},
		{"DELIFEQ", "valkey", "READONLY", true},
		{"DELIFEQ", "8", "", true},
		{"SET IFEQ", "", "", false},
		{"SET IFEQ", "7.2", "", true},
		{"MULTI", "7.2", "OOM", true},
		{"MULTI", "8", "OOM", false},
		{"MULTI", "valkey", "OOM", false},
		{"script", "", "OOM", false},
		{"script", "", "MISCONF", true},
	} {
		text := "name: x\nsummary: y\nclients: 2\nsections: 1\nwork: 1s\nbounds: {orphan: 10s}\n"
		if c.redis != "" {
			text += "redis: " + c.redis + "\n"
		}
		if c.refusal != "" {
			text += "faults:\n  - refuse: {error: " + c.refusal + ", for: 2s, on: releasing}\n"
		}
		st := one(func(e strategy.Env) lock.Locker {
			return releasedBy(e, func(ctx context.Context, token string) error { return releases[c.release](ctx, e, token) })
		})
		r := virtual.Run(bubble.In(t), engine.Job{Scenario: scenario(t, text), Strategy: st, Seed: 1}).Report
		orphan := slices.ContainsFunc(r.Violations, func(v check.Violation) bool { return v.Property == "orphan" })
		if orphan != c.orphan || r.Unknown != "" {
			t.Errorf("%+v: orphan is %t, unknown for %q", c, orphan, r.Unknown)
		}
	}
}

func TestWhatTheServerLacksIsNotBlamedOnTheLock(t *testing.T) {
	for want, command := range map[string][]any{
		`option "KEEPREF" of XADD`: {"XADD", "s", "KEEPREF", "*", "a", 1},
		`command "XGROUP SETID"`:   {"XGROUP", "SETID", "s", "g", 0},
		`command "SPUBLISH"`:       {"EVAL", "return redis.call('spublish', 'c', 1)", 0},
		"library cmsgpack":         {"EVAL", "return cmsgpack.pack(1)", 0},
		"":                         {"SET", "k", "v", "NX", "XX"}, // the lock's own mistake
	} {
		st := one(func(e strategy.Env) lock.Locker {
			return releasedBy(e, func(ctx context.Context, _ string) error { return e.Redis.Do(ctx, command...).Err() })
		})
		s := scenario(t, "name: x\nsummary: y\nclients: 2\nsections: 1\nwork: 1s\nbounds: {orphan: 10s}")
		r := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1}).Report
		if blamed := len(r.Violations) > 0; blamed != (want == "") || !strings.Contains(r.Unknown, want) {
			t.Errorf("%v: %d violations, unknown for %q, want %q", command, len(r.Violations), r.Unknown, want)
		}
	}
}
