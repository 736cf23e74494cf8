package limit

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/sim/internal/limit/moment"
)

// Series is a scenario in which one value varies.
type Series struct {
	At     func(value int64) (Scenario, error)
	Values []int64                    // from the mildest to the harshest; see [RoundValues]
	Seeds  func(Scenario) []uint64    // the runs that a safe value must pass; those likeliest to do harm first
	Harms  func(Run) bool             // reports whether a run ends the limit
	Beyond func(value int64) int64    // if set, a value is safe only if this harsher one is; see [Lead]
	Milder func(Run) (values []int64) // if set, the seed of a run that passes must also pass at those of these that are milder

	// Unnoticed, if set, returns a milder value that the lock may not notice although it has noticed this one, or 0.
	Unnoticed func(r Run, value int64) int64
	// Differ, if set, reports whether chance matters so much in some runs of one seed that other draws may do harm.
	Differ func([]Run) bool

	First  int64 // if not 0, the first seed runs at this value before any other, because harsher ones are costly
	Likely int64 // if not 0, harm probably begins here; that only saves runs
	Most   int64 // if not 0, a limit that some run shows is at most this
	IsLuck bool  // harm near the limit needs a lucky seed, so the safe value leaves a margin

	end int // if not 0, nobody asks for the values from this index on
}

// Limit is where harm begins in a [Series].
type Limit struct {
	Safe     int64 // one of the series' values, if HasSafe
	HasSafe  bool
	SafeRuns int // that have passed there

	Breaks  int64 // the mildest value with harm, if there is a Culprit
	Culprit *Run
	Passed  Run // the first seed at Safe

	Unknown string // why no more is known; there is no safe value then
	Varies  bool   // runs with other random numbers differ, so Safe leaves a margin
}

// finder is the state of one search for a limit.
type finder struct {
	*Search
	Series
	Limit
	end   int // the values from this index on are not safe
	draws int

	endsAtHarm bool // see [Search.Try]
}

// marginSteps is how many values a limit that varies gives up.
const marginSteps = 2

// Find returns the limit of a series. It tries all seeds at the harshest value that may be safe. If one does harm, it
// bisects with that seed alone, and begins again. So each seed has passed at a safe value, or just beyond it.
func (s *Search) Find(of Series) Limit {
	f := finder{Search: s, Series: of, end: cmp.Or(of.end, len(of.Values)), draws: Draws}
	if top := of.Values[f.end-1]; of.First != 0 && f.isMilder(of.First, top) {
		sc := f.scenario(of.First)
		f.survives(of.First, f.Seeds(sc)[:1])
		f.Unknown = ""
	}
	for hasMargin := false; f.end > 0 && f.Unknown == ""; {
		last := f.end - 1
		if !f.passesAll(f.tried(last)) {
			continue
		}
		if f.Varies = f.Varies || f.IsLuck && f.Culprit != nil; f.Varies && !hasMargin {
			f.end, hasMargin = max(f.end-marginSteps, 0), true
			continue
		}
		if f.Culprit != nil && f.Most != 0 && f.Values[last] >= f.Most {
			f.end, _ = slices.BinarySearch(f.Values, f.Most)
			f.Varies, hasMargin = f.Varies || f.Most < f.Breaks-f.Breaks/25, true
			continue
		}
		f.Safe, f.HasSafe = f.Values[last], true
		f.sharpen(f.tried(last))
		break
	}
	return f.Limit
}

// Try is [Search.Find] for the harshest value alone. If a run does harm, it does not look for a safe value.
func (s *Search) Try(of Series) Limit {
	f := finder{Search: s, Series: of, end: len(of.Values), draws: Draws, endsAtHarm: true}
	if top := of.Values[f.end-1]; f.passesAll(top) {
		f.Safe, f.HasSafe = top, true
	}
	return f.Limit
}

// tried returns the value that stands for the one at an index. The harshest is the end of the search, and has no harm beyond.
func (f *finder) tried(i int) int64 {
	if f.Beyond == nil || i == len(f.Values)-1 {
		return f.Values[i]
	}
	if beyond := f.Beyond(f.Values[i]); f.isMilder(beyond, f.Values[i+1]) {
		return beyond
	}
	return f.Values[i+1]
}

func (f *finder) isMilder(a, b int64) bool {
	if f.Values[0] > f.Values[len(f.Values)-1] {
		return a > b
	}
	return a < b
}

func (f *finder) scenario(value int64) Scenario {
	sc, err := f.At(value)
	f.Fail(err)
	return sc
}

// longestChunk is how many seeds run at most before the search looks at them. The first are likeliest to do harm.
const longestChunk = 16

// passesAll reports whether a value is safe. If a run does harm, it lowers the end.
func (f *finder) passesAll(value int64) bool {
	sc := f.scenario(value)
	if f.err != nil {
		f.Unknown = f.err.Error()
		return false
	}
	seeds := f.Seeds(sc)
	if len(seeds) == 0 {
		f.Unknown = NobodyEntered
		return false
	}
	if f.Culprit != nil && !f.survivesOtherDraws(value, f.Culprit.Seed) {
		return false
	}
	for done := 0; done < len(seeds); {
		size := min(max(done, 1), longestChunk, len(seeds)-done)
		if !f.survives(value, seeds[done:done+size]) {
			return false
		}
		done += size
	}
	if f.Differ != nil && f.Culprit == nil && !f.survivesOtherDraws(value, seeds[0]) || !f.survivesUnnoticed(value, seeds[0]) {
		return false
	}
	seedsAt := map[int64][]uint64{}
	for _, run := range f.PlayAll(sc, seeds) {
		for _, milder := range f.milder(run, value) {
			seedsAt[milder] = append(seedsAt[milder], run.Seed)
		}
	}
	for _, milder := range slices.Sorted(maps.Keys(seedsAt)) {
		if !f.survives(milder, seedsAt[milder]) {
			return false
		}
	}
	f.SafeRuns, f.Passed = len(seeds), f.Play(sc, seeds[0])
	return true
}

