//go:build ci

package live_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// ownRedis starts a server, and a session that knows only its address.
func ownRedis(t *testing.T) (redisserver.Server, *live.Session) {
	t.Helper()
	testneeds.RedisServer(t)
	server, err := redisserver.Open(t.Context(), redisserver.RedisServer, redisserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	session, err := live.Open(t.Context(), live.Options{Redis: server.Addr(), Shared: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = session.Close() })
	return server, session
}

// twoHolds is a job in which two clients hold a sound lock once each.
func twoHolds(t *testing.T, faults string, listen func(*history.Event)) engine.Job {
	t.Helper()
	s, err := scenarios.Parse("two.yaml", []byte("name: two\nsummary: Two holds.\nclients: 2\nsections: 1\nwork: 8s\n"+faults))
	if err != nil {
		t.Fatal(err)
	}
	st, _ := strategy.Lookup("watchdog")
	return engine.Job{Scenario: s, Strategy: st, Seed: 1, Listen: listen}
}

func TestAClockJumpNeitherScansNorChangesOtherKeys(t *testing.T) {
	t.Parallel()
	server, session := ownRedis(t)
	rdb, ctx := redis.NewClient(server.Options()), t.Context()
	defer rdb.Close()
	var foreign []string
	for i := range 2000 {
		foreign = append(foreign, fmt.Sprint("cart:", i))
		if err := rdb.Set(ctx, foreign[i], "x", time.Hour).Err(); err != nil {
			t.Fatal(err)
		}
	}
	searches := func() []string {
		return regexp.MustCompile(`cmdstat_(scan|keys):calls=\d+`).FindAllString(rdb.Info(ctx, "commandstats").Val(), -1)
	}
	var before, after []string
	var proof string
	job := twoHolds(t, "faults:\n  - clock-jump: {by: 1h, on: entered}\n", func(e *history.Event) {
		if e.Kind == history.Command && before == nil {
			before = searches()
		} else if e.Kind == history.Fired && after == nil {
			after, proof = searches(), e.Detail
		}
	})
	err := rdb.Watch(ctx, func(tx *redis.Tx) error { // EXEC fails if a value or a TTL has changed
		if _, err := session.Run(ctx, job); err != nil {
			return err
		}
		_, err := tx.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Ping(ctx).Err() })
		return err
	}, foreign...)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(proof, "clock stepped") || !slices.Equal(before, after) {
		t.Errorf("the jump has the proof %q; searches before it: %q, after it: %q", proof, before, after)
	}
}

func TestARestartOfYourOwnRedisMakesTheRunUnknown(t *testing.T) {
	t.Parallel()
	server, session := ownRedis(t)
	restarted := false
	out, err := session.Run(t.Context(), twoHolds(t, "", func(e *history.Event) {
		if e.Kind != history.Entered || restarted {
			return
		}
		restarted = true // only once, so that a repeat would pass
		if _, err := server.Stop(t.Context(), false); err != nil {
			t.Error(err)
		}
		if _, err := server.Start(t.Context()); err != nil {
			t.Error(err)
		}
	}))
	if err != nil {
		t.Fatal(err)
	}
	isRestart := func(f check.Finding) bool {
		return f.Class == check.Unwatched && strings.Contains(f.Detail, "restarted")
	}
	if r := out.Report; !slices.ContainsFunc(r.Findings, isRestart) || r.Unknown == "" || len(r.Violations) > 0 {
		t.Errorf("unknown %q, findings %+v, violations %+v", r.Unknown, r.Findings, r.Violations)
	}
}

func TestAnEvictionOnYourOwnRedisMakesTheRunUnknown(t *testing.T) {
	t.Parallel()
	server, session := ownRedis(t)
	rdb, ctx := redis.NewClient(server.Options()), t.Context()
	defer rdb.Close()
	evicted := false
	out, err := session.Run(ctx, twoHolds(t, "", func(e *history.Event) {
		if e.Kind != history.Entered || evicted {
			return
		}
		evicted = true // only once, so that a repeat would pass
		for _, setting := range [][2]string{{"maxmemory-policy", "volatile-ttl"}, {"maxmemory", "1"}, {"maxmemory", "0"}} {
			if err := rdb.ConfigSet(ctx, setting[0], setting[1]).Err(); err != nil {
				t.Error(err)
			}
		}
	}))
	if err != nil {
		t.Fatal(err)
	}
	if r := out.Report; !strings.Contains(r.Unknown, "evicted") || len(r.Violations) > 0 {
		t.Errorf("unknown %q, findings %+v, violations %+v", r.Unknown, r.Findings, r.Violations)
	}
}
