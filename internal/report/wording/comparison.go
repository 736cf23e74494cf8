package wording

import (
	"fmt"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/statement"
	"github.com/lockchaos/simrun/reports/results"
)

// ComparisonTitle names the locks of a comparison, their lease and their work.
func ComparisonTitle(g results.LockGuarantee) string {
	return fmt.Sprintf("%s beside %s, with a lease of %s and work of %s",
		g.Strategy, text.List(statement.References()), ExactMillis(g.LeaseMS), ExactMillis(g.Comparison.WorkMS))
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
	return Map(statement.CasesOf(c), func(c statement.ComparedCase) results.Scenario {
		sc := c.Ran
		sc.Faults = nil                             // some only time the second client; the summary has the one that matters
		_, sc.Name, _ = strings.Cut(c.Event(), " ") // without its article
		switch {
		case c.Overruns:
			sc.Name, sc.Summary = c.Event(), "The work takes longer than planned, and outlasts the lease."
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
