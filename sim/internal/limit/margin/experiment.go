package margin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Experiment compares locks with the same numbers. It varies the length of the work without a fault, and then that of
// each fault, which comes once in a run, at any moment of the first holder's work.
type Experiment struct {
	Changes    runner.Changes // its Work is the work under each fault; default: the declared one, or one below the lease and one above
	Strategies []string
	Runs       int      // of each lock at each length
	Faults     []string // default: all
}

// experimentScenario is what the runs of all shares have in common: one holder and one waiter.
const experimentScenario = `name: core
summary: Two clients ask for the lock at once.
clients: 2
sections: 1
work: 20s
think: 0s
`

// faultRows has the kinds of each row. Its name and its shares are those of the first, and its limits the least of all.
var faultRows = [][]guarantee.Kind{{guarantee.Pause}, guarantee.Outages, {guarantee.ClockJump}, {guarantee.Hang}}

const (
	experimentSteps = 6   // of each grid
	leaseParts      = 100 // the shortest length is one such part of the lease
	shoulderParts   = 2   // see [limits.rises]
)

// ExperimentInput returns the scenario that [Experiment].Changes change.
func ExperimentInput() runner.Input {
	s, err := scenarios.Parse("core.yaml", []byte(experimentScenario))
	if err != nil {
		panic(fmt.Sprintf("margin: %v", err)) // a constant
	}
	return runner.Input{Scenario: s, Source: []byte(experimentScenario)}
}

// experimentRow is the curve of one lock for one fault and work.
type experimentRow struct {
	series
	kinds   []guarantee.Kind // nil if the work varies
	work    chaos.Range
	longest time.Duration
	cases   *cases

	hungLockOut results.CurveLimit // only if the work varies
}

func (r *experimentRow) shoulder() int64 { return shoulderParts * int64(r.Scenario.Lease) / leaseParts }

// Check returns an error if some run would have no valid scenario.
func (e Experiment) Check() error {
	in, err := e.Changes.Apply(ExperimentInput())
	if err == nil {
		_, err = e.rowsOf(subject{Input: in})
	}
	return err
}

// Measure runs the locks. If ctx ends early, the facts hold what is known and are marked as interrupted.
func (e Experiment) Measure(ctx context.Context, o runner.Options) (verdict.Facts, error) {
	began := time.Now()
	b, done := newBench(ctx, o)
	defer done()
	in, err := e.Changes.Apply(ExperimentInput())
	if err != nil {
		return verdict.Facts{}, err
	}
	subjects, err := b.subjects(in, e.Strategies, e.Changes)
	if err != nil {
		return verdict.Facts{}, err
	}
	curves := curvesOf(b, in.Scenario, subjects, e.Runs)
	rows, err := e.measure(b, subjects)
	if err != nil {
		return verdict.Facts{}, err
	}
	curves.Experiment = &results.Experiment{Clients: in.Scenario.Clients}
	for _, s := range e.Changes.Set {
		curves.Experiment.Changes = append(curves.Experiment.Changes, s.String())
	}
	for _, row := range rows {
		row.addTo(curves, row.withLimits(row.curve(e.Runs), o))
	}
	return b.facts(curves, began), nil
}

// measure runs the grids, finds the limits, and then runs the lengths around those.
func (e Experiment) measure(b *bench, subjects []subject) (rows []*experimentRow, err error) {
	var tasks []task
	var all []*series
	for _, s := range subjects {
		byWork, err := e.rowsOf(s)
		if err != nil {
			return nil, err
		}
		traits, _ := b.Pool.Traits(b.ctx, s.lock.Name)
		for _, group := range byWork {
			cases := e.casesOf(s, traits)
			for _, row := range group {
				row.cases, rows, all = cases, append(rows, row), append(all, &row.series)
			}
			tasks = append(tasks, task{s.lock, func(search *limit.Search) { findLimits(search, group) }})
		}
	}
	const usualRuns = 1500
	return rows, cmp.Or(b.measure(all, e.Runs, noMoments), b.search(tasks, usualRuns), b.measure(all, e.Runs, noMoments))
}

