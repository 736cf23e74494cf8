package gotest

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

func TestProgressEstimatesTheRest(t *testing.T) {
	for _, hasFailed := range []bool{false, true} {
		var now time.Time
		whole := &pipeline.Test{Plan: runner.Plan{Scenarios: []runner.Input{{}}, Sweep: []string{"mine"}}, Sizes: pipeline.Sizes{Guarantee: true}}
		p := newProgress(whole, func() time.Time { return now })
		want := func(got, want string) {
			t.Helper()
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		want(p.line(), "in the scenarios, 0 %")
		want(p.timeoutAdvice(), "no stage has passed; raise -timeout")

		now = now.Add(time.Minute)
		p.reach(40, 80)
		want(p.line(), "in the scenarios, 50 %; about 6 min left")

		now = now.Add(time.Minute)
		take := p.begin(sweepStage, hasFailed)
		now = now.Add(8 * time.Minute)
		take(runner.Progress{Ran: 500, Runs: 1000})
		want(p.line(), "in the sweep, 50 %; about 10 min left")
		passed := map[bool]string{false: "the lock has passed the scenarios", true: "no stage has passed"}[hasFailed]
		want(p.timeoutAdvice(), passed+"; the test needs about 20 min at this pace, so pass -timeout 42m")
	}
}
