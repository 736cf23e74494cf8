package margin

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// series measures some locks as one length grows, in nanoseconds. It runs an even grid of lengths, and then bisects
// where each harm begins. All its locks run at the same lengths.
type series struct {
	locks []string
	grid  []int64
	input func(length int64) (runner.Input, error) // the name of its scenario includes the length
	// precision returns the widest gap that the bisection may leave below a length.
	precision func(length int64) int64
	// shoulder is how far beyond a rise the curve has its next point, so that a step is not drawn as a slope.
	// The default is the gap that the bisection has left.
	shoulder int64
	isFault  bool // the length is that of a fault, and not of the work

	measured map[int64]measurement
}

// measurement has the cell of each lock at one length.
type measurement struct {
	seeds  int // that were planned
	workMS float64
	cells  map[string]results.Strategy
}

// step is a length of a series that is to be measured.
type step struct {
	*series
	length int64
}

// measureAll fills in all series. The bisection has searchSeeds, and each length that stays in a curve has seeds.
// If ctx ends early, the facts are marked as interrupted.
func measureAll(ctx context.Context, all []*series, searchSeeds, seeds int, o runner.Options) (verdict.Facts, error) {
	began := time.Now()
	o.Dir = "" // no histories
	if o.Pool == nil {
		o.Pool = pool.New(o.Options)
		defer o.Pool.Close()
	}
	for _, s := range all {
		s.measured = map[int64]measurement{}
	}
	var f verdict.Facts
	for !f.Interrupted {
		todo, count := stepsOf(all, (*series).refine), searchSeeds
		if len(todo) == 0 {
			todo, count = stepsOf(all, func(s *series) []int64 { return s.lacking(seeds) }), seeds
		}
		if len(todo) == 0 {
			break
		}
		round, err := runSteps(ctx, todo, count, o)
		if err != nil {
			return verdict.Facts{}, err
		}
		f.Interrupted, f.VirtualSeconds = round.Interrupted, f.VirtualSeconds+round.VirtualSeconds
	}
	f.WallSeconds = time.Since(began).Seconds()
	return f, nil
}

func stepsOf(all []*series, lengths func(*series) []int64) (steps []step) {
	for _, s := range all {
		for _, length := range lengths(s) {
			steps = append(steps, step{s, length})
		}
	}
	return steps
}

// runSteps measures some steps in one plan, which keeps all cores busy.
func runSteps(ctx context.Context, steps []step, seeds int, o runner.Options) (verdict.Facts, error) {
	byName, locks := map[string][]step{}, map[string][]string{}
	p := runner.Plan{First: 1, Count: seeds, MayVary: true, Strategies: func(s *scenarios.Scenario) []string { return locks[s.Name] }}
	for _, s := range steps {
		in, err := s.input(s.length)
		if err != nil {
			return verdict.Facts{}, err
		}
		name := in.Scenario.Name
		if byName[name] == nil {
			p.Scenarios = append(p.Scenarios, in)
		}
		byName[name], locks[name] = append(byName[name], s), append(locks[name], s.locks...)
	}
	ran, err := runner.Run(ctx, p, o)
	for _, sc := range ran.Judged() {
		m := measurement{seeds: seeds, workMS: sc.LongestWorkMS, cells: map[string]results.Strategy{}}
		for _, cell := range sc.Strategies {
			m.cells[cell.Name] = cell
		}
		for _, s := range byName[sc.Name] {
			s.measured[s.length] = m
		}
	}
	return ran, err
}

// check returns an error if the scenario is not valid at either end of the grid.
func (s *series) check() error {
	for _, length := range []int64{s.grid[0], s.grid[len(s.grid)-1]} {
		if _, err := s.input(length); err != nil {
			return err
		}
	}
	return nil
}

