package verdict

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Facts is what the runs of a test have shown. The runner and the searches return facts, and [Decide] judges them.
// A field without a comment is that of [results.Results].
type Facts struct {
	Scenarios []ScenarioFacts // those with at least one run
	Sweeps    []results.Sweep
	Limits    []Limits // of each lock that has got a guarantee
	Curves    *results.Curves
	Choice    *results.Choice

	Own []OwnLock // set when their thresholds are due

	Live        bool // the runs were in real time
	Replay      bool
	Setup       *results.Setup
	Made        *results.Made
	Determinism *results.Determinism

	Finished    bool // no further run follows, so a test that has checked nothing is unknown
	Interrupted bool
	Stopped     *results.Stop
	NotRun      []results.NotRun

	VirtualSeconds, WallSeconds float64
}

// ScenarioFacts is a scenario, with the sums of each lock's runs.
type ScenarioFacts struct {
	*scenarios.Scenario
	ChangedBy string // the flags that changed it
	Cells     []*Cell

	Repeats     string // see [results.Scenario]
	NotRepeated []string
}

// Limits is what has been measured of a lock's guarantee. It has no sentences yet.
type Limits struct {
	Lock     lockinfo.Lock
	Measured results.LockGuarantee
}

// OwnLock is one of the user's locks.
type OwnLock struct {
	Lock      lockinfo.Lock
	Whole     bool                // it has had its whole test, which ends with a guarantee
	IsDue     bool                // the test has to check its thresholds, even if it is not whole
	HasFailed bool                // so its thresholds got no search
	Requested lockinfo.Thresholds // by a flag; they cannot pass unchecked even if they are not due

	Measured *results.LockGuarantee // as much as its thresholds need, if the test is not whole; may be nil
}

// Add adds the facts of further runs. The cells of one scenario stay together.
func (f *Facts) Add(more Facts) {
	f.Interrupted = f.Interrupted || more.Interrupted
	f.VirtualSeconds, f.WallSeconds = f.VirtualSeconds+more.VirtualSeconds, f.WallSeconds+more.WallSeconds
	f.NotRun = append(f.NotRun, more.NotRun...)
	f.Sweeps = append(f.Sweeps, more.Sweeps...)
	f.Limits = append(f.Limits, more.Limits...)
	if more.Setup != nil {
		f.Setup = cmp.Or(f.Setup, more.Setup).WithScales(more.Setup.JudgedScales...)
	}
	if more.Determinism != nil {
		sum := *more.Determinism
		if d := f.Determinism; d != nil {
			sum.Runs, sum.Differ = sum.Runs+d.Runs, sum.Differ+d.Differ
		}
		f.Determinism = &sum
	}
	for _, sc := range more.Scenarios {
		if i := f.index(sc.Name); i >= 0 {
			f.Scenarios[i].Cells = slices.Concat(f.Scenarios[i].Cells, sc.Cells)
		} else {
			f.Scenarios = append(f.Scenarios, sc)
		}
	}
}

// Has reports whether the named scenario has run.
func (f Facts) Has(scenario string) bool { return f.index(scenario) >= 0 }

func (f Facts) index(scenario string) int {
	return slices.IndexFunc(f.Scenarios, func(sc ScenarioFacts) bool { return sc.Name == scenario })
}

// Judged judges each cell by itself. That is enough for a search, which reads only counts and causes.
func (f Facts) Judged() []results.Scenario { return f.judge(false, false) }

// judge gives each cell its verdict. In a finished test, a lock of the user's needs a scenario that applies to it.
func (f Facts) judge(mayWithhold, isFinished bool) []results.Scenario {
	cells, isTested := map[*Cell]weighed{}, map[string]bool{}
	for _, sc := range f.Scenarios {
		for _, c := range sc.Cells {
			if cells[c] = c.weigh(); testsLock(cells[c].result) {
				isTested[c.Strategy.Name] = true
			}
		}
	}
	conclude := func(c *Cell) results.Strategy {
		needsTest := isFinished && (len(isTested) == 0 || !lockinfo.IsBuiltin(c.Strategy.Name))
		return cells[c].conclude(standing{mayWithhold && !c.IsProof, needsTest && !isTested[c.Strategy.Name]})
	}
	all := make([]results.Scenario, len(f.Scenarios))
	for i, sc := range f.Scenarios {
		s := scenarioOf(sc.Scenario, sc.Cells, conclude)
		s.ChangedBy, s.Repeats, s.NotRepeated = sc.ChangedBy, sc.Repeats, sc.NotRepeated
		if s.Repeats != "" { // the first scenario has these remarks
			s.NotChosen, s.FaultsMayMiss, s.FixedMoments = nil, false, false
		}
		all[i] = s
	}
	return all
}

// testsLock reports whether a cell's scenario applies to its lock, or names it and had the required events in some run.
// A scenario with several servers can expect something of a single-server lock.
func testsLock(cell results.Strategy) bool {
	wasHeldToExpectations := len(cell.Expected) > 0 && cell.HeldTo == "" && cell.MissedRuns < cell.Runs
	return cell.Guarantee != results.NotApplicable || wasHeldToExpectations
}
