package margin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Experiment compares locks with the same numbers. It varies the length of the work without a fault, and then that of
// each fault, which comes once in a run, at any moment of the first holder's work.
type Experiment struct {
	Changes    runner.Changes // its Work is the work under each fault; default: one below the lease, and one above
	Strategies []string
	Runs       int      // of each lock at each length
	Faults     []string // default: all
}

// experimentScenario is what all runs have in common: one holder and one waiter.
const experimentScenario = `name: core
summary: Two clients ask for the lock at once.
clients: 2
sections: 1
work: 20s
think: 0s
`

// experimentFaults lists the faults with the parameter for their length.
var experimentFaults = []struct {
	name, length string
	upToCap      bool // the lock goes on renewing, so only a fault that outlasts the cap shows its limit
}{
	{"pause", "for", false},
	{"partition", "for", false},
	{"clock-jump", "by", false},
	{"hang", "for", true},
}

const (
	experimentSteps = 6   // of each grid
	leaseParts      = 100 // the shortest length, and the precision of a limit, is one such part of the lease
	shoulderParts   = 4   // see [series]
)

// ExperimentInput returns the scenario that [Experiment].Changes change.
func ExperimentInput() runner.Input {
	s, err := scenarios.Parse("core.yaml", []byte(experimentScenario))
	if err != nil {
		panic(fmt.Sprintf("margin: %v", err)) // a constant
	}
	return runner.Input{Scenario: s, Source: []byte(experimentScenario)}
}

// experimentRow is the curves of all locks for one fault and work. Each lock has its own series, because its harms begin at its
// own lengths.
type experimentRow struct {
	fault string // "" if the work varies
	work  chaos.Range
	locks []*series
}

// Check returns an error if some run would have no valid scenario.
func (e Experiment) Check() error {
	_, _, err := e.rows()
	return err
}

// Measure runs the locks. If ctx ends early, the facts hold what is known and are marked as interrupted.
func (e Experiment) Measure(ctx context.Context, o runner.Options) (verdict.Facts, error) {
	base, rows, err := e.rows()
	if err != nil {
		return verdict.Facts{}, err
	}
	var all []*series
	for _, row := range rows {
		all = append(all, row.locks...)
	}
	const searchSeeds = 1 // the worst moments lead the bisection
	facts, err := measureAll(ctx, all, searchSeeds, e.Runs, o)
	if err != nil {
		return facts, err
	}
	x := &results.Experiment{Clients: base.Clients, Changes: slices.Clone(e.Changes.FixedLeases)}
	for _, s := range e.Changes.Set {
		x.Changes = append(x.Changes, s.String())
	}
	for _, row := range rows[1:] {
		x.Faults = append(x.Faults, results.FaultCurves{
			Fault: row.fault, ShortestWorkMS: millis(int64(row.work.Min)), LongestWorkMS: millis(int64(row.work.Max)), Locks: row.curves(base, e.Runs),
		})
	}
	facts.Curves = curvesOf(base, e.Runs, rows[0].curves(base, e.Runs))
	facts.Curves.Experiment = x
	return facts, nil
}

// rows returns the common scenario, the row without a fault, and then those of each work.
func (e Experiment) rows() (base *scenarios.Scenario, all []experimentRow, err error) {
	in, err := e.Changes.Apply(ExperimentInput())
	if err != nil {
		return nil, nil, err
	}
	base = in.Scenario
	works := e.works(base)
	beyondCap := times(max(longestHold(base), works[len(works)-1].Max), 1.25)
	all = append(all, e.row(base, experimentRow{}, beyondCap, func(length time.Duration) (chaos.Range, []scenarios.DraftFault) {
		return chaos.Range{Min: length, Max: length}, nil
	}))
	for _, work := range works {
		for _, f := range experimentFaults {
			if e.Faults != nil && !slices.Contains(e.Faults, f.name) {
				continue
			}
			end := 2 * base.Lease
			if f.upToCap {
				end = max(end, times(longestHold(base), 1.25))
			}
			all = append(all, e.row(base, experimentRow{fault: f.name, work: work}, end, func(length time.Duration) (chaos.Range, []scenarios.DraftFault) {
				params := scenarios.Draft{}.With(f.length, length).With("on", "entered").With("after", "any")
				return work, []scenarios.DraftFault{{Name: f.name, Params: params}}
			}))
		}
	}
	for _, row := range all {
		if err := row.locks[0].check(); err != nil {
			return nil, nil, err
		}
	}
	return base, all, nil
}

