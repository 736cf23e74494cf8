package virtual_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

func TestASendHasItsEndAtTheClient(t *testing.T) {
	for _, tt := range []struct {
		setting       string
		kind          history.Kind
		name, outcome string
		after         time.Duration // from the start of the release
	}{
		{"", history.Command, "evalsha", "", 0},
		{"faults: [message: {do: drop, part: reply, on: command, command: EVALSHA}]", history.Command, "evalsha", history.TimedOut, 5 * time.Second},
		{"faults: [message: {do: reset, part: reply, on: command, command: EVALSHA}]", history.Command, "evalsha", history.ConnectionFailed, 0},
		{"faults: [client-pause: {on: checked, for: 7s}]", history.Command, "evalsha", history.TimedOut, 5 * time.Second},
		{"faults: [partition: {mode: drop, on: releasing, for: 1m}]", history.Undelivered, "evalsha", history.TimedOut, 5 * time.Second},
		{"faults: [redis-restart: {data: kept, on: checked, for: 1m}]", history.Undelivered, "evalsha", history.ConnectionFailed, 0},
		{"faults: [redis-restart: {data: kept, on: checked, for: 1m}]", history.Undelivered, history.Dialing, history.ConnectionFailed, 0},
	} {
		s := scenario(t, "name: x\nsummary: X.\nclients: 1\nsections: 1\nwork: 1s\n"+tt.setting)
		events := eventsOf(t, "token", s)
		releasing := events[slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Releasing })]
		i := slices.IndexFunc(events, func(e history.Event) bool { return e.Call == history.InRelease && e.Detail == tt.name })
		if i < 0 {
			t.Errorf("%s: the release has no %s", tt.setting, tt.name)
			continue
		}
		e := events[i]
		took := time.Duration(e.Ended + e.Answered - releasing.At).Round(time.Second)
		if e.Kind != tt.kind || e.Outcome != tt.outcome || took != tt.after || events[e.Of-1].Kind != history.Waiting {
			t.Errorf("%s: got %+v, want %s that ends as %q after %v", tt.setting, e, tt.kind, tt.outcome, tt.after)
		}
		if isHit := e.Faults+e.ReplyFaults != ""; isHit != (len(s.Faults) > 0) {
			t.Errorf("%s: wrong faults in %+v", tt.setting, e)
		}
	}
}

func TestACalmRunHasDeadlinesAndLosesNothing(t *testing.T) {
	for _, e := range eventsOf(t, "guarded", scenario(t, "name: x\nsummary: X.\nclients: 2\nsections: 2\nwork: 1s\nwait: 7s")) {
		if e.Kind == history.Undelivered || e.Outcome != "" {
			t.Errorf("a send has failed: %+v", e)
		}
		if allowed := time.Duration(e.Deadline - e.At); e.Kind == history.Waiting && allowed != 7*time.Second {
			t.Errorf("an acquire has %v, want 7s", allowed)
		}
	}
}

func TestAReleaseThatNeverLeavesItsClientHasOneEvent(t *testing.T) {
	for outcome, timeout := range map[string]time.Duration{history.TimedOut: 0, history.Cancelled: time.Hour} {
		newLock := releasing(func(ctx context.Context, e strategy.Env) error {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			cancel()
			e.Redis.Del(ctx, e.Key)
			return e.Redis.Del(ctx, e.Key).Err()
		})
		st := strategy.Strategy{Name: outcome, New: func(e strategy.Env) (lock.Locker, error) { return newLock(e), nil }}
		s := scenario(t, "name: x\nsummary: X.\nclients: 1\nsections: 1\nwork: 1s")
		events := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true}).Events
		lost := slices.DeleteFunc(events, func(e history.Event) bool { return e.Kind != history.Undelivered })
		if len(lost) != 1 || lost[0].Detail != "del" || lost[0].Keys != "1" || lost[0].Sent != 0 || lost[0].Outcome != outcome {
			t.Errorf("got %+v, want one unsent DEL of the key that ends as %s", lost, outcome)
		}
	}
}
