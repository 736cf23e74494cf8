package margin

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
)

// row is a lock at one value of the second parameter. Each row has one boundary.
type row struct {
	*Finder
	subject
	second int64
	points map[int64]results.MarginPoint // by the first parameter
	limit  limit.Limit
}

// luckySeeds multiplies the seeds of a safe value if chance decides when a fault comes.
const luckySeeds = 30

func (r *row) sorted() (all []results.MarginPoint) {
	for _, v := range slices.Sorted(maps.Keys(r.points)) {
		all = append(all, r.points[v])
	}
	return all
}

func (r *row) boundary() results.Boundary { return results.FindBoundary(r.sorted(), r.Runs) }

// find looks for the limit up to the first value of the grid that breaks the lock, and adds the points that show it.
func (r *row) find(s *limit.Search) {
	s.PollsFully = true
	a := r.axes[0]
	if b := r.boundary(); b.Breaks == nil && b.Holds != nil { // the grid may have missed a failure at either end
		r.try(s, a.value(*b.Holds))
		r.try(s, a.from)
	}
	b, mildest := r.boundary(), a.from
	if b.Below {
		mildest = a.to
	}
	end := cmp.Or(b.Breaks, b.Holds)
	if end == nil {
		return
	}
	series := r.series(s, mildest, a.value(*end))
	if r.limit = s.Find(series); r.limit.Culprit != nil {
		r.try(s, r.limit.Breaks)
	}
	if r.limit.HasSafe {
		r.try(s, r.limit.Safe)
	}
	for _, v := range slices.Sorted(maps.Keys(r.points)) {
		switch p := r.points[v]; {
		case p.IsBroken(), r.limit.HasSafe && (v == r.limit.Safe || (v > r.limit.Safe) == b.Below):
		case r.limit.Unknown != "":
			if v == a.to && b.Breaks == nil { // so the lock is not said to pass everywhere
				p.UnknownRuns = max(p.UnknownRuns, 1)
				r.points[v] = p
			}
		case !b.Below && v < series.Values[0]: // so short a fault says nothing; see [limit.Least]
			delete(r.points, v)
		default: // the few seeds of the grid may have passed by luck
			r.try(s, v)
		}
	}
}

func (r *row) at(value int64) (limit.Scenario, error) {
	in, err := r.input(r.subject.Input, pair{value, r.second})
	if err != nil {
		return limit.Scenario{}, err
	}
	return in.ForLimit(), nil
}

// series returns the values between two ends, with the runs that each must pass.
func (r *row) series(s *limit.Search, mildest, harshest int64) limit.Series {
	a, sc := r.axes[0], r.Scenario
	series := limit.Series{
		At: r.at, Values: limit.RoundValues(mildest, harshest, a.finest(), 0),
		Seeds: func(limit.Scenario) []uint64 { return nil },
	}
	if sc.HasAnyMoment() && a.unit == durations.unit {
		series.Beyond = func(v int64) int64 {
			return v + int64(cmp.Compare(harshest, mildest))*int64(limit.Lead(time.Duration(v), sc.Network.Max))
		}
	}
	if faults := sc.AnyMomentFaults(); len(faults) > 0 && a.isLengthOf(faults[0]) && 0 <= mildest && mildest < harshest {
		series = r.ofFault(s, series, mildest, harshest)
	}
	likeliest := series.Seeds
	series.Seeds = func(sc limit.Scenario) []uint64 { return distinct(likeliest(sc), r.seeds(s, sc)) }
	series.Harms = r.breaks
	series.IsLuck = r.needsLuck() && !a.exact
	return series
}

// ofFault returns the series that the guarantee has for the length of a fault, or else the plain one.
func (r *row) ofFault(s *limit.Search, plain limit.Series, shortest, longest int64) limit.Series {
	sc, err := r.at(longest)
	if s.Fail(err); err != nil {
		return plain
	}
	holds := s.Holds(sc, 0)
	if len(holds.All) == 0 {
		return plain
	}
	series := s.OfFault(func(length time.Duration) (limit.Scenario, error) { return r.at(int64(length)) }, time.Duration(longest), holds)
	if i, _ := slices.BinarySearch(series.Values, shortest+1); i > 0 {
		series.Values, series.First = append([]int64{shortest}, series.Values[i:]...), 0
	}
	return series
}