// works returns the work under each fault. The longer default stays below the cap if there is room.
func (e Experiment) works(base *scenarios.Scenario) []chaos.Range {
	if e.Changes.Work.Max > 0 {
		return []chaos.Range{e.Changes.Work}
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

// row adds the series of each lock to a row. at returns the work and the faults at a length.
func (e Experiment) row(base *scenarios.Scenario, row experimentRow, end time.Duration, at func(time.Duration) (chaos.Range, []scenarios.DraftFault)) experimentRow {
	least := max(int64(base.Lease)/leaseParts, int64(time.Microsecond))
	grid := axis{to: int64(roundTime(min(end, longestLength))), steps: experimentSteps}.grid()
	grid[0] = least
	input := func(length int64) (runner.Input, error) {
		work, faults := at(time.Duration(length))
		// Nobody may give up waiting, or be said to starve.
		patience := base.Wait + time.Duration(len(base.ThreadNames())*base.Sections)*(work.Max+base.Lease) + time.Duration(length)
		d := base.Draft().With("work", fmt.Sprint(work.Min, "..", work.Max)).With("faults", faults).With("wait", patience).With("bounds.starved", patience)
		s, err := d.Scenario()
		if err != nil {
			return runner.Input{}, err
		}
		s.Name, s.File = fmt.Sprintf("%s=%v", cmp.Or(row.fault, "work"), time.Duration(length)), base.Name
		if row.fault != "" {
			s.Name += fmt.Sprint(" work=", work.Max)
		}
		return runner.Input{Scenario: s, Source: d.YAML()}, nil
	}
	for _, lock := range e.Strategies {
		row.locks = append(row.locks, &series{
			locks: []string{lock}, grid: grid, input: input, precision: func(int64) int64 { return least },
			shoulder: shoulderParts * least, isFault: row.fault != "",
		})
	}
	return row
}

// curves returns the curve of each lock, with its limits.
func (r experimentRow) curves(base *scenarios.Scenario, runs int) (all []results.Curve) {
	for _, s := range r.locks {
		c := s.curves(runs)[0]
		points := s.points(c.Name)
		c.OneHolder = withRoom(limitOf(points, risksTwoHolders(points), runs), base)
		c.Finishes = withRoom(limitOf(points, results.CurvePoint.HasUnfinishedWork, runs), base)
		all = append(all, c)
	}
	return all
}

// risksTwoHolders returns the test for a point of one curve. If the curve has two holders anywhere, a holder without
// its key counts too, because it was luck that no waiter asked in time.
func risksTwoHolders(curve []results.CurvePoint) func(results.CurvePoint) bool {
	keyDecides := slices.ContainsFunc(curve, results.CurvePoint.HasTwoHolders)
	return func(p results.CurvePoint) bool { return p.HasTwoHolders() || keyDecides && p.KeyLost }
}

// limitOf returns the length up to which no point has a harm. That length has had all its runs.
func limitOf(points []results.CurvePoint, hasHarm func(results.CurvePoint) bool, runs int) results.CurveLimit {
	l := results.CurveLimit{Harm: results.HarmUnknown}
	for i, p := range points {
		switch {
		case hasHarm(p) && i == 0:
			return results.CurveLimit{Harm: results.HarmAtAny}
		case hasHarm(p) && l.Harm == results.HarmUnknown: // an interrupt has left no shorter length with all its runs
			return l
		case hasHarm(p):
			return results.CurveLimit{Harm: results.HarmBeyond, UpToMS: l.UpToMS}
		case p.Unknown:
			return results.CurveLimit{Harm: results.HarmUnknown, UpToMS: l.UpToMS}
		case p.Runs >= runs:
			l = results.CurveLimit{Harm: results.HarmNotSeen, UpToMS: p.LengthMS()}
		}
	}
	return l
}

// withRoom lowers a limit by a few round trips, because no run hits a worst moment more exactly.
func withRoom(l results.CurveLimit, s *scenarios.Scenario) results.CurveLimit {
	if l.Harm == results.HarmBeyond {
		unit := time.Duration(roundDown(max(int64(s.Lease)/(2*leaseParts), 1)))
		limit := time.Duration(l.UpToMS*float64(time.Millisecond)) - engine.Travel(s)
		l.UpToMS = millis(int64(max(limit, 0).Truncate(unit)))
	}
	return l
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
