package virtual_test

import (
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

func TestAnEventEndsAFault(t *testing.T) {
	const head = "name: x\nsummary: y\nclients: 2\nsections: 1\nlease: 2s\nwork: 1s\nthink: 0s..100ms\nhappens: [taken-over]\nfaults:\n  - "
	for _, tt := range []struct {
		fault string
		from  history.Kind // the fault ends 200 ms after this event
		then  history.Kind // and its victim goes on with this one
		told  bool
	}{
		{"pause: {for: 1m, on: checked, until: entered, plus: 200ms}", history.Entered, history.Wrote, true},
		{"partition: {for: 1m, on: releasing, until: entered, plus: 200ms}", history.Entered, history.Released, true},
		{"message: {do: delay, by: 1m, on: unlocking, until: entered, plus: 200ms}", history.Entered, history.Released, true},
		{"message: {do: delay, by: 1m, part: reply, on: locked, until: entered, plus: 200ms}", history.Entered, history.Acquired, true},
		{"pause: {client: all, for: 1m, on: checked, until: expired, plus: 200ms}", history.Expired, history.Wrote, false},
		{"pause: {for: 200ms, on: checked, until: entered}", history.Fired, history.Wrote, false},
	} {
		t.Run(tt.fault, func(t *testing.T) {
			out := virtual.Run(bubble.In(t), engine.Job{Scenario: scenario(t, head+tt.fault), Strategy: reference("token"), Seed: 1, Record: true})
			rest := out.Events
			next := func(k history.Kind) time.Duration {
				i := slices.IndexFunc(rest, func(e history.Event) bool { return e.Kind == k })
				if i < 0 {
					t.Fatalf("no %s follows", k)
				}
				rest = rest[i:]
				return time.Duration(rest[0].At)
			}
			next(history.Fired)
			from, over, then := next(tt.from), next(history.Over), next(tt.then)
			if (over-from).Round(time.Millisecond) != 200*time.Millisecond || then-over > 10*time.Millisecond {
				t.Errorf("%s at %v, over at %v, %s at %v", tt.from, from, over, tt.then, then)
			}
			if r := out.Report; (r.Story.Missing == "") != tt.told || len(r.Findings) > 0 {
				t.Errorf("story %+v, findings %+v", r.Story, r.Findings)
			}
		})
	}
}