// needsLuck reports whether only many seeds show a rare failure. A map has too many boundaries for those.
func (r *row) needsLuck() bool { return len(r.axes) == 1 && !allAtAnyMoment(r.Scenario.Faults) }

func allAtAnyMoment(faults []chaos.Plan) bool {
	return len(faults) > 0 && !slices.ContainsFunc(faults, func(f chaos.Plan) bool { return !f.AnyMoment })
}

// seeds returns all runs that a safe value must pass.
func (r *row) seeds(s *limit.Search, sc limit.Scenario) []uint64 {
	if r.needsLuck() {
		return seedsOf(s, sc, luckySeeds*r.Runs)
	}
	return seedsOf(s, sc, r.Runs)
}

// seedsOf returns the runs that a gate with so many seeds has, the moments first.
func seedsOf(s *limit.Search, sc limit.Scenario, count int) (seeds []uint64) {
	if sc.HasAnyMoment() {
		seeds = limit.Seeds(s.Moments(sc))
		for _, m := range history.WorstMoments {
			seeds = append(seeds, m.Seed())
		}
	}
	return append(seeds, firstSeeds(count)...)
}

func firstSeeds(count int) (seeds []uint64) {
	for seed := range uint64(count) {
		seeds = append(seeds, seed+1)
	}
	return seeds
}

// isCounted reports whether a seed is part of the shares, which no moment is.
func isCounted(seed uint64) bool { return seed < history.FirstWorstSeed }

func distinct(lists ...[]uint64) []uint64 {
	seen := map[uint64]bool{}
	return slices.DeleteFunc(slices.Concat(lists...), func(seed uint64) bool {
		was := seen[seed]
		seen[seed] = true
		return was
	})
}

// try measures a value with all its seeds, or until one breaks the lock. It keeps a point that is broken already.
func (r *row) try(s *limit.Search, value int64) {
	sc, err := r.at(value)
	if s.Fail(err); s.Err() != nil || r.points[value].IsBroken() {
		return
	}
	seeds := firstSeeds(r.Runs)
	if culprit := r.limit.Culprit; culprit != nil && isCounted(culprit.Seed) {
		seeds = firstSeeds(max(r.Runs, int(culprit.Seed)))
	} else if culprit != nil {
		seeds = append(seeds, culprit.Seed)
	}
	runs := s.PlayAll(sc, seeds)
	if !slices.ContainsFunc(runs, r.breaks) {
		const sideBySide = 32
		for some := range slices.Chunk(distinct(seeds, r.seeds(s, sc))[len(seeds):], sideBySide) {
			more := s.PlayAll(sc, some)
			if runs = append(runs, more...); slices.ContainsFunc(more, r.breaks) {
				break
			}
		}
	}
	if s.Err() == nil {
		r.keep(value, r.judge(runs))
	}
}

func (r *row) keep(value int64, p results.MarginPoint) {
	for i, a := range r.axes {
		p.Values = append(p.Values, a.number(pair{value, r.second}[i]))
	}
	r.points[value] = p
}

// result returns the boundary. It has a safe value if no point up to that value is broken.
func (r *row) result() results.Boundary {
	a, b := r.axes[0], r.boundary()
	if b.Unknown = r.limit.Unknown; len(r.axes) == 2 {
		b.Second = new(r.axes[1].number(r.second))
		return b
	}
	safe := a.number(r.limit.Safe)
	if r.limit.HasSafe && b.Breaks != nil && safe != *b.Breaks && math.Signbit(*b.Breaks-safe) == b.Below {
		b.Safe, b.SafeRuns = &safe, r.limit.SafeRuns
	}
	return b
}
