package virtual_test

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2/proto"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// A connection that caches is told once of a change to a key that it has read, and with
// NOLOOP not of its own client's.
func TestClientSideCaching(t *testing.T) {
	for options, want := range map[string]int{"OPTOUT": 1, "OPTOUT NOLOOP": 0} {
		t.Run(options, func(t *testing.T) {
			told := -1
			acquire := func(ctx context.Context, e strategy.Env) error {
				if told >= 0 {
					return nil
				}
				c, err := e.Redis.Options().Dialer(ctx, "", "")
				if err != nil {
					return err
				}
				defer c.Close()
				hear := func(command string) string {
					if _, err := io.WriteString(c, proto.Strings(strings.Fields(command)...)); err != nil {
						t.Error(err)
					}
					_ = c.SetReadDeadline(time.Now().Add(time.Second))
					heard, _ := io.ReadAll(c) // until the deadline
					return string(heard)
				}
				hear("HELLO 3")
				if got := hear("CLIENT TRACKING ON " + options); got != "+OK\r\n" {
					t.Errorf("tracking: %q", got)
				}
				hear("GET my:" + e.Key)
				for range 2 {
					if err := e.Redis.Set(ctx, "my:"+e.Key, told, time.Minute).Err(); err != nil {
						t.Error(err)
					}
					told--
				}
				told = strings.Count(hear("PING"), "invalidate")
				return nil
			}
			s := scenario(t, "name: caches\nsummary: One client reads the key and changes it.\nclients: 1\nsections: 1\nwork: 1s\n")
			st := strategy.Strategy{
				Name: "caches", Watches: func(key string) []string { return []string{"my:" + key} },
				New: func(e strategy.Env) (lock.Locker, error) { return fake{env: e, acquire: acquire}, nil },
			}
			virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1})
			if told != want {
				t.Errorf("told %d times, want %d", told, want)
			}
		})
	}
}
