package wording

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// ScenariosOf returns the scenario of each item.
func ScenariosOf(items []verdict.Item) []string {
	return Map(items, func(i verdict.Item) string { return i.Scenario })
}

// Tally counts the results of one lock over all scenarios that were planned for it.
type Tally struct {
	Harms                  map[check.Harm]int
	Cells, Broken, Unknown int
}

// TallyOf counts the results of the named lock. A scenario that did not start is unknown.
func TallyOf(r results.Results, lock string) Tally {
	t := Tally{Harms: map[check.Harm]int{}}
	for _, item := range verdict.ItemsOf(r, lock) {
		t.Cells++
		t.Harms[HarmOf(item.Cell)]++
		if item.Cell.Guarantee == results.Broken {
			t.Broken++
		}
	}
	t.Unknown = t.Harms[Unknown]
	return t
}

// Guarantee returns the guarantee of the lock as a whole.
func (t Tally) Guarantee() results.Guarantee {
	switch {
	case t.Broken > 0:
		return results.Broken
	case t.Unknown > 0 || t.Cells == 0:
		return results.Unclear
	case t.Harms[check.OK] == 0:
		return results.NotApplicable
	}
	return results.Holds
}

// Worker names the lock of a worker that runs without -strategy.
const Worker = lockinfo.Worker

// LockName returns the name that reports give a lock. Results list a user's worker under the
// name of the reference lock whose defects it accepts.
func LockName(r results.Results, lock string) string {
	if r.Setup == nil || r.Setup.Worker == "" || lock == Worker {
		return lock
	}
	return "worker (like " + lock + ")"
}

// NameWorkers returns a copy of r for display, in which each lock has its [LockName].
func NameWorkers(r results.Results) results.Results {
	if r.Setup == nil || r.Setup.Worker == "" {
		return r
	}
	rename := func(s results.Strategy) results.Strategy {
		s.Mismatches = Map(s.Mismatches, func(m results.Mismatch) results.Mismatch {
			m.Text = MismatchText(m) // drops the old name
			return m
		})
		s.Name, s.Summary, s.Worker = LockName(r, s.Name), r.Setup.Worker, r.Setup.Worker
		return s
	}
	r.Scenarios, r.NotRun = slices.Clone(r.Scenarios), slices.Clone(r.NotRun)
	for i, sc := range r.Scenarios {
		r.Scenarios[i].Strategies = Map(sc.Strategies, rename)
	}
	r.Checks = Map(r.Checks, func(c results.Check) results.Check {
		if c.Strategy != "" {
			c.Strategy = LockName(r, c.Strategy)
		}
		return c
	})
	for i, n := range r.NotRun {
		r.NotRun[i].Strategy = LockName(r, n.Strategy)
	}
	return r
}

// IsOwn reports whether the lock is the user's own and not a built-in one.
func IsOwn(lock string) bool {
	return !lockinfo.IsBuiltin(lock)
}

// OwnLocks lists the user's own locks.
func OwnLocks(r results.Results) []string {
	return slices.DeleteFunc(StrategyNames(r), func(lock string) bool { return !IsOwn(lock) })
}

// Subjects lists the locks that a run is about: the user's own, or the only lock that
// ran. It is empty for a comparison of built-in locks.
func Subjects(r results.Results) []string {
	if names := StrategyNames(r); len(names) == 1 {
		return names
	}
	return OwnLocks(r)
}

// LeadNames lists all locks: the user's own, then the ladder, then the other built-in ones.
func LeadNames(r results.Results) []string {
	ladder, names := lockinfo.Ladder(), StrategyNames(r)
	place := func(lock string) int {
		if i := slices.Index(ladder, lock); i >= 0 || IsOwn(lock) {
			return i
		}
		return len(ladder)
	}
	slices.SortStableFunc(names, func(a, b string) int { return place(a) - place(b) })
	return names
}

// Columns separates the locks that ran in most scenarios from those, such as redlock,
// whose column would be mostly empty.
func Columns(r results.Results) (common, rare []string) {
	for _, lock := range LeadNames(r) {
		if 2*TallyOf(r, lock).Cells >= len(r.Scenarios) {
			common = append(common, lock)
		} else {
			rare = append(rare, lock)
		}
	}
	return common, rare
}

// Pattern is a group of scenarios in which each lock has the same result.
type Pattern struct {
	Scenarios []string
	Harms     []check.Harm // for each lock; empty where it did not run
}

// troubled counts the locks that are broken or unknown.
func (p Pattern) troubled() (n int) {
	for _, h := range p.Harms {
		if h != "" && Rank(h) < Rank(check.OK) {
			n++
		}
	}
	return n
}

// Patterns groups the scenarios by the results of the given locks. The groups in which
// the fewest locks break come first.
func Patterns(r results.Results, locks []string) (all []Pattern) {
	for _, sc := range r.Scenarios {
		harms, ran := make([]check.Harm, len(locks)), false
		for i, lock := range locks {
			if s := FindStrategy(sc, lock); s != nil {
				harms[i], ran = shownHarm(*s), true
			}
		}
		if i := slices.IndexFunc(all, func(p Pattern) bool { return slices.Equal(p.Harms, harms) }); i >= 0 {
			all[i].Scenarios = append(all[i].Scenarios, sc.Name)
		} else if ran {
			all = append(all, Pattern{[]string{sc.Name}, harms})
		}
	}
	slices.SortStableFunc(all, func(a, b Pattern) int {
		return cmp.Or(a.troubled()-b.troubled(), slices.CompareFunc(a.Harms, b.Harms, func(x, y check.Harm) int { return Rank(y) - Rank(x) }))
	})
	return all
}

// Unrepeatable lists the locks for which one seed gave two different runs.
func Unrepeatable(r results.Results) []string {
	varies := func(i verdict.Item) bool {
		return slices.ContainsFunc(i.Cell.Findings, func(f results.Finding) bool { return f.Class == check.NotDeterministic })
	}
	return slices.DeleteFunc(LeadNames(r), func(lock string) bool { return !slices.ContainsFunc(verdict.ItemsOf(r, lock), varies) })
}

// Worst picks the violation that a report shows first. It prefers a cell that fails, then
// the user's own lock, then the worst harm, then a lost update, then a harm that another lock avoids.
func Worst(r results.Results) (worst verdict.Item, found bool) {
	unless := map[bool]int{false: 1}
	order := func(s results.Strategy) []int {
		lost := s.Violates(results.LostUpdate)
		return []int{unless[Fails(s)], unless[IsOwn(s.Name)], Rank(HarmOf(s)), unless[lost], unless[s.AvoidableBy != ""]}
	}
	for _, sc := range r.Scenarios {
		// The strongest lock wins a tie: a weak one may break before the scenario's fault matters.
		for _, lock := range slices.Backward(LeadNames(results.Results{Scenarios: []results.Scenario{sc}})) {
			s := *FindStrategy(sc, lock)
			if s.FirstViolation != nil && (!found || slices.Compare(order(s), order(worst.Cell)) < 0) {
				worst, found = verdict.ItemOf(sc, s), true
			}
		}
	}
	return worst, found
}
