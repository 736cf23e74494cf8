package virtual_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// counted runs one section whose acquire increments a counter, while the fault happens. It
// returns what the client was told, how often Redis has counted a minute later, and how
// long the client waited for the answer.
func counted(t *testing.T, fault string, count func(context.Context, *redis.Client) *redis.IntCmd) (told string, applied int, took time.Duration) {
	t.Helper()
	s := scenario(t, "name: x\nsummary: y\nclients: 1\nsections: 1\nwork: 60s\nfaults:\n  - "+fault+"\n")
	l := fake{
		acquire: func(ctx context.Context, e strategy.Env) error {
			begun := time.Now()
			n, err := count(ctx, e.Redis).Result()
			told, took = fmt.Sprint(n), time.Since(begun)
			if err != nil {
				told = err.Error()
			}
			return nil
		},
		release: func(ctx context.Context, e strategy.Env) (err error) {
			if applied, err = e.Redis.Get(ctx, "n").Int(); errors.Is(err, redis.Nil) {
				return nil
			}
			return err
		},
	}
	fired := 0
	for _, e := range virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: strategyOf(l), Seed: 1, Record: true}).Events {
		if e.Kind == history.Fired {
			fired++
		}
	}
	if fired != 1 {
		t.Errorf("%s fired %d times, want once", fault, fired)
	}
	return told, applied, took
}

// What a client is told of one command, and how often Redis applies it. go-redis sends a
// command again that is not answered within 5 s.
func TestOneMessage(t *testing.T) {
	tests := []struct {
		fault   string
		told    string
		applied int
		waited  time.Duration // at least
	}{
		{"message: {do: drop, on: command, command: INCR}", "1", 1, 5 * time.Second},
		{"message: {do: drop, part: reply, on: command, command: INCR}", "2", 2, 5 * time.Second},
		{"message: {do: reset, on: command, command: incr}", "1", 1, 0},
		{"message: {do: reset, part: reply, on: command, command: INCR}", "2", 2, 0},
		{"message: {do: delay, by: 2s, on: command, command: INCR}", "1", 1, 2 * time.Second},
		{"message: {do: delay, by: 2s, part: reply, on: command, command: INCR}", "1", 1, 2 * time.Second},
		{"message: {do: delay, by: 10s, on: command, command: INCR}", "1", 2, 5 * time.Second}, // late, after it was given up
		{"message: {do: delay, by: 10s, part: reply, on: command, command: INCR}", "2", 2, 5 * time.Second},
		{"message: {do: duplicate, on: command, command: INCR}", "2", 2, 0},
		{"message: {do: duplicate, on: waiting}", "2", 2, 0},
		{"pause: {for: 4s, on: command, command: INCR}", "1", 1, 4 * time.Second},
		{"client-pause: {for: 2s, on: waiting}", "1", 1, 2 * time.Second},
	}
	for _, tt := range tests {
		t.Run(tt.fault, func(t *testing.T) {
			told, applied, took := counted(t, tt.fault, func(ctx context.Context, r *redis.Client) *redis.IntCmd { return r.Incr(ctx, "n") })
			if told != tt.told || applied != tt.applied {
				t.Errorf("the client was told %s, and Redis counted to %d; want %s and %d", told, applied, tt.told, tt.applied)
			}
			if took < tt.waited || took > tt.waited+time.Second {
				t.Errorf("the client waited %v, want %v", took, tt.waited)
			}
		})
	}
}

// inScript counts by a script.
func inScript(ctx context.Context, r *redis.Client) *redis.IntCmd {
	n, err := r.Eval(ctx, "redis.call('get', KEYS[1]) return redis.call('incr', KEYS[1])", []string{"n"}).Int64()
	cmd := redis.NewIntCmd(ctx)
	cmd.SetVal(n)
	cmd.SetErr(err)
	return cmd
}

// A fault finds a command by the text of the script that it calls.
func TestOneScript(t *testing.T) {
	told, applied, _ := counted(t, "message: {do: duplicate, on: command, script: call('INCR}", inScript)
	if told != "2" || applied != 2 {
		t.Errorf("the client was told %s, and Redis counted to %d; want 2 and 2", told, applied)
	}
}

// Redis refuses a command before it applies it, in its own words, and so in a script and
// in a transaction.
func TestRefusedCommands(t *testing.T) {
	plain := func(ctx context.Context, r *redis.Client) *redis.IntCmd { return r.Incr(ctx, "n") }
	queued := func(ctx context.Context, r *redis.Client) (cmd *redis.IntCmd) {
		_, _ = r.TxPipelined(ctx, func(p redis.Pipeliner) error {
			p.Incr(ctx, "n")
			cmd = p.Incr(ctx, "n")
			return nil
		})
		return cmd
	}
	tests := []struct {
		name, fault string
		count       func(context.Context, *redis.Client) *redis.IntCmd
		told        string
		applied     int
	}{
		{"plain", "refuse: {error: OOM, for: 5s, on: waiting}", plain, "OOM command not allowed when used memory > 'maxmemory'.", 0},
		{"in a script", "refuse: {error: READONLY, for: 5s, on: waiting}", inScript, "READONLY You can't write against a read only replica.", 0},
		{"in a transaction", "refuse: {error: OOM, for: 5s, on: waiting}", queued, "OOM command not allowed when used memory > 'maxmemory'.", 0},
		{"at the door", "refuse: {error: NOAUTH, for: 5s, on: waiting}", inScript, "NOAUTH Authentication required.", 0},
		{"by name", "refuse: {error: MISCONF, commands: [EVAL, DEL], for: 5s, on: waiting}", inScript, "MISCONF Redis is configured to save", 0},
		{"the end of a transaction", "refuse: {error: BUSY, commands: exec, for: 5s, on: waiting}", queued, "BUSY Redis is busy running a script.", 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			told, applied, _ := counted(t, tt.fault, tt.count)
			if len(told) < len(tt.told) || told[:len(tt.told)] != tt.told || applied != tt.applied {
				t.Errorf("the client was told %q, and Redis counted to %d; want %q and %d", told, applied, tt.told, tt.applied)
			}
		})
	}
}
