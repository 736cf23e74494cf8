package wording

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Headline says whether the locks are safe. If the user brought one lock, it says whether that lock
// passes. The sign before the headline is the [Mark] of g.
func Headline(r results.Results) (g results.Guarantee, sentence string) {
	if s := verdict.SweepAlone(r); s != nil {
		return SweepHeadline(r, *s)
	}
	if subjects := Subjects(r); len(subjects) == 1 {
		g, sentence = LockHeadline(r, subjects[0])
		failing := slices.DeleteFunc(StrategyNames(r), func(lock string) bool { return verdict.OfLock(r, lock) != results.Fail })
		if len(failing) > 0 && !slices.Contains(failing, subjects[0]) { // the sign is that of the whole test
			sentence = "The test fails for " + text.List(failing) + ", but " + sentence
		}
		return g, sentence
	}
	if missed := missedThresholds(r); len(missed) > 0 {
		return results.Broken, text.List(missed)
	}
	count, locks := guarantees(r)
	switch holding := count[results.Holds]; {
	case count[results.Broken] > 0:
		return results.Broken, cmp.Or(contrast(r), locksAre(count[results.Broken], locks)+" broken")
	case count[results.Unclear] > 0 || locks == 0:
		return results.Unclear, "Too little evidence"
	case holding == 0:
		return results.NotApplicable, "No scenario applies to these locks"
	case r.Verdict == results.Fail:
		return results.Holds, "No violation, but a result is not as the scenario expects"
	case holding < locks:
		return results.Holds, locksAre(holding, locks) + " ok; the test does not apply to the rest"
	case locks == 2:
		return results.Holds, "Both locks pass"
	}
	return results.Holds, fmt.Sprintf("All %d locks pass", locks)
}

// comparesBuiltins reports whether the results are a table of several locks, all of them built in.
func comparesBuiltins(r results.Results) bool {
	isTable := r.Baseline == nil && r.Curves == nil && verdict.SweepAlone(r) == nil
	return isTable && len(r.Scenarios) > 0 && isComparison(r)
}

// comparisonLine says that the results compare locks, and what each lock let happen.
func comparisonLine(r results.Results) string {
	if slices.ContainsFunc(r.Scenarios, func(sc results.Scenario) bool { return sc.File != "" }) { // its expect can make it a gate
		return "The test passes, as a comparison: " + harmsByLock(r)
	}
	return "Comparison: " + harmsByLock(r)
}

func harmsByLock(r results.Results) string {
	if said := contrast(r); said != "" && len(r.Scenarios) > 1 && !isScripted(r) {
		return said // it begins with a lock's name
	} else if said != "" {
		return strings.ToLower(said[:1]) + said[1:]
	}
	worst := func(lock string) check.Harm {
		harms := Map(verdict.ItemsOf(r, lock), func(i verdict.Item) check.Harm { return shownHarm(i.Cell) })
		return slices.MinFunc(harms, func(a, b check.Harm) int { return Rank(a) - Rank(b) })
	}
	words := map[check.Harm]string{
		check.LockedOut: "a lock-out", check.OtherFlaw: "a flaw", check.OK: "no violation",
		NothingDone: "no finished work", Unknown: "too little evidence", NotApplicable: "nothing tested",
	}
	return strings.Join(Map(GroupBy(LeadNames(r), worst), func(locks []string) string {
		harm, names := worst(locks[0]), text.List(locks)
		if len(locks) >= mostInHeadline {
			names = text.Count(len(locks), "lock")
		}
		return cmp.Or(words[harm], harm.String()) + " with " + names
	}), ", ")
}

// guarantees counts the locks by their guarantee over all scenarios.
func guarantees(r results.Results) (count map[results.Guarantee]int, locks int) {
	count = map[results.Guarantee]int{}
	for _, lock := range StrategyNames(r) {
		count[TallyOf(r, lock).Guarantee()]++
		locks++
	}
	return count, locks
}

func locksAre(n, locks int) string {
	if n == 1 {
		return OutOf(n, locks) + " locks is"
	}
	return OutOf(n, locks) + " locks are"
}

