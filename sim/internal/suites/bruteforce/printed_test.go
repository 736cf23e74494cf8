//go:build ci

package bruteforce

import (
	"context"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit/choose"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// needsFencing is answered with each option that a constructor can have.
var needsFencing = choose.Question{
	Work: chaos.Range{Min: time.Second, Max: 4 * time.Second}, Rollback: time.Second, Locks: lockinfo.Recommendable(),
	Thresholds: lockinfo.Thresholds{Wait: 15 * time.Second, Hang: 20 * time.Second, Data: 5 * time.Minute},
}

const printedLock = "as-printed"

// asPrinted reads the options of a lock from the Go code that is printed for it.
func asPrinted() strategy.Strategy {
	code := choose.Numbers("fenced-capped", needsFencing.Reference("fenced-capped"), 6000).Constructor
	var options []lock.Option
	for _, m := range regexp.MustCompile(`lock\.With(\w+)\((?:0, )?(\d*)(?:\*time\.(\w+))?\)`).FindAllStringSubmatch(code, -1) {
		n, _ := strconv.Atoi(m[2]) // 0 without an argument
		d := time.Duration(n) * map[string]time.Duration{"Second": time.Second, "Millisecond": time.Millisecond}[m[3]]
		options = append(options, map[string]lock.Option{
			"Lease": lock.WithLease(d), "RenewEvery": lock.WithRenewEvery(d), "MaxRenewals": lock.WithMaxRenewals(n),
			"Drift": lock.WithDrift(0, d), "ClockFences": lock.WithClockFences(),
		}[m[1]])
	}
	return strategy.Strategy{Name: printedLock, OnRequest: true, New: func(e strategy.Env) (lock.Locker, error) {
		return lock.NewFenced(e.Redis, e.Key, options...)
	}}
}

func TestThePrintedLockSurvivesARestartWithoutData(t *testing.T) {
	const restart = `name: grid
summary: Redis restarts without its data.
lease: 6s
work: 4s
faults:
  - redis-restart: {data: lost, for: 1s, on: released, nth: 6}
`
	register(printedLock)
	on := newTrial(t, design{})
	for name, refusesHolders := range map[string]bool{"fenced-capped": true, printedLock: false} {
		events, _ := on.record(name, []byte(restart))
		writes := 0
		for _, e := range events {
			if e.Kind == history.Wrote {
				writes++
			}
		}
		if (writes < 12) != refusesHolders {
			t.Errorf("%s has written in %d of 12 sections", name, writes)
		}
	}
}

func TestAnInterruptedChoiceKeepsItsCandidate(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	q := needsFencing
	q.OnCandidate = func(results.Choice) { interrupt() }
	facts, err := q.Answer(ctx, runner.Options{})
	if err != nil {
		t.Fatal(err)
	}
	r := verdict.Decide(facts, nil)
	if said := wording.ChoiceHeadline(*r.Choice); r.Verdict != results.Unknown || r.Choice.Chosen != nil || !strings.HasPrefix(said, "Not yet confirmed: fenced-capped") {
		t.Errorf("the verdict is %s, with the headline %q", r.Verdict, said)
	}
}
