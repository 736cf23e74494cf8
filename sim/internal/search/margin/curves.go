package margin

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// Curves measures locks as the work of one section grows. It runs an even grid of lengths, and then
// bisects where each count begins to rise.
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
func (c Curves) Check() error {
	grid := c.grid()
	_, errShortest := c.input(grid[0])
	_, errLongest := c.input(grid[len(grid)-1])
	return cmp.Or(errShortest, errLongest)
}

// Measure runs the locks. If ctx ends early, the results hold what is known and are marked as
// interrupted.
func (c Curves) Measure(ctx context.Context, o runner.Options) (results.Results, error) {
	began := time.Now()
	o.Dir = "" // no histories
	if o.Pool == nil {
		o.Pool = pool.New(o.Options)
		defer o.Pool.Close()
	}
	r := results.Results{Version: results.SchemaVersion, Mode: "sim", Scenarios: []results.Scenario{}}
	measured := map[int64]results.Scenario{}
	for todo := c.grid(); len(todo) > 0 && !r.Interrupted; todo = refine(c.curves(measured)) {
		round, err := c.run(ctx, todo, o, measured)
		if err != nil {
			return results.Results{}, err
		}
		r.Interrupted, r.VirtualSeconds = round.Interrupted, r.VirtualSeconds+round.VirtualSeconds
	}
	c.dropSteps(measured)
	r.Curves, r.WallSeconds = c.curves(measured), time.Since(began).Seconds()
	r.Verdict = results.Pass
	hasUnknown := func(l results.Curve) bool {
		return slices.ContainsFunc(l.Points, func(p results.CurvePoint) bool { return p.Unknown })
	}
	if r.Interrupted || slices.ContainsFunc(r.Curves.Locks, hasUnknown) {
		r.Verdict = results.Unknown
	}
	return r, nil
}

// grid returns the first lengths of work to measure, in nanoseconds.
func (c Curves) grid() []int64 {
	if c.Work.Max > 0 {
		return axis{from: int64(c.Work.Min), to: int64(c.Work.Max), steps: curveSteps}.grid()
	}
	s := c.Input.Scenario
	longestHold := float64(s.Lease) + float64(s.Cap)*float64(s.Renew) // of a capped lock
	end := int64(min(1.5*longestHold, float64(longestWork)))
	step := roundDown(end / curveSteps)
	steps := (end + step - 1) / step
	grid := axis{from: step, to: steps * step, steps: int(steps - 1)}.grid()
	if short := int64((s.Lease / 3).Round(time.Microsecond)); short < step {
		grid = slices.Insert(grid, 0, short)
	}
	return grid
}

// longestWork bounds the default range, because a cap may be too high to ever reach.
const longestWork = 24 * time.Hour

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

// run runs all locks at some lengths of work, and adds their results to measured.
func (c Curves) run(ctx context.Context, lengths []int64, o runner.Options, measured map[int64]results.Scenario) (results.Results, error) {
	p := runner.Plan{First: 1, Count: c.Runs, MayVary: true, Strategies: func(*scenarios.Scenario) []string { return c.Strategies }}
	lengthOf := map[string]int64{}
	for _, length := range lengths {
		in, err := c.input(length)
		if err != nil {
			return results.Results{}, err
		}
		p.Scenarios, lengthOf[in.Scenario.Name] = append(p.Scenarios, in), length
	}
	r, err := runner.Run(ctx, p, o)
	for _, sc := range r.Scenarios {
		measured[lengthOf[sc.Name]] = sc
	}
	return r, err
}

// curves arranges the measurements by lock.
func (c Curves) curves(measured map[int64]results.Scenario) *results.Curves {
	s := c.Input.Scenario
	all := &results.Curves{Scenario: s.Name, LeaseMS: millis(int64(s.Lease)), RenewMS: millis(int64(s.Renew)), Cap: s.Cap, Runs: c.Runs}
	for _, f := range s.Faults {
		all.Faults = append(all.Faults, f.Text)
	}
	for i, name := range c.Strategies {
		curve := results.Curve{Name: name, Points: []results.CurvePoint{}}
		for _, length := range slices.Sorted(maps.Keys(measured)) {
			cell := measured[length].Strategies[i]
			curve.Summary, curve.Points = cell.Summary, append(curve.Points, c.point(length, cell))
		}
		all.Locks = append(all.Locks, curve)
	}
	return all
}

func (c Curves) point(length int64, cell results.Strategy) results.CurvePoint {
	p := results.CurvePoint{
		WorkMS: millis(length), Sections: cell.Sections, Harm: cell.Harm,
		Overlaps: cell.Violations[results.Overlap].Count, LostUpdates: cell.Violations[results.LostUpdate].Count,
		Unknown: cell.Runs < c.Runs || cell.UnknownRuns > 0 || cell.Sections == 0,
	}
	if cell.Price != nil {
		p.Unfinished = cell.Sections - cell.Price.Finished
	}
	return p
}

// rise is where a count first rises above 0. Its fields are neighbouring lengths of work.
type rise struct {
	before, first int64
	next          int64 // 0 if first is the longest work
}

// rises lists the rise of each count of each lock, unless the count is above 0 from the start.
func rises(c *results.Curves) (all []rise) {
	counts := []func(results.CurvePoint) bool{
		func(p results.CurvePoint) bool { return p.Overlaps > 0 },
		func(p results.CurvePoint) bool { return p.LostUpdates > 0 },
		func(p results.CurvePoint) bool { return p.Unfinished > 0 },
	}
	for _, l := range c.Locks {
		for _, aboveZero := range counts {
			i := slices.IndexFunc(l.Points, aboveZero)
			if i < 1 {
				continue
			}
			r := rise{before: nanos(l.Points[i-1].WorkMS), first: nanos(l.Points[i].WorkMS)}
			if i+1 < len(l.Points) {
				r.next = nanos(l.Points[i+1].WorkMS)
			}
			all = append(all, r)
		}
	}
	return all
}

// refine returns the lengths to measure next. It bisects each rise, and then measures just after it,
// so that a step is not drawn as a slope.
func refine(c *results.Curves) (todo []int64) {
	for _, r := range rises(c) {
		if mid, wide := (axis{}).between(r.before, r.first, curvePrecision); wide {
			todo = append(todo, mid)
		} else if after := r.first + (r.first - r.before); after < r.next {
			todo = append(todo, after)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(todo)))
}

// dropSteps removes the lengths that only led the bisection to a rise. They would crowd the picture.
func (c Curves) dropSteps(measured map[int64]results.Scenario) {
	keep := c.grid()
	for _, r := range rises(c.curves(measured)) {
		keep = append(keep, r.before, r.first, r.next)
	}
	maps.DeleteFunc(measured, func(length int64, _ results.Scenario) bool { return !slices.Contains(keep, length) })
}

func millis(ns int64) float64 { return float64(ns) / durations.json }

func nanos(ms float64) int64 { return int64(math.Round(ms * durations.json)) }