// LockHeadline says whether one lock is safe.
func LockHeadline(r results.Results, lock string) (g results.Guarantee, sentence string) {
	t := TallyOf(r, lock)
	in := func(n int) string {
		switch {
		case t.Cells <= 1:
			return ""
		case n == t.Cells:
			return " in all " + text.Count(n, "scenario")
		}
		return " in " + OutOf(n, t.Cells) + " scenarios"
	}
	if v := ReviewOf(r, lock); v.isJudgedAsOwn(r) {
		if t.Cells == 1 {
			return v.sign(), lock + " " + verdictVerbs[v.sign()] + ": " + v.defectsText() + "; " + Result(v.Items[0].Cell)
		}
		if v.Interrupted && v.Passes() {
			return results.Unclear, lock + " " + v.Headline()
		}
		return v.sign(), lock + " " + v.Headline()
	}
	switch g = t.Guarantee(); g {
	case results.Unclear:
		return g, lock + " is inconclusive" + in(t.Unknown)
	case results.NotApplicable:
		return g, "No scenario applies to " + lock
	case results.Holds:
		if verdict.OfLock(r, lock) == results.Fail {
			return g, lock + " has no violation, but does not do what the scenario expects"
		}
		if sentence = lock + " passes" + in(t.Harms[check.OK]); t.Harms[NotApplicable] > 0 {
			sentence += "; the rest do not apply"
		} else if !slices.ContainsFunc(verdict.ItemsOf(r, lock), func(i verdict.Item) bool { return !Idle(i.Cell) }) {
			sentence += ", although no section finished"
		}
		return g, sentence
	}
	sentence = lock + " is broken" + in(t.Broken)
	if t.Cells == 1 {
		sentence += ": " + HarmOf(verdict.ItemsOf(r, lock)[0].Cell).String()
	}
	return g, sentence
}

// isJudgedAsOwn reports whether the lock's headline is that of its review.
func (v Review) isJudgedAsOwn(r results.Results) bool {
	findings := TallyOf(r, v.Lock).Broken + len(v.Open) + len(withStatus(v.Thresholds, results.ThresholdMissed))
	return v.Guarantee != nil || IsOwn(v.Lock) && v.HasCauses() && findings > 0
}

var verdictVerbs = map[results.Guarantee]string{results.Broken: "fails", results.Unclear: "is inconclusive", results.Holds: "passes"}

// sign returns the guarantee whose sign stands before [Review.Headline].
func (v Review) sign() results.Guarantee {
	switch {
	case v.Verdict == results.Fail:
		return results.Broken
	case v.Verdict == results.Unknown:
		return results.Unclear
	}
	return results.Holds
}

// namesOrCount names up to two locks, and counts more with the noun.
func namesOrCount(locks []string, noun string) string {
	if len(locks) > 2 {
		return text.Count(len(locks), noun)
	}
	return text.List(locks)
}

// contrast compares the weakest lock with the strongest over several scenarios, by the worst
// harm that occurred. It returns "" if they do not differ. Of one scenario it speaks only if every
// lock allows two holders.
func contrast(r results.Results) string {
	if len(r.Scenarios) == 1 {
		return allOverlap(r.Scenarios[0])
	}
	locks, _ := Columns(r)
	// A lock with missing results must not look like the strongest.
	locks = slices.DeleteFunc(locks, func(lock string) bool {
		t := TallyOf(r, lock)
		return t.Unknown > 0 || t.Cells < len(r.Scenarios)
	})
	if len(r.Scenarios) < 2 || len(locks) < 2 {
		return ""
	}
	for _, harm := range []check.Harm{check.WrongData, check.TwoInside, check.LockedOut} {
		count := func(lock string) int { return TallyOf(r, lock).Harms[harm] }
		harmed := func(s results.Strategy) bool { return HarmOf(s) == harm }
		locks := slices.DeleteFunc(slices.Clone(locks), func(lock string) bool { return spared(r, lock, harmed) })
		if len(locks) == 0 {
			break
		}
		byCount := func(a, b string) int { return count(a) - count(b) }
		weak, strong := slices.MaxFunc(locks, byCount), slices.MinFunc(locks, byCount)
		if count(weak) > count(strong) {
			// Naming one of two equal locks would favour it.
			equals := func(to string) []string {
				return slices.DeleteFunc(slices.Clone(locks), func(lock string) bool { return count(lock) != count(to) })
			}
			what, fewest := harm.String(), "none"
			if harm == check.LockedOut {
				what = "a lock-out"
			}
			if count(strong) > 0 {
				fewest = "only " + text.Number(count(strong))
			}
			have := " have "
			if len(equals(weak)) == 1 {
				have = " has "
			}
			return fmt.Sprintf("%s in %s scenarios, but %s in %s", proviso(r)+namesOrCount(equals(weak), "lock")+have+what,
				OutOf(count(weak), len(r.Scenarios)), namesOrCount(equals(strong), "other lock"), fewest)
		}
		if count(weak) > 0 {
			break
		}
	}
	return ""
}

// isScripted reports whether the faults of some scenario come only at the moments that its author chose.
func isScripted(r results.Results) bool {
	for sc, s := range Cells(r) {
		if len(sc.Faults) > 0 && len(s.WorstMoments) == 0 {
			return true
		}
	}
	return false
}

