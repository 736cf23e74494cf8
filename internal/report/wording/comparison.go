package wording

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
func References() []string { return []string{naive, watchdog, Capped} }

// comparedCase is a case of a comparison, with its results.
type comparedCase struct {
	guarantee.Case
	ran      results.Scenario
	overruns bool // its work is longer than the user's
}

func comparedCases(c results.LockComparison) []comparedCase {
	return Map(c.Cases, func(sc results.Scenario) comparedCase {
		parsed, _ := guarantee.Parse(sc.Name)
		return comparedCase{parsed, sc, parsed.Work > guarantee.FromMS(c.WorkMS)}
	})
}

func (c comparedCase) cell(lock string) results.Strategy {
	if s := FindStrategy(c.ran, lock); s != nil {
		return *s
	}
	return results.Strategy{}
}

func (c comparedCase) hasTwoHolders(lock string) bool { return Overlaps(c.cell(lock)).Value > 0 }

// harm says what went wrong with a lock, or returns "".
func (c comparedCase) harm(lock string) string {
	switch {
	case c.hasTwoHolders(lock):
		return "gives " + lock + " two holders"
	case c.cell(lock).Aborted > 0:
		return "makes " + lock + " stop its holder"
	}
	return ""
}

// event names what happens, as the subject of a sentence.
func (c comparedCase) event() string {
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
	cases []comparedCase
}

