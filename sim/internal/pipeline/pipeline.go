// Package pipeline runs the test of one or more locks, from the probe to the verdict. The command line, merge,
// go test and the generated suites all call [Test.Run]. They choose its [Sizes] and its [Display].
package pipeline

import (
	"context"
	"slices"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Test is one test. It runs once.
type Test struct {
	Plan         runner.Plan // the locks, their scenarios and the seeds
	Sizes        Sizes
	Display      Display           // nil shows nothing
	Options      runner.Options    // in virtual time with a Pool, which all phases share
	Shards       *runner.Shards    // if not nil, they have run the seeds of the scenarios already
	Baseline     *verdict.Baseline // may be nil
	Made         *results.Made     // may be nil
	IsReplay     bool              // see [results.Results]
	WholeCommand string            // runs the same test without stages

	facts      verdict.Facts // so far
	withheldIn string        // the first scenario whose findings are withheld
	jobs       jobs
}

// Run runs all phases, and returns the results with their verdict. After an error or the end of ctx, the results
// have what was done.
func (t *Test) Run(ctx context.Context) (_ results.Results, err error) {
	phases := []func(context.Context) error{
		t.probe,          // find out what kind of lock it is, so that the scenarios can be fitted to it
		t.planRepeats,    // add each of the user's invariants again, with the lock's own lease and work
		t.firstScenarios, // run the seeds of a few short scenarios, or of all if the test has no stages
		t.declaredWork,   // run two more scenarios, with the lock's own lease and work
		t.otherScenarios, // run the rest, unless the test stops here
		t.sweep,          // try each fault at each message, unless the test stops here
		t.guarantee,      // measure the limits of a lock that has passed its whole test
		t.thresholds,     // compare its thresholds with those limits, or else try their faults
		t.comparison,     // run the reference locks at the same numbers, for the report only
	}
	t.forgetFacts()
	defer t.StopJobs()
	for _, phase := range phases {
		if err = phase(ctx); err != nil {
			break
		}
	}
	t.facts.Finished = true
	return t.soFar(), err
}

// soFar judges all facts so far.
func (t *Test) soFar() results.Results { return t.decide(t.facts) }

func (t *Test) decide(f verdict.Facts) results.Results { return verdict.Decide(f, t.Baseline) }

// add adds the facts of a step, and returns the results of that step alone.
func (t *Test) add(f verdict.Facts) results.Results {
	t.facts.Add(f)
	r := t.decide(f)
	if i := slices.IndexFunc(r.Scenarios, verdict.HasWithheld); i >= 0 && t.withheldIn == "" {
		t.withheldIn = r.Scenarios[i].Name
	}
	return r
}

func (t *Test) forgetFacts() {
	t.facts, t.withheldIn = verdict.Facts{Made: t.Made, Live: t.Options.Live != nil, Replay: t.IsReplay}, ""
}

// Sizes says how much a test runs, beyond what its plan says. Only the locks of Plan.Sweep get the sweep. Only
// those of Plan.Whole get the declared work, the guarantee and the comparison.
type Sizes struct {
	// InStages ends the test of one lock after the first stage that shows more than a minor defect.
	InStages bool

	Schedule Schedule
	// SetSeeds sets the seeds in the plan of one scenario. Each schedule but [Together] needs it.
	SetSeeds func(*runner.Plan)

	SweepSeed      uint64   // the first; 0 means 1
	SweepSeeds     int      // 0 means 1
	SweepWorkloads []string // empty means all that suit the lock
	SweepPairs     bool     // also try two faults in one run

	Guarantee  bool
	Thresholds bool // also check those of a lock that gets no guarantee
	Comparison bool
}

// BuiltinScenarios returns the scenarios of a lock's whole test. Those that catch common mistakes come first.
func BuiltinScenarios(lock lockinfo.Lock) (all []runner.Input) {
	for _, sc := range slices.SortedStableFunc(slices.Values(scenarios.Builtin()), runner.CompareOrder) {
		if lock.Suits(sc) {
			all = append(all, runner.Input{Scenario: sc})
		}
	}
	return all
}