// addTo puts the row's curve beside those of the other locks with the same fault and work.
func (r *experimentRow) addTo(all *results.Curves, c results.Curve) {
	if r.kinds == nil {
		all.Locks = append(all.Locks, c)
		return
	}
	x, f := all.Experiment, results.FaultCurves{Fault: string(r.kinds[0]), ShortestWorkMS: millis(int64(r.work.Min)), LongestWorkMS: millis(int64(r.work.Max))}
	if len(r.kinds) > 1 {
		f.Kinds = r.kinds
	}
	i := slices.IndexFunc(x.Faults, func(other results.FaultCurves) bool {
		return other.Fault == f.Fault && other.ShortestWorkMS == f.ShortestWorkMS && other.LongestWorkMS == f.LongestWorkMS
	})
	if i < 0 {
		i, x.Faults = len(x.Faults), append(x.Faults, f)
	}
	x.Faults[i].Locks = append(x.Faults[i].Locks, c)
}

// rowsOf returns the row of a lock without a fault, and then those of each work.
func (e Experiment) rowsOf(s subject) (byWork [][]*experimentRow, err error) {
	base, works := s.Scenario, e.works(s)
	beyondCap := times(max(longestHold(base), works[len(works)-1].Max), 1.25)
	byWork = append(byWork, []*experimentRow{newRow(s, nil, chaos.Range{}, beyondCap)})
	for _, work := range works {
		var rows []*experimentRow
		for _, kinds := range faultRows {
			longest := 2 * base.Lease
			if kinds[0] == guarantee.Hang { // the lock goes on renewing, so only a hang that outlasts the cap shows its limit
				longest = max(longest, times(longestHold(base), 1.25))
			}
			if e.Faults == nil || slices.Contains(e.Faults, string(kinds[0])) {
				rows = append(rows, newRow(s, kinds, work, longest))
			}
		}
		byWork = append(byWork, rows)
	}
	for _, row := range slices.Concat(byWork...) {
		err = cmp.Or(err, checkEnds(row.grid(), row.input))
	}
	return byWork, err
}

// works returns the work under each fault. The longer default stays below the cap if there is room.
func (e Experiment) works(s subject) []chaos.Range {
	base := s.Scenario
	if e.Changes.Work.Max > 0 || s.lock.MaxWork > 0 {
		return []chaos.Range{base.Work}
	}
	short, long := roundTime(base.Lease*2/3), base.Lease*3/2
	if capTime := longestHold(base) - base.Lease + base.Renew; capTime > base.Lease {
		long = min(long, (base.Lease+capTime)/2)
	}
	if rounded := roundTime(long); rounded > base.Lease {
		long = rounded
	}
	return []chaos.Range{{Min: short, Max: short}, {Min: long, Max: long}}
}

func newRow(s subject, kinds []guarantee.Kind, work chaos.Range, longest time.Duration) *experimentRow {
	r := &experimentRow{kinds: kinds, work: work, longest: roundTime(min(longest, longestLength))}
	r.series = series{subject: s, input: r.inputAt, workMS: millis(int64(work.Max))}
	r.add(r.grid()...)
	return r
}

func (r *experimentRow) grid() []int64 {
	grid := axis{to: int64(r.longest), steps: experimentSteps}.grid()
	grid[0] = max(int64(r.Scenario.Lease)/leaseParts, int64(time.Microsecond))
	return grid
}

// inputAt returns the scenario of the shares at a length.
func (r *experimentRow) inputAt(ns int64) (runner.Input, error) {
	base, length, work, name := r.Scenario, time.Duration(ns), r.work, "work"
	if r.kinds == nil {
		work = chaos.Range{Min: length, Max: length}
	}
	// Nobody may give up waiting, or be said to starve.
	patience := base.Wait + time.Duration(len(base.ThreadNames())*base.Sections)*(work.Max+base.Lease) + length
	source := base.Draft().With("work", fmt.Sprint(work.Min, "..", work.Max)).With("wait", patience).With("bounds.starved", patience).YAML()
	if r.kinds != nil {
		source, name = fmt.Appendf(source, "faults:\n  - %s\n", r.kinds[0].AtAnyMoment(length)), string(r.kinds[0])
	}
	s, err := scenarios.Parse(base.Name+".yaml", source)
	if err != nil {
		return runner.Input{}, err
	}
	s.Name, s.File = fmt.Sprintf("%s=%v", name, length), base.Name
	return runner.Input{Scenario: s, Source: source}, nil
}

func times(d time.Duration, factor float64) time.Duration { return time.Duration(float64(d) * factor) }

// roundTime keeps two digits.
func roundTime(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d >= 100*unit {
		unit *= 10
	}
	return d.Round(unit)
}
