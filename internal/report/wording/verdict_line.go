package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// VerdictLine returns the first line of a report, and the [Mark] before it. It gives the verdict, and then the reason.
func VerdictLine(r results.Results) (mark results.Guarantee, sentence string) {
	g, sentence := Headline(r)
	switch {
	case r.Verdict == results.Fail:
		return results.Broken, cmp.Or(failureLine(r), withVerdict(r, sentence))
	case r.Verdict == results.Unknown:
		saysSo := r.Baseline == nil && (g == results.Unclear || g == results.NotApplicable)
		if idle := locksWithoutWork(r); len(idle) > 0 && !r.Interrupted {
			sentence = "The result is unknown: no section finished with " + namesOrCount(idle, "lock")
		} else if open := verdict.ChecksWith(r, results.NotChecked); len(open) > 0 && !saysSo && !r.Interrupted {
			sentence = "The result is unknown: " + CheckSubject(open[0]) + andMore(open) + " could not be checked"
		} else if !saysSo {
			sentence = "The test is incomplete"
		}
		return results.Unclear, sentence
	case r.Baseline != nil:
		return results.Holds, "The test passes: nothing got worse than the baseline"
	case comparesBuiltins(r) && (g == results.Holds || g == results.Broken):
		return Mark(g, r.Verdict), comparisonLine(r)
	case g == results.Broken:
		return Tolerated, "The test passes: " + metExpectations(r) + allowedHarms(r)
	}
	return g, sentence
}

// metExpectations begins the reason for a pass, if the user's files expect something.
func metExpectations(r results.Results) string {
	for sc, s := range Cells(r) {
		if sc.File != "" && s.IsNamed() {
			return "each expectation is met, but "
		}
	}
	return ""
}

// locksWithoutWork names the locks that do not pass because no section finished.
func locksWithoutWork(r results.Results) (locks []string) {
	for _, s := range Cells(r) {
		if s.Verdict == results.Unknown && Idle(s) && !slices.Contains(locks, s.Name) {
			locks = append(locks, s.Name)
		}
	}
	return locks
}

// withVerdict puts the verdict before the headline of a failed test, unless that has it.
func withVerdict(r results.Results, headline string) string {
	subjects := Subjects(r)
	if len(subjects) == 1 && (ReviewOf(r, subjects[0]).isJudgedAsOwn(r) || verdict.OfLock(r, subjects[0]) != results.Fail) {
		return headline
	}
	if beginsWithLock := slices.ContainsFunc(StrategyNames(r), func(lock string) bool { return strings.HasPrefix(headline, lock) }); !beginsWithLock {
		headline = strings.ToLower(headline[:1]) + headline[1:]
	}
	return "The test fails: " + headline
}

// allowedHarms names the worst harm of a test that passes, and the scenarios that allow it.
func allowedHarms(r results.Results) string {
	var where, locks []string
	worst := check.OK
	for sc, s := range Cells(r) {
		harm := HarmOf(s)
		if s.Guarantee != results.Broken || Rank(harm) > Rank(worst) {
			continue
		}
		if harm != worst {
			worst, where, locks = harm, nil, nil
		}
		where, locks = append(where, sc.Name), append(locks, s.Name)
	}
	where, locks = slices.Compact(where), slices.Compact(slices.Sorted(slices.Values(locks)))
	allow := " allow "
	if len(where) == 1 {
		allow = " allows "
	}
	return theScenarios(where) + allow + harmNoun(worst) + " with " + namesOrCount(locks, "lock") + refusedWork(r)
}

// refusedWork says how much work of rightful holders is lost to fencing tokens that went back, or returns "".
func refusedWork(r results.Results) string {
	refused, sections := 0, 0
	for _, s := range Cells(r) {
		if s.Violations["old-fence"].Count > 0 {
			refused, sections = refused+s.RejectedWrites, sections+s.Sections
		}
	}
	if refused == 0 {
		return ""
	}
	return ", although the store refuses the work of " + OutOf(refused, sections) + " sections"
}

func harmNoun(h check.Harm) string {
	return cmp.Or(map[check.Harm]string{check.LockedOut: "a lock-out", check.OtherFlaw: "a flaw"}[h], h.String())
}

func theScenarios(names []string) string {
	if len(names) == 1 {
		return "the scenario " + names[0]
	}
	return text.FewScenarios(names)
}

// missedExpectation names the first expectation that some results miss, in the scenario's words. It is "" if there is none.
func missedExpectation(items []verdict.Item) string {
	var first string
	var where []string
	for _, item := range items {
		for _, m := range item.Cell.MissedExpectations() {
			if written := cmp.Or(m.Spelling, m.Property) + ": " + m.Want; first == "" || written == first {
				first, where = written, append(where, item.Scenario)
			}
		}
	}
	if first == "" {
		return ""
	}
	return `it misses "` + first + `" in ` + theScenarios(where)
}

// failureLine names what has failed, if that is a baseline or an expectation. [Headline] counts defects.
func failureLine(r results.Results) string {
	failed := verdict.ChecksWith(r, results.Failed)
	isOther := func(c results.Check) bool { return c.Kind != results.CheckExpectation }
	if len(failed) == 0 || r.Baseline == nil && slices.ContainsFunc(failed, isOther) && len(OwnLocks(r)) == 1 {
		return ""
	}
	if i := slices.IndexFunc(failed, func(c results.Check) bool { return !isOther(c) }); i >= 0 {
		failed = slices.Concat(failed[i:i+1], failed[:i], failed[i+1:]) // a requirement comes first
	} else if r.Baseline == nil {
		return ""
	}
	byLock := GroupBy(failed, func(c results.Check) string { return c.Strategy })
	said := byLock[0][0].Strategy + " fails: " + failureOfLock(r, byLock[0])
	if others := Map(byLock[1:], func(checks []results.Check) string { return checks[0].Strategy }); len(others) > 0 {
		said += "; " + Subject(others, "fails", "fail") + " too"
	}
	return said
}

func failureOfLock(r results.Results, failed []results.Check) string {
	var where []string
	c := failed[0]
	for _, other := range failed {
		if other.Kind == c.Kind {
			where = append(where, other.Scenario)
		}
	}
	switch {
	case c.Kind == results.CheckThreshold:
		return "it misses " + text.Count(len(where), "threshold")
	case c.Kind == results.CheckBaseline && c.Scenario == "":
		return "it guarantees less than in the baseline"
	case c.Kind == results.CheckBaseline:
		return "it got worse in " + theScenarios(where)
	case c.Kind == results.CheckExpectation:
		items := slices.DeleteFunc(verdict.ItemsOf(r, c.Strategy), func(i verdict.Item) bool { return !slices.Contains(where, i.Scenario) })
		return cmp.Or(missedExpectation(items), "it misbehaves in "+theScenarios(where))
	}
	return "it has a defect in " + theScenarios(where) + ", which the baseline lacks"
}

func andMore(checks []results.Check) string {
	if len(checks) == 1 {
		return ""
	}
	return " and " + text.Number(len(checks)-1) + " more"
}
