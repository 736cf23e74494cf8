package margin

import (
	"maps"
	"slices"

	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// series is the curve of one lock as one length grows, in nanoseconds.
type series struct {
	subject
	input  func(length int64) (runner.Input, error)
	workMS float64 // if the length is that of a fault

	cells  map[int64]*results.Strategy // nil until that length has run
	limits limits
}

// limits has one for each of the harms of a curve.
type limits [3]limit.Limit

// The indexes of [limits].
const (
	oneHolder = iota
	rightData
	finishes
)

// limitsOf finds the limits of a series whose harm is two holders.
func limitsOf(s *limit.Search, of limit.Series) (found limits) {
	found[oneHolder] = s.Find(of)
	found[rightData] = s.Next(of, found[oneHolder], limit.LosesData)
	of.Harms, of.Most = limit.LeavesWorkUnfinished, 0
	found[finishes] = s.Find(of)
	return found
}

// lowered returns the least of some limits and those of a further series, which it searches only as far as that needs.
func (l limits) lowered(s *limit.Search, of limit.Series) limits {
	for i, harms := range []func(limit.Run) bool{oneHolder: limit.HasTwoHolders, rightData: limit.LosesData, finishes: limit.LeavesWorkUnfinished} {
		if of.Harms = harms; i != oneHolder {
			of.Most = 0
		}
		if below, mayBeLower := of.Below(l[i]); mayBeLower {
			l[i] = limit.Lower(l[i], s.Find(below))
		}
	}
	return l
}

// rises returns the lengths on both sides of each limit, so that a step is not drawn as a slope. shoulder is added to the
// harsher one.
func (l limits) rises(shoulder int64) (lengths []int64) {
	for _, one := range l {
		if one.Culprit != nil && one.HasSafe {
			lengths = append(lengths, one.Safe, one.Breaks+shoulder)
		}
	}
	return lengths
}

// add gives the curve some more lengths.
func (s *series) add(lengths ...int64) {
	if s.cells == nil {
		s.cells = map[int64]*results.Strategy{}
	}
	for _, length := range lengths {
		if _, isKnown := s.cells[length]; !isKnown {
			s.cells[length] = nil
		}
	}
}

// measure runs all lengths that have not run yet. moments returns those that run beside the seeds of a series.
func (b *bench) measure(all []*series, seeds int, moments func(*series) []uint64) error {
	var todo []cell
	for _, s := range all {
		for _, length := range slices.Sorted(maps.Keys(s.cells)) {
			if s.cells[length] != nil {
				continue
			}
			in, err := s.input(length)
			if err != nil {
				return err
			}
			todo = append(todo, cell{in, s.lock.Name, moments(s), func(got results.Strategy) { s.cells[length] = &got }})
		}
	}
	return b.run(todo, seeds)
}

func noMoments(*series) []uint64 { return nil }

// checkEnds returns an error if the scenario is not valid at either end of a grid.
func checkEnds(grid []int64, input func(int64) (runner.Input, error)) error {
	for _, length := range []int64{grid[0], grid[len(grid)-1]} {
		if _, err := input(length); err != nil {
			return err
		}
	}
	return nil
}

// curve returns the points. One with fewer runs than seeds is unknown.
func (s *series) curve(seeds int) results.Curve {
	c := results.Curve{Name: s.lock.Name, Summary: s.lock.Summary}
	for _, length := range slices.Sorted(maps.Keys(s.cells)) {
		p := results.CurvePoint{Unknown: true}
		if cell := s.cells[length]; cell != nil {
			p = curvePoint(*cell, seeds)
		}
		if p.WorkMS = millis(length); s.workMS > 0 {
			p.WorkMS, p.FaultMS = s.workMS, millis(length)
		}
		c.Points = append(c.Points, p)
	}
	return c
}

func curvePoint(cell results.Strategy, seeds int) results.CurvePoint {
	overlaps, lost := cell.Violations[results.Overlap], cell.Violations[results.LostUpdate]
	p := results.CurvePoint{
		Runs: cell.Runs, Sections: cell.Sections, Harm: cell.Harm, KeyLost: cell.LostMS > 0,
		Overlaps: overlaps.Count, OverlapRuns: overlaps.Runs, LostUpdates: lost.Count, LostUpdateRuns: lost.Runs,
		UnfinishedRuns: min(cell.AbortedRuns+cell.RejectedRuns, cell.Runs),
		Unknown:        cell.UnknownRuns > 0 || cell.Runs < seeds || cell.Sections == 0 || cell.Guarantee == results.Unclear && cell.Missing == "",
	}
	if price := cell.Price; price != nil {
		p.Unfinished = cell.Sections - price.Finished
		if price.ExcessLockOutMS != nil {
			p.ExcessLockOutMS = *price.ExcessLockOutMS
		}
	}
	for _, worst := range cell.WorstMoments {
		p.AtWorstMoment = append(p.AtWorstMoment, worst.Showed...)
		p.KeyLost, p.Unknown = p.KeyLost || worst.LostMS > 0, p.Unknown || worst.Unknown
		p.ExcessLockOutMS = max(p.ExcessLockOutMS, worst.ExcessLockOutMS)
	}
	p.AtWorstMoment = slices.Compact(slices.Sorted(slices.Values(p.AtWorstMoment)))
	return p
}

func millis(ns int64) float64 { return float64(ns) / durations.json }
