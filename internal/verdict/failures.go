package verdict

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Failure is one reason why a lock does not pass. One run with true polls confirms it for all others.
type Failure struct {
	Lock string
	Name string // of a defect; or else of a property, or [lockinfo.Unknown]
	// Scenario is empty for a defect in the built-in scenarios. Anything else is accepted or expected for each scenario.
	Scenario string
	Leniency int // see [results.Cause]
}

// Failures has the rank of the worst proof of each failure. The lowest rank is the worst.
type Failures map[Failure]int

// Add adds a failure, unless it is known with a proof that is as bad.
func (all Failures) Add(f Failure, rank int) {
	if !all.Covers(f, rank) {
		all[f] = rank
	}
}

// Merge adds other failures.
func (all Failures) Merge(others Failures) {
	for f, rank := range others {
		all.Add(f, rank)
	}
}

// Covers reports whether a failure is known with a proof that is as bad.
func (all Failures) Covers(f Failure, rank int) bool {
	known, ok := all[f]
	return ok && known <= rank
}

// FailuresOf lists why a lock does not pass one run.
func FailuresOf(sc *scenarios.Scenario, lock lockinfo.Lock, run *Run) Failures {
	cell := cellOf(sc, lock, nil, run)
	judged, all := cell.Judge(), Failures{}
	all.addDefects(Named(sc), judged)
	hasDefects := len(all) > 0
	others := cell.misbehaviour(&judged)
	for _, m := range judged.Mismatches {
		others = append(others, m.Property)
	}
	if run.Unknown != "" && !hasDefects {
		others = append(others, lockinfo.Unknown)
	}
	for _, name := range others {
		explains := func(x results.Explanation) bool { return x.Property == propertyOf(name) && Fails(x) }
		if !slices.ContainsFunc(judged.Explained, explains) {
			all.Add(Failure{Lock: lock.Name, Name: name, Scenario: Named(sc).Family()}, 0)
		}
	}
	return all
}

// Confirmed lists the defects that fail locks in runs with true polls.
func Confirmed(judged []results.Scenario) Failures {
	all := Failures{}
	for _, sc := range judged {
		for _, cell := range sc.Strategies {
			all.addDefects(sc, cell)
		}
	}
	return all
}

func (all Failures) addDefects(sc results.Scenario, cell results.Strategy) {
	for _, x := range cell.Explained {
		for _, why := range x.Causes {
			if !why.Fails || x.Rested {
				continue
			}
			f := Failure{Lock: cell.Name, Name: strings.TrimSpace(why.Name + " " + why.Suspected), Leniency: why.Leniency()}
			if hasName := why.Kind == string(cause.Defect) || why.Suspected != ""; !hasName || sc.File != "" {
				f.Scenario = sc.Family()
			}
			byHarm := urgency(x)*len(check.Harms) + slices.Index(check.Harms, x.Harm())
			all.Add(f, 2*byHarm+first(neverRecovers(x))) // the order of compareProofs
		}
	}
}