func (f *finder) milder(run Run, value int64) []int64 {
	if f.Milder == nil {
		return nil
	}
	return slices.DeleteFunc(f.Milder(run), func(v int64) bool { return !f.isMilder(v, value) || f.isMilder(v, f.Values[0]) })
}

// survivesUnnoticed follows a seed to ever milder values, until the lock no longer notices them.
func (f *finder) survivesUnnoticed(value int64, seed uint64) bool {
	for f.Unnoticed != nil {
		if value = f.Unnoticed(f.Play(f.scenario(value), seed), value); value == 0 || f.isMilder(value, f.Values[0]) {
			break
		}
		if !f.survives(value, []uint64{seed}) {
			return false
		}
	}
	return true
}

// survivesOtherDraws repeats a seed with other random numbers.
func (f *finder) survivesOtherDraws(value int64, seed uint64) bool {
	survived := f.survives(value, withDraws(seed, f.draws))
	if survived && f.Differ != nil && f.Differ(f.PlayAll(f.scenario(value), withDraws(seed, f.draws))) {
		survived = f.survives(value, withDraws(seed, JitterDraws))
	}
	if !survived && f.Unknown == "" {
		f.Varies, f.draws = true, JitterDraws
	}
	return survived
}

func withDraws(seed uint64, draws int) (seeds []uint64) {
	m, isMoment := moment.Of(seed)
	for m.Draw = range draws {
		if isMoment {
			seeds = append(seeds, m.Seed())
		} else {
			seeds = append(seeds, uint64(m.Draw)+1)
		}
	}
	return seeds
}

// survives reports whether some seeds do no harm at a value. If one does, it finds where that seed begins to.
func (f *finder) survives(value int64, seeds []uint64) bool {
	runs := f.PlayAll(f.scenario(value), seeds)
	if i := slices.IndexFunc(runs, f.Harms); i >= 0 {
		f.bisect(value, runs[i])
		return false
	}
	for _, run := range runs {
		if doubt := run.Doubt(); doubt != "" {
			f.Unknown = doubt + " (in " + run.Scenario.Definition.Name + ")"
			return false
		}
	}
	return true
}

func (f *finder) bisect(value int64, culprit Run) {
	if f.Breaks, f.Culprit = value, &culprit; f.endsAtHarm {
		return
	}
	for f.end > 0 && !f.isMilder(f.tried(f.end-1), value) {
		f.end--
	}
	likely := f.end - 1
	for f.Likely != 0 && likely > 0 && !f.isMilder(f.tried(likely), f.Likely) {
		likely--
	}
	for low, tries := 0, 0; low < f.end; tries++ {
		middle := (low + f.end) / 2
		if f.Likely != 0 && tries < 2 { // that value, and then its neighbour
			middle = min(max(likely, low), f.end-1)
		}
		if run := f.Play(f.scenario(f.tried(middle)), culprit.Seed); f.Harms(run) {
			f.end, f.Breaks, f.Culprit = middle, f.tried(middle), &run
		} else {
			low = middle + 1
		}
	}
}

// sharpen brings Breaks within a fiftieth of where its culprit begins to do harm, for advice that is computed from it.
func (f *finder) sharpen(passed int64) {
	const precision = 50
	for f.Culprit != nil && f.Beyond != nil && f.err == nil {
		gap := max(f.Breaks-passed, passed-f.Breaks)
		if gap <= max(f.Breaks/precision, -f.Breaks/precision, int64(time.Millisecond)) {
			return
		}
		middle := (passed + f.Breaks) / 2 / RoundDown(gap/4) * RoundDown(gap/4)
		if run := f.Play(f.scenario(middle), f.Culprit.Seed); f.Harms(run) {
			f.Breaks, f.Culprit = middle, &run
		} else {
			passed = middle
		}
	}
}

// RoundValues returns from, to, and the round values between them, in that order. They are 2 to 5 % apart, but at
// least finest, and at most widest unless that is 0. A limit that is one of them does not depend on from and to.
func RoundValues(from, to, finest, widest int64) []int64 {
	low, high := min(from, to), max(from, to)
	values := []int64{low, high}
	// A huge range would have too many steps of that width.
	const mostSteps = 1000
	widest = max(cmp.Or(widest, math.MaxInt64), (high-low)/mostSteps)
	for v := max(high, -low); v > 0; {
		step := RoundDown(max(min(v/20, widest), finest, 1))
		v = (v - 1) / step * step
		values = append(values, v, -v)
	}
	values = slices.DeleteFunc(values, func(v int64) bool { return v < low || v > high })
	if values = slices.Compact(slices.Sorted(slices.Values(values))); from > to {
		slices.Reverse(values)
	}
	return values
}

// RoundDown returns the largest of 1, 2, 5, 10, 20, 50, … that is at most n.
func RoundDown(n int64) int64 {
	switch {
	case n >= 10:
		return 10 * RoundDown(n/10)
	case n >= 5:
		return 5
	}
	return min(n, 2)
}
