package statement

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// This file words the comparison of a lock with the reference locks. Each claim about a lock rests on a case that ran.

const naive, watchdog = "naive", "watchdog"

// References names the locks beside which a guarantee shows the user's.
func References() []string { return []string{naive, watchdog, "capped"} }

// ComparedCase is a case of a comparison, with its results.
type ComparedCase struct {
	guarantee.Case
	Ran      results.Scenario
	Overruns bool // its work is longer than the user's
}

// CasesOf returns the cases of a comparison.
func CasesOf(c results.LockComparison) (all []ComparedCase) {
	for _, sc := range c.Cases {
		parsed, _ := guarantee.Parse(sc.Name)
		all = append(all, ComparedCase{parsed, sc, parsed.Work > guarantee.FromMS(c.WorkMS)})
	}
	return all
}

func (c ComparedCase) cell(lock string) results.Strategy {
	if i := slices.IndexFunc(c.Ran.Strategies, func(s results.Strategy) bool { return s.Name == lock }); i >= 0 {
		return c.Ran.Strategies[i]
	}
	return results.Strategy{}
}

func (c ComparedCase) hasTwoHolders(lock string) bool {
	return c.cell(lock).Violations[results.Overlap].Count > 0
}

// isUnclear reports whether the runs show neither two holders, nor that there was only one.
func (c ComparedCase) isUnclear(lock string) bool {
	s := c.cell(lock)
	hasEvidence := s.Runs > s.UnknownRuns && s.Guarantee != results.Unclear && s.Guarantee != results.NotApplicable
	return !c.hasTwoHolders(lock) && (!hasEvidence || slices.Contains(s.NotJudged, results.Overlap))
}

// harm says what went wrong with a lock, or returns "".
func (c ComparedCase) harm(lock string) string {
	switch {
	case c.hasTwoHolders(lock):
		return "gives " + lock + " two holders"
	case c.cell(lock).Aborted > 0:
		return "makes " + lock + " stop its holder"
	}
	return ""
}

// Event names what happens, as the subject of a sentence.
func (c ComparedCase) Event() string {
	switch length := text.Duration(c.Length); c.Kind {
	case guarantee.Work:
		return "work of " + text.Duration(c.Work)
	case guarantee.Partition:
		return "an outage of " + length
	case guarantee.Crash:
		return "a crash"
	default:
		return "a " + string(c.Kind) + " of " + length
	}
}

// renewalQuestion has what the answer to "would renewals help?" is made of.
type renewalQuestion struct {
	results.LockGuarantee
	cases []ComparedCase
}

// wouldRenewalsHelp answers that in two sentences at most, from the comparison of a guarantee.
func wouldRenewalsHelp(g results.LockGuarantee) string {
	q := renewalQuestion{g, CasesOf(*g.Comparison)}
	_, isUnclear := q.find(func(c ComparedCase) bool {
		return slices.ContainsFunc([]string{g.Strategy, naive, watchdog}, c.isUnclear)
	})
	switch {
	case g.Comparison.Interrupted:
		return "The comparison was interrupted, so it does not show whether renewals help."
	case isUnclear:
		return "Some runs gave too little evidence, so they do not show whether renewals help."
	case g.Comparison.Renews:
		return strings.TrimSpace(q.gainOfOwnRenewals() + " " + q.limitOfOwnRenewals())
	}
	return strings.TrimSpace(q.gainOfRenewals() + " " + q.remainder())
}

func (q renewalQuestion) find(match func(ComparedCase) bool) (ComparedCase, bool) {
	if i := slices.IndexFunc(q.cases, match); i >= 0 {
		return q.cases[i], true
	}
	return ComparedCase{}, false
}

// keepsToWork reports whether the holder neither overruns the compared work nor hangs.
func (c ComparedCase) keepsToWork() bool { return !c.Overruns && c.Kind != guarantee.Hang }

// favoursWatchdog reports whether watchdog finishes its work alone, and the user's lock does not.
func (q renewalQuestion) favoursWatchdog(c ComparedCase) bool {
	return c.harm(q.Strategy) != "" && c.harm(watchdog) == ""
}

// needsRenewals reports whether watchdog owes that to its renewals. If naive is safe too, the user's lock
// only keeps a margin that they lack.
func (q renewalQuestion) needsRenewals(c ComparedCase) bool {
	return q.favoursWatchdog(c) && c.hasTwoHolders(naive)
}

func (q renewalQuestion) work() string { return "work of " + guarantee.FormatMS(q.Comparison.WorkMS) }

