package margin

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Curves measures locks as the work of one section grows.
type Curves struct {
	Input      runner.Input
	Strategies []string
	Runs       int            // of each lock at each length
	Work       chaos.Range    // default: from a third of the lease to well beyond the cap
	Given      runner.Changes // what flags have set in Input; a lock's own lease replaces that of Input otherwise
}

const curveSteps = 12 // of the grid, at least

// Check returns an error if the scenario is not valid at either end of the range.
func (c Curves) Check() error { return checkEnds(c.grid(c.Input.Scenario), withWork(c.Input)) }

// Measure runs the locks. If ctx ends early, the facts hold what is known and are marked as
// interrupted.
func (c Curves) Measure(ctx context.Context, o runner.Options) (verdict.Facts, error) {
	began := time.Now()
	b, done := newBench(ctx, o)
	defer done()
	in, err := c.Input.AtAnyMoment()
	if err != nil {
		return verdict.Facts{}, err
	}
	c.Given.Work = in.Scenario.Work // it varies
	subjects, err := b.subjects(in, c.Strategies, c.Given)
	if err != nil {
		return verdict.Facts{}, err
	}
	curves := curvesOf(b, in.Scenario, subjects, c.Runs)
	all, err := c.measure(b, subjects)
	for _, s := range all {
		curve := s.curve(c.Runs)
		// Few seeds make no safe limit, so only the points are stated.
		if slices.ContainsFunc(s.limits[:], func(l limit.Limit) bool { return l.Unknown != "" }) {
			curve.Points[len(curve.Points)-1].Unknown = true
		}
		curves.Locks = append(curves.Locks, curve)
	}
	return b.facts(curves, began), err
}

// measure runs all locks at the same lengths: those of the grid, and those around each limit.
func (c Curves) measure(b *bench, subjects []subject) (all []*series, err error) {
	grid := c.grid(slices.MaxFunc(subjects, func(a, b subject) int { return cmp.Compare(a.Scenario.Lease, b.Scenario.Lease) }).Scenario)
	var tasks []task
	for _, one := range subjects {
		s := &series{subject: one, input: withWork(one.Input)}
		s.add(grid...)
		all, tasks = append(all, s), append(tasks, task{s.lock, func(search *limit.Search) { s.limits = c.limitsOf(search, s, grid) }})
	}
	const usualRuns = 200
	if err := cmp.Or(b.measure(all, c.Runs, noMoments), b.search(tasks, usualRuns)); err != nil {
		return nil, err
	}
	for _, s := range all {
		for _, other := range all {
			s.add(other.limits.rises(0)...)
		}
	}
	return all, b.measure(all, c.Runs, func(s *series) (culprits []uint64) {
		for _, l := range s.limits {
			if l.Culprit != nil && !isCounted(l.Culprit.Seed) && history.WorstMomentOf(l.Culprit.Seed) == "" {
				culprits = append(culprits, l.Culprit.Seed)
			}
		}
		return culprits
	})
}

func (c Curves) limitsOf(search *limit.Search, s *series, grid []int64) limits {
	search.PollsFully = true
	return limitsOf(search, limit.Series{
		At: func(length int64) (limit.Scenario, error) {
			in, err := s.input(length)
			if err != nil {
				return limit.Scenario{}, err
			}
			return in.ForLimit(), nil
		},
		Values: limit.RoundValues(grid[0], grid[len(grid)-1], int64(time.Microsecond), 0),
		Seeds:  func(sc limit.Scenario) []uint64 { return seedsOf(search, sc, c.Runs) },
		Harms:  limit.HasTwoHolders,
	})
}

func (b *bench) facts(c *results.Curves, began time.Time) verdict.Facts {
	return verdict.Facts{Curves: c, Interrupted: b.interrupted(), VirtualSeconds: b.virtualSeconds, WallSeconds: time.Since(began).Seconds()}
}

// curvesOf returns curves without measurements. Their lease and time between renewals are those of the locks if all
// agree, and else those of the scenario.
func curvesOf(b *bench, s *scenarios.Scenario, subjects []subject, runs int) *results.Curves {
	all := &results.Curves{Scenario: s.Name, LeaseMS: millis(int64(s.Lease)), RenewMS: millis(int64(s.Renew)), Cap: s.Cap, Runs: runs}
	var leases, renews []float64
	for _, one := range subjects {
		n := b.numbersOf(one)
		if all.Numbers, leases = append(all.Numbers, n), append(leases, n.LeaseMS); n.RenewMS > 0 {
			renews = append(renews, n.RenewMS)
		}
	}
	if len(slices.Compact(leases)) == 1 {
		all.LeaseMS = leases[0]
	}
	if len(slices.Compact(renews)) == 1 {
		all.RenewMS = renews[0]
	}
	for _, f := range s.Faults {
		all.Faults = append(all.Faults, f.Text)
	}
	return all
}

// grid returns the first lengths of work to measure, in nanoseconds.
func (c Curves) grid(s *scenarios.Scenario) []int64 {
	if c.Work.Max > 0 {
		return axis{from: int64(c.Work.Min), to: int64(c.Work.Max), steps: curveSteps}.grid()
	}
	end := int64(min(times(longestHold(s), 1.5), longestLength))
	step := limit.RoundDown(end / curveSteps)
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

// withWork returns the function that gives a scenario another length of work. Its name includes that length.
func withWork(base runner.Input) func(length int64) (runner.Input, error) {
	base.Scenario = new(*base.Scenario)
	base.Scenario.Expect = nil // curves only compare
	return func(length int64) (runner.Input, error) {
		work := time.Duration(length)
		in, err := runner.Changes{Work: chaos.Range{Min: work, Max: work}}.Apply(base)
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
		s.Name, s.File = s.Name+" work="+work.String(), cmp.Or(base.Scenario.File, s.Name)
		return runner.Input{Scenario: s, Source: source}, nil
	}
}
