package virtual_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// during calls f as the one acquire of a run with a fault. It returns the events by their kind.
func during(t *testing.T, fault string, f func(context.Context, strategy.Env)) map[history.Kind][]history.Event {
	t.Helper()
	s := scenario(t, "name: x\nsummary: y\nclients: 1\nsections: 1\nwork: 1s\nfaults:\n  - "+fault+"\n")
	l := fake{
		acquire: func(ctx context.Context, e strategy.Env) error { f(ctx, e); return nil },
		release: func(context.Context, strategy.Env) error { return nil },
	}
	events := map[history.Kind][]history.Event{}
	for _, e := range virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: strategyOf(l), Seed: 1, Record: true, Survey: true}).Events {
		events[e.Kind] = append(events[e.Kind], e)
	}
	return events
}

// A subscriber is sent four messages, a second apart, and a fault hits the second. It subscribes again
// after an error. Each word of counts is the number of subscribers that PUBLISH found.
func TestOnePublishedMessage(t *testing.T) {
	for _, tt := range []struct{ do, heard, counts string }{
		{"drop", "0@0 2@2 3@3", "1111"},
		{"reset", "0@0 error 2@2 3@3", "1111"},
		{"delay, by: 1700ms", "0@0 1@2 2@2 3@3", "1111"},
		{"half-open", "0@0 error 2@2 3@3", "1122"},
		{"half-open, by: 1500ms", "0@0 error 2@2 3@3", "1121"},
		{"half-open, open: client", "0@0", "1100"},
		{"half-open, open: client, by: 1500ms", "0@0 error 3@3", "1101"},
		{"half-open, open: both", "0@0", "1111"},
	} {
		t.Run(tt.do, func(t *testing.T) {
			var heard []string
			counts := ""
			events := during(t, "message: {do: "+tt.do+", on: published, client: A, nth: 2}", func(ctx context.Context, e strategy.Env) {
				sub := e.Redis.Subscribe(ctx, "news")
				_, _ = sub.Receive(ctx)
				begun, done := time.Now(), make(chan struct{})
				go func() {
					defer close(done)
					for {
						m, err := sub.ReceiveMessage(ctx)
						if time.Since(begun) > 4*time.Second {
							return
						} else if err != nil {
							heard = append(heard, "error")
						} else {
							heard = append(heard, fmt.Sprintf("%s@%d", m.Payload, time.Since(begun)/time.Second))
						}
					}
				}()
				for i := range 4 {
					counts += fmt.Sprint(e.Redis.Publish(ctx, "news", i).Val())
					time.Sleep(time.Second)
				}
				_ = sub.Close()
				<-done
			})
			if got := strings.Join(heard, " "); got != tt.heard || counts != tt.counts {
				t.Errorf("heard %q, and PUBLISH counted %s; want %q and %s", got, counts, tt.heard, tt.counts)
			}
			if fired := events[history.Fired]; len(fired) != 1 || fired[0].Seq != events[history.Published][1].Seq+1 {
				t.Errorf("fired %v, want once, at the second of %v", fired, events[history.Published])
			}
			if left := events[history.Residue]; len(left) > 0 {
				t.Errorf("the lock is blamed for %v", left)
			}
		})
	}
}

// A command gets only an error that Redis or a proxy could give it.
func TestOneError(t *testing.T) {
	const script = "redis.call('get', 'n') redis.call('incr', 'n') redis.call('incr', 'n') redis.call('incrby', 'n', 10) return 1"
	sends := map[string]func(context.Context, *redis.Client) error{
		"incr": func(ctx context.Context, r *redis.Client) error { return r.Incr(ctx, "n").Err() },
		"del":  func(ctx context.Context, r *redis.Client) error { return r.Del(ctx, "n").Err() },
		"eval": func(ctx context.Context, r *redis.Client) error { return r.Eval(ctx, script, nil).Err() },
		"evalsha": func(ctx context.Context, r *redis.Client) error {
			return r.EvalSha(ctx, r.ScriptLoad(ctx, script).Val(), nil).Err()
		},
		"multi": func(ctx context.Context, r *redis.Client) error {
			_, err := r.TxPipelined(ctx, func(p redis.Pipeliner) error { return p.Incr(ctx, "n").Err() })
			return err
		},
	}
	for _, tt := range []struct {
		send, fault, told string // told is empty if the fault must not fire
		applied           string
	}{
		{"incr", "command: INCR, error: OOM", "OOM", ""},
		{"incr", "command: INCR, error: NOPERM", "NOPERM", ""},
		{"incr", "command: INCR", "ERR upstream failure", ""},
		{"incr", "command: INCR, part: reply", "ERR upstream failure", "1"},
		{"incr", "command: INCR, error: NOSCRIPT", "", "1"},
		{"del", "command: DEL, error: OOM", "", ""},
		{"del", "command: DEL, error: MISCONF", "MISCONF", ""},
		{"eval", "command: EVAL, error: OOM", "OOM", ""},
		{"evalsha", "command: EVALSHA, error: NOSCRIPT", "NOSCRIPT", ""},
		{"eval", "command: EVAL, call: 1", "ERR ACL failure", ""},
		{"eval", "command: EVAL, call: 3", "", "12"}, // the same call was allowed before
		{"eval", "command: EVAL, call: 4", "ERR ACL failure", "2"},
		{"eval", "command: EVAL, call: 5", "", "12"},
		{"multi", "command: MULTI, error: OOM", "", "1"},
		{"multi", "command: MULTI", "", "1"},
		{"multi", "command: INCR", "", "1"},
		{"multi", "command: INCR, part: reply", "", "1"},
		{"multi", "command: INCR, error: OOM", "EXECABORT", ""},
		{"multi", "command: EXEC", "ERR upstream failure", ""},
		{"multi", "command: EXEC, part: reply", "ERR upstream failure", "1"},
	} {
		t.Run(tt.send+" "+tt.fault, func(t *testing.T) {
			var told, applied string
			events := during(t, "message: {do: error, on: command, "+tt.fault+"}", func(ctx context.Context, e strategy.Env) {
				if err := sends[tt.send](ctx, e.Redis); err != nil {
					told = err.Error()
				}
				applied = e.Redis.Get(ctx, "n").Val()
			})
			fired, fits := len(events[history.Fired]) == 1, tt.told != ""
			if !strings.HasPrefix(told, tt.told) || fired != fits || (told != "") != fits || applied != tt.applied {
				t.Errorf("told %q, n is %q, fired: %t; want %q and %q", told, applied, fired, tt.told, tt.applied)
			}
		})
	}
}

func TestSurveyCountsTheCallsOfAScript(t *testing.T) {
	events := during(t, "noop: {on: entered}", func(ctx context.Context, e strategy.Env) {
		e.Redis.Eval(ctx, "redis.call('get', 'n') return redis.pcall('del', 'n')", nil)
	})
	if got := events[history.Scripted]; !slices.ContainsFunc(got, func(e history.Event) bool { return e.Value == 2 && e.Detail == "get del" }) {
		t.Errorf("got %v, want the 2 calls get and del", got)
	}
}
