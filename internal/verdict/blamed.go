package verdict

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Blamed lists what keeps a lock from passing one run: each property with the cause that fails it and the defect
// that it suggests, and [lockinfo.Unknown] if the run is too little evidence. t may be nil.
func Blamed(sc *scenarios.Scenario, lock lockinfo.Lock, t *history.Traits, run *Run) (all []string) {
	if len(run.Explained)+len(run.Findings) == 0 && run.Unknown == "" {
		return nil
	}
	cell := cellOf(sc, lock, t, run)
	judged := cell.Judge()
	for _, x := range judged.Explained {
		for _, why := range x.Causes {
			if why.Fails {
				all = append(all, strings.TrimSpace(x.Property+" "+why.Name+" "+why.Suspected))
			}
		}
	}
	for _, m := range judged.Mismatches {
		all = append(all, m.Property)
	}
	all = append(all, cell.misbehaviour(&judged)...)
	if run.Unknown != "" {
		all = append(all, lockinfo.Unknown)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Failing lists the defects that fail a lock in one run.
func Failing(sc *scenarios.Scenario, lock lockinfo.Lock, run *Run) []results.Defect {
	if len(run.Explained)+len(run.Findings) == 0 {
		return nil
	}
	all := DefectsIn(Named(sc, cellOf(sc, lock, nil, run).Judge()))
	return slices.DeleteFunc(all, func(d results.Defect) bool { return !d.Fails })
}

func cellOf(sc *scenarios.Scenario, lock lockinfo.Lock, t *history.Traits, run *Run) *Cell {
	cell := &Cell{Scenario: sc, Strategy: lock, Probed: t, Planned: 1, FewSeeds: true, Sum: NewSum(), Replay: func(string, uint64) string { return "" }}
	cell.Add(run)
	return cell
}

// Alone judges one run without its scenario's expectations, for a search or a stored history. If properties are
// forbidden, exactly their violations fail, even at a limit. Otherwise the defects that the lock does not accept fail.
func Alone(scenario string, lock lockinfo.Lock, t *history.Traits, run *Run, replay string, forbidden ...string) results.Scenario {
	sc := &scenarios.Scenario{Name: scenario, Origin: scenarios.FromLibrary} // a history does not say that it is from a file
	if len(forbidden) > 0 {
		sc.Expect = map[string]map[string]scenarios.Expectation{lock.Name: {}}
	}
	for _, property := range forbidden {
		sc.Expect[lock.Name][property] = scenarios.None
	}
	cell := cellOf(sc, lock, t, run)
	cell.Replay = func(string, uint64) string { return replay }
	return results.Scenario{Name: scenario, Strategies: []results.Strategy{cell.Judge()}}
}