// proviso begins a ranking of locks that other moments of the faults could change.
func proviso(r results.Results) string {
	if isScripted(r) {
		return "At scripted moments, "
	}
	return ""
}

// NextStep says how to get the evidence that the results lack. It returns "" if they
// lack none, or if each unknown result already gives its remedy.
func NextStep(r results.Results) string {
	switch {
	case r.Choice != nil:
		return ""
	case r.Interrupted && verdict.SweepAlone(r) == nil:
		return "for a shorter run, use fewer scenarios or fewer -seeds"
	case r.Curves != nil && r.Curves.Experiment != nil:
		return ChoosePointer + " `" + ChooseCommand(r.Made) + "`"
	}
	advice := ""
	for sc, s := range Cells(r) {
		switch {
		case s.Verdict != results.Unknown:
		case slices.ContainsFunc(s.Findings, func(f results.Finding) bool { return f.Class == check.Standstill }):
			return "the machine was too busy for live runs; repeat them with a lower -scale, or on a quieter one"
		case len(s.Findings) > 0, s.Missing != "", s.NotApplicable != "":
		case s.UnknownRuns == 0:
			if s.Runs < verdict.EnoughForNever && slices.Contains(slices.Collect(maps.Values(s.Expected)), string(scenarios.Some)) {
				advice = "try more -seeds"
			}
		case sc.File != "":
			advice = `check the scenario's "limit", its "require" and the triggers of its faults`
		}
	}
	if pointer := ExperimentPointer(r); pointer != "" && r.Verdict == results.Pass {
		return pointer
	}
	if g, _ := Headline(r); g == results.Holds && len(r.Scenarios) == 1 && r.Verdict == results.Pass && verdict.SweepAlone(r) == nil && r.Baseline == nil {
		return "one scenario proves little; try -scenario all"
	}
	return advice
}

// ExperimentPointer names the command that compares locks fairly, if built-in locks were compared in a
// core scenario. Otherwise it returns "".
func ExperimentPointer(r results.Results) string {
	isCore := func(sc results.Scenario) bool { return sc.File == "" && slices.Contains(scenarios.Core(), sc.Name) }
	if !comparesBuiltins(r) || !slices.ContainsFunc(r.Scenarios, isCore) {
		return ""
	}
	said := "`" + Program(r.Made) + " curves core` compares locks under "
	for _, s := range Cells(r) {
		if len(s.WorstMoments) > 0 {
			return said + "each kind and length of fault"
		}
	}
	return "these runs are scripted; " + said + "faults at any moment"
}

// Program returns the command that started simrun, without its flags.
func Program(m *results.Made) string {
	if m == nil {
		return "simrun"
	}
	program, _, _ := strings.Cut(m.Command, " -")
	return program
}

// programOf is [Program] without the name of a command.
func programOf(m *results.Made, command string) string {
	return strings.TrimSuffix(Program(m), " "+command)
}

// NotRunTexts lists the scenarios that did not start and the cells that lack runs.
func NotRunTexts(r results.Results) (texts []string) {
	var idle, short []string
	for _, cells := range GroupBy(r.NotRun, func(n results.NotRun) string { return n.Scenario }) {
		name := cells[0].Scenario
		if HasScenario(r, name) || slices.ContainsFunc(cells, func(n results.NotRun) bool { return n.Runs > 0 }) {
			counts := Map(cells, func(n results.NotRun) string { return n.Strategy + " " + OutOf(n.Runs, n.PlannedRuns) })
			short = append(short, name+" ("+strings.Join(counts, ", ")+")")
		} else {
			idle = append(idle, name)
		}
	}
	if len(idle) > 0 {
		texts = append(texts, "Not started: "+text.Some(idle))
	}
	if len(short) > 0 {
		texts = append(texts, "Incomplete: "+strings.Join(short, "; "))
	}
	return texts
}

// ScopeText says how much was run.
func ScopeText(r results.Results) string {
	runs := 0
	for _, s := range Cells(r) {
		runs += s.Runs
	}
	return fmt.Sprintf("%s, %s, %s", text.Count(len(r.Scenarios), "scenario"), text.Count(len(StrategyNames(r)), "lock"), text.Count(runs, "run"))
}

// PaceText compares the scenarios' time with real time.
func PaceText(r results.Results) string {
	kind := "virtual time"
	if r.Setup != nil {
		kind = "scenario time"
	}
	s := fmt.Sprintf("%s of %s in %s", text.MeasuredSeconds(r.VirtualSeconds), kind, text.MeasuredSeconds(r.WallSeconds))
	if r.WallSeconds > 0 {
		s += fmt.Sprintf(" (%s times real time)", text.Number(int(r.VirtualSeconds/r.WallSeconds)))
	}
	return s
}