// WouldRenewalsHelp answers that in two sentences at most, from the comparison of a guarantee.
func WouldRenewalsHelp(g results.LockGuarantee) string {
	q := renewalQuestion{g, comparedCases(*g.Comparison)}
	_, isUnclear := q.find(func(c comparedCase) bool {
		return slices.ContainsFunc([]string{g.Strategy, naive, watchdog}, func(lock string) bool { return Overlaps(c.cell(lock)).IsMissing() })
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

func (q renewalQuestion) find(match func(comparedCase) bool) (comparedCase, bool) {
	if i := slices.IndexFunc(q.cases, match); i >= 0 {
		return q.cases[i], true
	}
	return comparedCase{}, false
}

// keepsToWork reports whether the holder neither overruns the compared work nor hangs.
func (c comparedCase) keepsToWork() bool { return !c.overruns && c.Kind != guarantee.Hang }

// favoursWatchdog reports whether watchdog finishes its work alone, and the user's lock does not.
func (q renewalQuestion) favoursWatchdog(c comparedCase) bool {
	return c.harm(q.Strategy) != "" && c.harm(watchdog) == ""
}

// needsRenewals reports whether watchdog owes that to its renewals. If naive is safe too, the user's lock
// only keeps a margin that they lack.
func (q renewalQuestion) needsRenewals(c comparedCase) bool {
	return q.favoursWatchdog(c) && c.hasTwoHolders(naive)
}

func (q renewalQuestion) work() string { return "work of " + ExactMillis(q.Comparison.WorkMS) }

// gainOfRenewals says what watchdog does better than a lock with a fixed lease.
func (q renewalQuestion) gainOfRenewals() string {
	c, helps := q.find(func(c comparedCase) bool { return c.keepsToWork() && q.needsRenewals(c) })
	pause, _ := q.Limit(guarantee.Pause)
	switch {
	case helps && c.Kind == guarantee.Work:
		return fmt.Sprintf("Renewals would help: without any fault, %s %s, while watchdog finishes it with one holder.", c.event(), c.harm(q.Strategy))
	case helps && c.Kind == guarantee.Pause && c.hasTwoHolders(q.Strategy) && pause.BreaksMS > 0 && q.WorkMS == q.Comparison.WorkMS:
		return fmt.Sprintf("Renewals would help with %s: watchdog keeps one holder through %s, and %s only through %s.",
			q.work(), c.event(), q.Strategy, ExactMillis(pause.SafeMS))
	case helps:
		return fmt.Sprintf("Renewals would help with %s: %s %s, while watchdog finishes with one holder.", q.work(), c.event(), c.harm(q.Strategy))
	}
	if q.Comparison.WorkMS <= q.cases[0].ran.RenewMS {
		return fmt.Sprintf("Renewals would not help with %s, which is over before watchdog's first renewal.", q.work())
	}
	return "Renewals would not have helped in these runs with " + q.work() + "."
}

// remainder says what else a lock with a fixed lease would gain from renewals, and what they cost.
func (q renewalQuestion) remainder() string {
	var cost string
	if c, found := q.find(func(c comparedCase) bool { return c.Kind == guarantee.Hang }); found {
		if with, without := LockOut(c.cell(watchdog)), LockOut(c.cell(q.Strategy)); !without.IsMissing() && with.Value > 2*without.Value {
			cost = "uncapped renewals keep the others out for as long as a holder hangs"
		}
	}
	_, helpedAlready := q.find(func(c comparedCase) bool { return c.keepsToWork() && q.needsRenewals(c) })
	if c, found := q.find(func(c comparedCase) bool { return c.overruns && q.needsRenewals(c) }); found && !helpedAlready {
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
	c, found := q.find(func(c comparedCase) bool {
		return c.Kind == guarantee.Pause && !slices.ContainsFunc(c.ran.Strategies, func(s results.Strategy) bool { return !c.hasTwoHolders(s.Name) })
	})
	if !found {
		return ""
	}
	return c.event() + " gives two holders with or without renewals"
}

// gainOfOwnRenewals says what a lock that renews does better than naive.
func (q renewalQuestion) gainOfOwnRenewals() string {
	saves := func(c comparedCase) bool {
		if c.Kind == guarantee.Work {
			return c.hasTwoHolders(naive) && c.harm(q.Strategy) == ""
		}
		// A fault may stop the holder, provided that the work finishes without one.
		return c.hasTwoHolders(naive) && !c.hasTwoHolders(q.Strategy) && q.cases[0].harm(q.Strategy) == ""
	}
	said := q.Strategy + " already renews"
	c, helps := q.find(func(c comparedCase) bool { return c.keepsToWork() && saves(c) })
	switch {
	case helps && c.Kind == guarantee.Work:
		return fmt.Sprintf("%s, and needs to: without any fault, %s %s.", said, c.event(), c.harm(naive))
	case helps:
		return fmt.Sprintf("%s, which helps with %s: it keeps one holder through %s, and naive does not.", said, q.work(), c.event())
	}
	if c, helps = q.find(func(c comparedCase) bool { return c.overruns && saves(c) }); helps {
		return fmt.Sprintf("%s, which helped only when the work took %s instead of %s.", said, text.Duration(c.Work), ExactMillis(q.Comparison.WorkMS))
	}
	return fmt.Sprintf("%s, but that did not save its %s in any of these runs.", said, q.work())
}

// limitOfOwnRenewals says where the renewals of watchdog do better, or else where none help.
func (q renewalQuestion) limitOfOwnRenewals() string {
	if c, found := q.find(func(c comparedCase) bool {
		// A lock may well stop a holder that hangs, overruns or cannot reach Redis.
		return q.favoursWatchdog(c) && c.Kind != guarantee.Hang && (c.hasTwoHolders(q.Strategy) || c.Kind == guarantee.Work && !c.overruns)
	}); found {
		return fmt.Sprintf("But %s %s, while watchdog, which renews after each third of the lease, finishes with one holder.",
			c.event(), c.harm(q.Strategy))
	}
	if said := q.unavoidable(); said != "" {
		return "But " + said + "."
	}
	return ""
}

// ComparisonTitle names the locks of a comparison, their lease and their work.
func ComparisonTitle(g results.LockGuarantee) string {
	return fmt.Sprintf("%s beside %s, with a lease of %s and work of %s",
		g.Strategy, text.List(References()), ExactMillis(g.LeaseMS), ExactMillis(g.Comparison.WorkMS))
}

// ComparedWork says why a comparison has other work than the user declared, or returns "".
func ComparedWork(g results.LockGuarantee) string {
	work := ExactMillis(g.Comparison.WorkMS)
	longest, _ := g.Limit(guarantee.Work)
	switch {
	case g.MaxWorkMS == 0 && longest.SafeMS == g.Comparison.WorkMS:
		return "You declared no work, so these runs use " + work + ", the longest that the guarantee allows. Shorter work may get another answer."
	case g.MaxWorkMS == 0:
		return "You declared no work, so these runs use " + work + ". Other work may get another answer."
	case ExactMillis(g.MaxWorkMS) != work:
		return "These runs use work of " + work + " in place of the declared " + ExactMillis(g.MaxWorkMS) + "."
	}
	return ""
}

// ComparedScenarios returns the cases of a comparison, with names and summaries for a chart.
func ComparedScenarios(c results.LockComparison) []results.Scenario {
	return Map(comparedCases(c), func(c comparedCase) results.Scenario {
		sc := c.ran
		sc.Faults = nil                             // some only time the second client; the summary has the one that matters
		_, sc.Name, _ = strings.Cut(c.event(), " ") // without its article
		switch {
		case c.overruns:
			sc.Name, sc.Summary = c.event(), "The work takes longer than planned, and outlasts the lease."
		case c.Kind == guarantee.Work:
			sc.Name, sc.Summary = "no fault", "A holder does its work, and nothing goes wrong."
		case c.Kind == guarantee.Pause:
			sc.Summary = "Each holder's process stops, " + text.Measured(c.At) + " into its work."
		case c.Kind == guarantee.Partition:
			sc.Summary = "Each holder is cut off from Redis as its work begins."
		case c.Kind == guarantee.Crash:
			sc.Summary = "Each holder dies as its work begins."
		case c.Kind == guarantee.Hang:
			sc.Summary = "A holder's work is stuck, while its process and any renewals go on."
		}
		return sc
	})
}

// ComparedLesson says which locks had two holders in a case. Other violations of the reference locks are beside the point.
func ComparedLesson(sc results.Scenario) string {
	two := locksThat(sc, func(s results.Strategy) bool { return Overlaps(s).Value > 0 })
	one := locksThat(sc, func(s results.Strategy) bool { return Overlaps(s) == countFigure(0) })
	switch len(sc.Strategies) {
	case len(two):
		return "Every lock allows two holders"
	case len(one):
		return "Every lock keeps one holder"
	}
	var parts []string
	if len(two) > 0 {
		parts = append(parts, Subject(two, "allows two holders", "allow two holders"))
	}
	if len(one) > 0 {
		parts = append(parts, Subject(one, "keeps one holder", "keep one holder"))
	}
	return strings.Join(parts, "; ")
}
