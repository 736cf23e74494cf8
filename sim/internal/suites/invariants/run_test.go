//go:build ci

package invariants

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// Runs are cheapest as in simrun's children: on one thread, with few collections.
func TestMain(m *testing.M) {
	debug.SetGCPercent(400)
	runtime.GOMAXPROCS(1)
	os.Exit(m.Run())
}

// probed keeps the traits of each lock, because a probe costs more than a trial.
var probed = map[string]*history.Traits{}

// run runs one seed of the trial. It skips the test if the run is too little evidence.
func (c trial) run(t *testing.T, seed uint64) check.Report {
	t.Helper()
	lock, err := lockspec.Parse("lock.yaml", []byte(c.spec()))
	if err != nil {
		t.Fatalf("%v\n%s", err, c.spec())
	}
	scenario, err := scenarios.Parse("drawn.yaml", []byte(c.scenario()))
	if err != nil {
		t.Fatalf("%v\n%s", err, c.scenario())
	}
	run := func(j engine.Job) engine.Outcome { return virtual.Run(bubble.In(t), j) }
	if probed[c.lock] == nil {
		probed[c.lock] = probe.Run(lock, run)
	}
	report := run(engine.Job{Scenario: scenario, Strategy: lock, Seed: seed, Traits: probed[c.lock]}).Report
	if report.Unknown != "" {
		t.Skip(report.Unknown)
	}
	return report
}

// replay says how to see a run of the trial with the program.
func (c trial) replay(seed uint64) string {
	return fmt.Sprintf("simrun drawn.yaml -strategy lock.yaml -seed %d\n# drawn.yaml\n%s# lock.yaml (%s)\n%s", seed, c.scenario(), c.lock, c.spec())
}

// outcomes returns all that has causes in a report: violations, needless rollbacks and findings.
func outcomes(r check.Report) []check.Violation {
	all := slices.Concat(r.Violations, r.Aborts)
	for _, f := range r.Findings {
		if why, known := cause.OfFinding(f); known {
			all = append(all, check.Violation{Property: f.Class, Causes: []check.Attribution{why}})
		}
	}
	return all
}

// causes returns the sorted names of the causes that are limits, or of those that are not.
func causes(all []check.Violation, limits bool) (names []string) {
	for _, v := range all {
		for _, why := range v.Causes {
			if isLimit := cause.KindOf(why.Name) == cause.Limit; isLimit == limits {
				names = append(names, why.Name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func limitsOf(all []check.Violation) []string  { return causes(all, true) }
func defectsOf(all []check.Violation) []string { return causes(all, false) }

// forTrials runs a subtest for each fixed trial, and for drawn ones. It fails if more than half
// of them skip, because the test would then show little.
func forTrials(t *testing.T, fixed map[string]trial, draw func(int) trial, test func(*testing.T, trial)) {
	t.Helper()
	ran, skipped := 0, 0
	run := func(name string, c trial) {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if ran++; t.Skipped() {
					skipped++
				}
			}()
			test(t, c)
		})
	}
	for name, c := range fixed {
		run(name, c)
	}
	for _, seed := range testneeds.Seeds(12, 1000) {
		n := int(seed - 1)
		run(fmt.Sprint(n), draw(n))
	}
	if 2*skipped > ran {
		t.Errorf("%d of %d trials were too little evidence", skipped, ran)
	}
}