// gainOfRenewals says what watchdog does better than a lock with a fixed lease.
func (q renewalQuestion) gainOfRenewals() string {
	c, helps := q.find(func(c ComparedCase) bool { return c.keepsToWork() && q.needsRenewals(c) })
	pause, _ := q.Limit(guarantee.Pause)
	switch {
	case helps && c.Kind == guarantee.Work:
		return fmt.Sprintf("Renewals would help: without any fault, %s %s, while watchdog finishes it with one holder.", c.Event(), c.harm(q.Strategy))
	case helps && c.Kind == guarantee.Pause && c.hasTwoHolders(q.Strategy) && pause.BreaksMS > 0 && q.WorkMS == q.Comparison.WorkMS:
		return fmt.Sprintf("Renewals would help with %s: watchdog keeps one holder through %s, and %s only through %s.",
			q.work(), c.Event(), q.Strategy, guarantee.FormatMS(pause.SafeMS))
	case helps:
		return fmt.Sprintf("Renewals would help with %s: %s %s, while watchdog finishes with one holder.", q.work(), c.Event(), c.harm(q.Strategy))
	}
	if q.Comparison.WorkMS <= q.cases[0].Ran.RenewMS {
		return fmt.Sprintf("Renewals would not help with %s, which is over before watchdog's first renewal.", q.work())
	}
	return "Renewals would not have helped in these runs with " + q.work() + "."
}

// remainder says what else a lock with a fixed lease would gain from renewals, and what they cost.
func (q renewalQuestion) remainder() string {
	var cost string
	if c, found := q.find(func(c ComparedCase) bool { return c.Kind == guarantee.Hang }); found {
		with, _ := c.cell(watchdog).ExcessLockOutMS()
		if without, isKnown := c.cell(q.Strategy).ExcessLockOutMS(); isKnown && with > 2*without {
			cost = "uncapped renewals keep the others out for as long as a holder hangs"
		}
	}
	_, helpedAlready := q.find(func(c ComparedCase) bool { return c.keepsToWork() && q.needsRenewals(c) })
	if c, found := q.find(func(c ComparedCase) bool { return c.Overruns && q.needsRenewals(c) }); found && !helpedAlready {
		return "They would help if the work took " + text.Duration(c.Work) + strings.TrimSuffix(", but "+cost, ", but ") + "."
	}
	clauses := slices.DeleteFunc([]string{q.unavoidable(), cost}, func(s string) bool { return s == "" })
	if len(clauses) == 0 {
		return ""
	}
	return "But " + strings.Join(clauses, ", and ") + "."
}

// unavoidable names a pause that no compared lock survives, or returns "".
func (q renewalQuestion) unavoidable() string {
	c, found := q.find(func(c ComparedCase) bool {
		return c.Kind == guarantee.Pause && !slices.ContainsFunc(c.Ran.Strategies, func(s results.Strategy) bool { return !c.hasTwoHolders(s.Name) })
	})
	if !found {
		return ""
	}
	return c.Event() + " gives two holders with or without renewals"
}

// gainOfOwnRenewals says what a lock that renews does better than naive.
func (q renewalQuestion) gainOfOwnRenewals() string {
	saves := func(c ComparedCase) bool {
		if c.Kind == guarantee.Work {
			return c.hasTwoHolders(naive) && c.harm(q.Strategy) == ""
		}
		// A fault may stop the holder, provided that the work finishes without one.
		return c.hasTwoHolders(naive) && !c.hasTwoHolders(q.Strategy) && q.cases[0].harm(q.Strategy) == ""
	}
	said := q.Strategy + " already renews"
	c, helps := q.find(func(c ComparedCase) bool { return c.keepsToWork() && saves(c) })
	switch {
	case helps && c.Kind == guarantee.Work:
		return fmt.Sprintf("%s, and needs to: without any fault, %s %s.", said, c.Event(), c.harm(naive))
	case helps:
		return fmt.Sprintf("%s, which helps with %s: it keeps one holder through %s, and naive does not.", said, q.work(), c.Event())
	}
	if c, helps = q.find(func(c ComparedCase) bool { return c.Overruns && saves(c) }); helps {
		return fmt.Sprintf("%s, which helped only when the work took %s instead of %s.", said, text.Duration(c.Work), guarantee.FormatMS(q.Comparison.WorkMS))
	}
	return fmt.Sprintf("%s, but that did not save its %s in any of these runs.", said, q.work())
}

// limitOfOwnRenewals says where the renewals of watchdog do better, or else where none help.
func (q renewalQuestion) limitOfOwnRenewals() string {
	if c, found := q.find(func(c ComparedCase) bool {
		// A lock may well stop a holder that hangs, overruns or cannot reach Redis.
		return q.favoursWatchdog(c) && c.Kind != guarantee.Hang && (c.hasTwoHolders(q.Strategy) || c.Kind == guarantee.Work && !c.Overruns)
	}); found {
		return fmt.Sprintf("But %s %s, while watchdog, which renews after each third of the lease, finishes with one holder.",
			c.Event(), c.harm(q.Strategy))
	}
	if said := q.unavoidable(); said != "" {
		return "But " + said + "."
	}
	return ""
}
