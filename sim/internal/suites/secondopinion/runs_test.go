//go:build ci

package secondopinion

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/redis/go-redis/v9/logging"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

var runs = flag.Int("runs", testneeds.Size(60, 600), "runs to ask about, spread over all scenarios and locks: 2000 take a minute or two")

func TestMain(m *testing.M) {
	logging.Disable()
	os.Exit(m.Run())
}

// Runs in virtual time, of every scenario and of every lock.
func TestRuns(t *testing.T) {
	var jobs []engine.Job
	for _, s := range scenarios.Builtin() {
		for _, st := range strategy.All() {
			jobs = append(jobs, engine.Job{Scenario: s, Strategy: st, Record: true})
		}
	}
	var c comparison
	for i := range *runs {
		j := jobs[i*67%len(jobs)] // few runs see many scenarios and locks, too
		j.Seed = testneeds.FirstSeed() + uint64(i/len(jobs))
		out := virtual.Run(bubble.In(t), j)
		if out.Report.Unsupported > 0 && slices.Contains(out.Header.Happens, required.Asked) {
			continue // the lock cannot be asked, so package check leaves out the limits of leases
		}
		c.compare(t, fmt.Sprintf("%s, %s, seed %d", j.Scenario.Name, j.Strategy.Name, j.Seed), out.Events, out.Report)
	}
	c.finish(t, *runs/30)
}

// comparison counts the answers.
type comparison struct {
	breached map[string]int // by question: histories in which both see a breach
	excepted map[string]int
}

// compare asks both about a history.
func (c *comparison) compare(t *testing.T, title string, events []history.Event, r check.Report) {
	t.Helper()
	if c.breached == nil {
		c.breached, c.excepted = map[string]int{}, map[string]int{}
	}
	for _, q := range questions {
		fits := porcupine.CheckOperations(q.model, q.calls(events))
		var ours []string
		for _, v := range r.Violations {
			if slices.Contains(q.properties, v.Property) && !slices.Contains(ours, v.Property) {
				ours = append(ours, v.Property)
			}
		}
		switch agree := fits == (len(ours) == 0); {
		case agree && !fits:
			c.breached[q.name]++
			continue
		case agree:
			continue
		}
		i := slices.IndexFunc(exceptions, func(x exception) bool {
			return x.question == q.name && x.ours == (len(ours) > 0) && x.applies(events)
		})
		if i < 0 {
			t.Errorf("%s: to porcupine it is %t that the %s fits, but package check finds %v; one of them is wrong, or it is an exception to name", title, fits, q.name, ours)
			continue
		}
		c.excepted[exceptions[i].name]++
	}
}

// finish checks that there were enough breaches to compare.
func (c *comparison) finish(t *testing.T, least int) {
	t.Helper()
	for _, q := range questions {
		if c.breached[q.name] < least {
			t.Errorf("%s: only %d histories have a breach, want at least %d: too few to compare", q.name, c.breached[q.name], least)
		}
	}
	t.Logf("breaches seen by both: %v; exceptions: %v", c.breached, c.excepted)
}
