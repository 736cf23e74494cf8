package verdict

import (
	"fmt"
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Cures lists the reference locks that simrun may recommend instead of s, the simplest first. The
// lowest rung releases by a plain DEL, which cures nothing. A single-server lock cannot replace a
// quorum lock, and no lock can replace a semaphore.
func Cures(s strategy.Strategy) []string {
	switch {
	case s.Permits > 1:
		return nil
	case s.Quorum:
		return []string{"redlock"}
	}
	return strategy.Ladder()[1:]
}

// explainHarm names the cure of each broken cell of a scenario, or says why there is none. It
// uses the known breaches of a built-in scenario, or else the cells of the reference locks.
func explainHarm(s *results.Scenario, own ...strategy.Strategy) {
	for i := range s.Strategies {
		cell := &s.Strategies[i]
		if cell.Guarantee != results.Broken || len(cell.Violations) == 0 { // no locking technique cures a panic
			continue
		}
		st, _ := strategy.Lookup(cell.Name, own...)
		cures := slices.DeleteFunc(Cures(st), func(rung string) bool { return rung == "token" && sparesToken(s) })
		if cell.AvoidableBy = cure(s, cell, cures); cell.AvoidableBy == "" {
			cell.Inherent = inherent(s, cell, cures)
		}
	}
}

// sparesToken reports whether a built-in scenario tests something that the token lock never does.
func sparesToken(s *results.Scenario) bool {
	if s.File != "" {
		return false // token's own cell says so
	}
	sc, err := scenarios.Load(s.Name)
	return err == nil && slices.ContainsFunc(sc.Happens, func(fact string) bool {
		return fact == "renewal" || fact == "subscription" || fact == "reentry"
	})
}

// cure returns the simplest lock that holds. If none does, it returns the simplest lock that avoids
// the cell's failures and is no worse than the cell's reference.
func cure(s *results.Scenario, cell *results.Strategy, cures []string) string {
	cures = cures[slices.Index(cures, cell.Name)+1:]
	if harm, _ := check.Lookup(cell.Harm); harm.NeedsFence { // only a lock with fencing tokens can cure bad tokens
		cures = slices.DeleteFunc(slices.Clone(cures), func(name string) bool { return name != "fenced" })
	}
	if rung := lowestWithin(s, cures, nil); rung != "" {
		return rung
	}
	accepted, known := breachedBy(s, cell.HeldTo)
	avoided := slices.ContainsFunc(cell.Mismatches, func(m results.Mismatch) bool {
		return cell.Violations[m.Property].Runs > 0 && !slices.Contains(accepted, m.Property)
	})
	if !known || !avoided {
		return ""
	}
	return lowestWithin(s, cures, accepted)
}

// lowestWithin returns the lowest rung that violates only accepted properties. A rung below a
// broken one does not count: it was lucky in its timing.
func lowestWithin(s *results.Scenario, rungs, accepted []string) (lowest string) {
	for _, rung := range slices.Backward(rungs) {
		breached, known := breachedBy(s, rung)
		breached = slices.DeleteFunc(breached, func(name string) bool { return slices.Contains(accepted, name) })
		switch {
		case known && len(breached) == 0:
			lowest = rung
		case anyProperty(breached, func(p check.Property) bool { return !p.NeedsFence }):
			return lowest
		}
	}
	return lowest
}

// inherent says why no lock avoids the harm of a cell. It returns "" unless every rung is
// known to break.
func inherent(s *results.Scenario, cell *results.Strategy, cures []string) string {
	harm, isProperty := check.Lookup(cell.Harm)
	lessHarm := ""
	ladder := strategy.Ladder()
	top := ladder[len(ladder)-1]
	var breached []string // by the top rung, after the loop
	for _, name := range ladder {
		if breached, _ = breachedBy(s, name); len(breached) == 0 {
			return ""
		}
		worst, _ := check.Lookup(slices.MinFunc(breached, check.Compare))
		if lessHarm == "" && name != top && slices.Contains(cures, name) && isProperty && worst.Severity > harm.Severity {
			lessHarm = fmt.Sprintf("inherent to leases, but %s keeps it to %s", name, worst.Name)
		}
	}
	fenceHelps := !anyProperty(breached, func(p check.Property) bool { return p.DefeatsFence })
	switch {
	case lessHarm != "":
		return lessHarm
	case isProperty && harm.Severity == check.Exclusion && fenceHelps && (cell.Name == top || cell.HeldTo == top):
		return results.InherentButFenced
	case isProperty && harm.Severity <= check.Exclusion && fenceHelps:
		return results.InherentInLeases
	}
	return results.NoLockHolds
}

func anyProperty(names []string, is func(check.Property) bool) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		p, _ := check.Lookup(name)
		return is(p)
	})
}

// breachedBy lists what a rung breaches in the scenario, if that is known.
func breachedBy(s *results.Scenario, rung string) (properties []string, known bool) {
	if breached, known := strategy.KnownBreaches(s.Name, rung); known && s.File == "" {
		return slices.Collect(maps.Keys(breached)), true
	}
	i := slices.IndexFunc(s.Strategies, func(c results.Strategy) bool { return c.Name == rung })
	if i < 0 || s.Strategies[i].Guarantee != results.Holds && len(s.Strategies[i].Violations) == 0 {
		return nil, false
	}
	return slices.Collect(maps.Keys(s.Strategies[i].Violations)), true
}
