package margin

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Curves measures locks as the work of one section grows.
type Curves struct {
	Input      runner.Input
	Strategies []string
	Runs       int         // of each lock at each length
	Work       chaos.Range // default: from a third of the lease to well beyond the cap
}

const (
	curveSteps     = 12 // of the grid, at least
	curvePrecision = 30 // bisection stops at a relative difference of 1/30, finer than the picture
)

// Check returns an error if the scenario is not valid at either end of the range.
func (c Curves) Check() error { return c.series().check() }

// Measure runs the locks. If ctx ends early, the facts hold what is known and are marked as
// interrupted.
func (c Curves) Measure(ctx context.Context, o runner.Options) (verdict.Facts, error) {
	in, err := c.Input.AtAnyMoment()
	if err != nil {
		return verdict.Facts{}, err
	}
	c.Input = in
	s := c.series()
	facts, err := measureAll(ctx, []*series{s}, c.Runs, c.Runs, o)
	facts.Curves = curvesOf(in.Scenario, c.Runs, s.curves(c.Runs))
	return facts, err
}

func (c Curves) series() *series {
	return &series{locks: c.Strategies, grid: c.grid(), input: c.input, precision: func(length int64) int64 { return length / curvePrecision }}
}

// curvesOf adds the numbers of a scenario to its curves.
func curvesOf(s *scenarios.Scenario, runs int, locks []results.Curve) *results.Curves {
	all := &results.Curves{Scenario: s.Name, LeaseMS: millis(int64(s.Lease)), RenewMS: millis(int64(s.Renew)), Cap: s.Cap, Runs: runs, Locks: locks}
	for _, f := range s.Faults {
		all.Faults = append(all.Faults, f.Text)
	}
	return all
}

// grid returns the first lengths of work to measure, in nanoseconds.
func (c Curves) grid() []int64 {
	if c.Work.Max > 0 {
		return axis{from: int64(c.Work.Min), to: int64(c.Work.Max), steps: curveSteps}.grid()
	}
	s := c.Input.Scenario
	end := int64(min(times(longestHold(s), 1.5), longestLength))
	step := roundDown(end / curveSteps)
	steps := (end + step - 1) / step
	grid := axis{from: step, to: steps * step, steps: int(steps - 1)}.grid()
	if short := int64((s.Lease / 3).Round(time.Microsecond)); short < step {
		grid = slices.Insert(grid, 0, short)
	}
	return grid
}

// longestLength bounds a default range, because a cap may be too high to ever reach.
const longestLength = 24 * time.Hour

// longestHold returns for how long a capped lock can keep its key.
func longestHold(s *scenarios.Scenario) time.Duration {
	return time.Duration(min(float64(s.Lease)+float64(s.Cap)*float64(s.Renew), float64(max(longestLength, s.Lease))))
}

// input returns the scenario with another length of work. Its name includes that length.
func (c Curves) input(length int64) (runner.Input, error) {
	work := time.Duration(length)
	c.Input.Scenario = new(*c.Input.Scenario)
	c.Input.Scenario.Expect = nil // curves only compare
	in, err := runner.Changes{Work: chaos.Range{Min: work, Max: work}}.Apply(c.Input)
	if err != nil {
		return in, err
	}
	s, err := scenarios.Changed(in.Scenario, func(s *scenarios.Scenario) {
		// Nobody may give up waiting, so that each length of work has the same number of sections.
		s.Wait += time.Duration(len(s.ThreadNames())*s.Sections) * work
	})
	if err != nil {
		return in, err
	}
	source := []byte(scenarios.Format(s))
	s.Name, s.File = s.Name+" work="+work.String(), cmp.Or(c.Input.Scenario.File, s.Name)
	return runner.Input{Scenario: s, Source: source}, nil
}