// curves returns the curve of each lock. A point with fewer runs than seeds is unknown.
func (s *series) curves(seeds int) (all []results.Curve) {
	for _, lock := range s.locks {
		curve := results.Curve{Name: lock, Points: []results.CurvePoint{}}
		for _, length := range s.kept() {
			if m, found := s.measured[length]; found {
				p := s.point(lock, length)
				p.Unknown = p.Unknown || p.Runs < seeds
				curve.Summary, curve.Points = m.cells[lock].Summary, append(curve.Points, p)
			}
		}
		all = append(all, curve)
	}
	return all
}

// points returns all measurements of a lock, with those that only led the bisection.
func (s *series) points(lock string) (all []results.CurvePoint) {
	for _, length := range slices.Sorted(maps.Keys(s.measured)) {
		all = append(all, s.point(lock, length))
	}
	return all
}

func (s *series) point(lock string, length int64) results.CurvePoint {
	m := s.measured[length]
	cell := m.cells[lock]
	overlaps, lost := cell.Violations[results.Overlap], cell.Violations[results.LostUpdate]
	p := results.CurvePoint{
		WorkMS: m.workMS, Runs: cell.Runs, Sections: cell.Sections, Harm: cell.Harm, KeyLost: cell.LostMS > 0,
		Overlaps: overlaps.Count, OverlapRuns: overlaps.Runs, LostUpdates: lost.Count, LostUpdateRuns: lost.Runs,
		UnfinishedRuns: min(cell.AbortedRuns+cell.RejectedRuns, cell.Runs),
		Unknown:        cell.UnknownRuns > 0 || cell.Runs < m.seeds || cell.Sections == 0 || cell.Guarantee == results.Unclear && cell.Missing == "",
	}
	if s.isFault {
		p.FaultMS = millis(length)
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

// rise is where a harm first shows: between the neighbouring lengths before and first.
type rise struct {
	before, first int64
	next          int64 // the first at or beyond the shoulder; 0 if there is none
	lasts         bool  // next has the harm too
}

// rises lists the rise of each harm of each lock, unless the harm shows from the start.
func (s *series) rises() (all []rise) {
	lengths := slices.Sorted(maps.Keys(s.measured))
	for _, lock := range s.locks {
		points := s.points(lock)
		harms := []func(results.CurvePoint) bool{results.CurvePoint.HasTwoHolders, results.CurvePoint.HasLostUpdate, results.CurvePoint.HasUnfinishedWork}
		if len(s.locks) == 1 { // its curve gets a limit
			harms = append(harms, risksTwoHolders(points))
		}
		for _, hasHarm := range harms {
			i := slices.IndexFunc(points, hasHarm)
			if i < 1 {
				continue
			}
			r := rise{before: lengths[i-1], first: lengths[i]}
			if next, _ := slices.BinarySearch(lengths, r.first+max(s.shoulder, 1)); next < len(lengths) {
				r.next, r.lasts = lengths[next], hasHarm(points[next])
			}
			all = append(all, r)
		}
	}
	return all
}

// refine returns the lengths to measure next. It bisects each rise, and then measures its shoulder.
func (s *series) refine() (todo []int64) {
	for _, r := range s.rises() {
		if gap := r.first - r.before; gap > max(s.precision(r.first), 1) {
			todo = append(todo, roundMiddle(r.before, r.first))
		} else if after := r.first + max(gap, s.shoulder); after < r.next {
			todo = append(todo, after)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(todo)))
}

// kept returns the lengths of the curves. Those that only led the bisection to a rise would crowd the picture.
func (s *series) kept() []int64 {
	keep := slices.Clone(s.grid)
	for _, r := range s.rises() {
		keep = append(keep, r.before, max(r.next, r.first))
		if s.shoulder == 0 || !r.lasts {
			keep = append(keep, r.first)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(keep)))
}

// lacking returns the lengths of the curves that have had fewer seeds.
func (s *series) lacking(seeds int) []int64 {
	return slices.DeleteFunc(s.kept(), func(length int64) bool { return s.measured[length].seeds >= seeds })
}

func millis(ns int64) float64 { return float64(ns) / durations.json }
