package verdict

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
)

// Blamed lists what keeps a lock from passing one run: each property with the cause that fails it and the defect
// that it suggests, and [lockinfo.Unknown] if the run is too little evidence. t may be nil.
func Blamed(sc *scenarios.Scenario, lock lockinfo.Lock, t *history.Traits, run *Run) (all []string) {
	if len(run.Explained)+len(run.Findings) == 0 && run.Unknown == "" {
		return nil
	}
	cell := Cell{Scenario: sc, Strategy: lock, Probed: t, Planned: 1, FewSeeds: true, Sum: NewSum(), Replay: func(string, uint64) string { return "" }}
	cell.Add(run)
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
