package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Figure is a number as reports show it. The text is "?" if the number is unknown, and "–" if it
// was not measured.
type Figure struct {
	Value float64
	Text  string
	Share bool // the value runs from 0 to 1
}

var unknownFigure, noFigure = Figure{Text: "?"}, Figure{Text: "–"}

// IsMissing reports whether the number is unknown, or was not measured.
func (f Figure) IsMissing() bool { return f == unknownFigure || f == noFigure }

// Violations counts the violations of a property. Without enough evidence, none is not 0.
func Violations(s results.Strategy, property string) Figure {
	switch n := s.Violations[property].Count; {
	case n > 0:
		return countFigure(n)
	case slices.Contains(s.NotJudged, property), s.Guarantee == results.NotApplicable:
		return noFigure
	case s.Guarantee == results.Unclear, s.Runs == s.UnknownRuns:
		return unknownFigure
	}
	return countFigure(0)
}

func countFigure(n int) Figure { return Figure{Value: float64(n), Text: text.Number(n)} }

func shareFigure(n, all int) Figure {
	return Figure{Value: float64(n) / float64(max(all, 1)), Text: OutOf(n, all), Share: true}
}

// Overlaps counts the violations of mutual exclusion.
func Overlaps(s results.Strategy) Figure { return Violations(s, results.Overlap) }

// LostUpdates counts the writes that undid another write.
func LostUpdates(s results.Strategy) Figure { return Violations(s, results.LostUpdate) }

// measured returns f, unless no run was usable.
func measured(s results.Strategy, f Figure) Figure {
	if s.Runs == s.UnknownRuns {
		return unknownFigure
	}
	return f
}

func ofSections(s results.Strategy, n int) Figure {
	return measured(s, shareFigure(n, s.Sections))
}

// Finished is the share of the sections that did their work.
func Finished(s results.Strategy) Figure {
	if s.Price == nil {
		return measured(s, noFigure)
	}
	return ofSections(s, s.Price.Finished)
}

// Unfinished is the share of the other sections. Older files lack those that a crash ended.
func Unfinished(s results.Strategy) Figure {
	if s.Price == nil {
		return ofSections(s, s.Aborted+s.RejectedWrites)
	}
	return ofSections(s, s.Sections-s.Price.Finished)
}

// RolledBack counts the sections that stopped because the lock reported a loss.
func RolledBack(s results.Strategy) Figure {
	return measured(s, countFigure(s.Aborted))
}

// HarmedRuns is the share of the runs that showed the lock's worst harm. Older results give a lower bound.
func HarmedRuns(s results.Strategy) Figure {
	harm := HarmOf(s)
	runs := s.HarmRuns[harm]
	for property, b := range s.Violations {
		if b.Harm(property) == harm {
			runs = max(runs, b.Runs)
		}
	}
	return shareFigure(cmp.Or(runs, s.Broke()), s.Runs)
}

// WithoutFaults returns a lock's figures in the same runs without the faults, if they were measured.
func WithoutFaults(s results.Strategy) (calm results.Strategy, known bool) {
	f := s.FaultFree
	if f == nil {
		return calm, false
	}
	violations := map[string]results.Breach{results.Overlap: {Count: f.Overlaps}, results.LostUpdate: {Count: f.LostUpdates}}
	return results.Strategy{Runs: s.Runs, Sections: f.Sections, Price: &f.Price, Violations: violations}, true
}

// FaultFreeCount returns a count in the same runs without the faults. It returns false unless
// both counts are above 0, because the faults then caused all of the count.
func FaultFreeCount(s results.Strategy, count func(results.Strategy) Figure) (Figure, bool) {
	calm, known := WithoutFaults(s)
	if !known || count(s).Value == 0 || count(calm).Value == 0 {
		return Figure{}, false
	}
	return count(calm), true
}

// Idle reports whether a lock holds but let no section finish.
func Idle(s results.Strategy) bool {
	return s.Guarantee == results.Holds && s.Sections > 0 && Unfinished(s).Value == 1
}

// CountsText gives a lock's counts and its price in one sentence.
func CountsText(sc results.Scenario, s results.Strategy) string {
	counts := fmt.Sprintf("Mutual-exclusion violations: %s. Lost updates: %s. Sections finished: %s. Rolled back: %s. Longest lock-out beyond normal work: %s.",
		Overlaps(s).Text, LostUpdates(s).Text, Finished(s).Text, RolledBack(s).Text, ShownLockOut(sc, s).Text)
	if harm := uncountedHarm(s); harm != "" {
		counts += " " + text.Capital(harm) + "."
	}
	if job := JobCounts(s); job != "" {
		counts += " A periodic job had " + job + "."
	}
	return counts
}

// JobCounts says how often a periodic job ran twice or not at all. It returns "" if neither happened.
func JobCounts(s results.Strategy) string {
	double, missed := s.Violations["double-run"].Count, s.Violations["missed-run"].Count
	if double+missed == 0 {
		return ""
	}
	return text.Count(double, "double run") + " and " + text.Count(missed, "missed run")
}

// CountsHeadline is the title of the counts. It gives numbers only for a single scenario: several
// differ in work and faults, so their sum would depend on which were chosen.
func CountsHeadline(r results.Results) string {
	if len(r.Scenarios) > 1 {
		return "Two holders, lost updates and cost in each of " + text.Count(len(r.Scenarios), "scenario")
	}
	locks := slices.DeleteFunc(Locks(r), func(s results.Strategy) bool {
		return HarmOf(s) == Unknown || Overlaps(s).IsMissing() // it must not look like the strongest
	})
	isUncounted := func(s results.Strategy) bool { return IsUncounted(s, results.Overlap) }
	if len(locks) == 0 || r.Interrupted || slices.ContainsFunc(locks, isUncounted) {
		return "Mutual-exclusion violations, and each lock's cost"
	}
	slices.SortStableFunc(locks, func(a, b results.Strategy) int { return cmp.Compare(Overlaps(b).Value, Overlaps(a).Value) })
	groups := Remarks(results.Scenario{Strategies: locks}, func(s results.Strategy) string { return Overlaps(s).Text })
	subject, most := "In the scenario "+r.Scenarios[0].Name+", mutual exclusion", int(Overlaps(locks[0]).Value)
	if most == 0 {
		return subject + " held with " + text.List(groups[0].Names)
	}
	parts := []string{subject + " broke " + text.Count(most, "time") + " with " + either(groups[0].Names)}
	for i, g := range groups[1:] { // of many locks, only the user's own and the strongest
		if last := i == len(groups)-2; last || len(groups) <= mostInHeadline || slices.ContainsFunc(g.Names, IsOwn) {
			parts = append(parts, overlapsWith(g))
		}
	}
	return strings.Join(parts, ", ")
}

// Locks returns the first cell of each lock, in the order of [LeadNames].
func Locks(r results.Results) (cells []results.Strategy) {
	for _, lock := range LeadNames(r) {
		if items := verdict.ItemsOf(r, lock); len(items) > 0 {
			cells = append(cells, items[0].Cell)
		}
	}
	return cells
}

// spared reports whether a lock shows a harm nowhere, but was not tested by a scenario in which
// another lock shows it. Its count of 0 must not be compared with the other's.
func spared(r results.Results, lock string, harmed func(results.Strategy) bool) bool {
	if slices.ContainsFunc(verdict.ItemsOf(r, lock), func(i verdict.Item) bool { return harmed(i.Cell) }) {
		return false
	}
	return slices.ContainsFunc(r.Scenarios, func(sc results.Scenario) bool {
		s := FindStrategy(sc, lock)
		return s != nil && s.Guarantee == results.NotApplicable && slices.ContainsFunc(sc.Strategies, harmed)
	})
}

// mostInHeadline is the most counts that a headline gives, if it gives all.
const mostInHeadline = 4

// either names locks that have the same count each.
func either(locks []string) string {
	if len(locks) > 2 {
		return "each of " + text.Count(len(locks), "lock")
	}
	return strings.Join(locks, " or ")
}

// others is [either] for locks whose count is 0.
func others(locks []string) string {
	if len(locks) > 2 {
		return text.Count(len(locks), "other lock")
	}
	return either(locks)
}

// overlapsWith gives a count of mutual-exclusion violations, and the locks that have it.
func overlapsWith(g Remark) string {
	if Overlaps(g.First).Value == 0 {
		return "never with " + others(g.Names)
	}
	return g.Text + " with " + either(g.Names)
}

// locksThat names the scenario's locks that match.
func locksThat(sc results.Scenario, match func(results.Strategy) bool) (names []string) {
	for _, s := range sc.Strategies {
		if match(s) {
			names = append(names, s.Name)
		}
	}
	return names
}

// Subject joins names with the form of a verb that fits them.
func Subject(names []string, one, many string) string {
	if len(names) == 1 {
		return names[0] + " " + one
	}
	return text.List(names) + " " + many
}

// allOverlap describes a scenario in which every lock lets two clients in, or returns "".
func allOverlap(sc results.Scenario) string {
	if slices.ContainsFunc(sc.Strategies, func(s results.Strategy) bool { return Overlaps(s).Value == 0 }) {
		return ""
	}
	all := fmt.Sprintf("All %d locks allow two holders", len(sc.Strategies))
	if len(sc.Strategies) == 2 {
		all = "Both locks allow two holders"
	}
	switch corrupt := locksThat(sc, func(s results.Strategy) bool { return HarmOf(s) == check.WrongData }); len(corrupt) {
	case 0:
		return all + ", but no data was lost in these runs"
	case len(sc.Strategies):
		return all + " and corrupt data"
	default:
		return all + "; " + Subject(corrupt, "also corrupts data", "also corrupt data")
	}
}

// Lesson says what a scenario shows about the choice between its locks, or returns "". One run proves
// harm, but the absence of harm is known only of the runs that were made.
func Lesson(sc results.Scenario) string {
	if len(sc.Strategies) < 2 {
		return ""
	}
	var parts []string
	say := func(locks []string, one, many string) {
		if len(locks) > 0 {
			parts = append(parts, Subject(locks, one, many))
		}
	}
	say(locksThat(sc, func(s results.Strategy) bool { return s.Guarantee == results.Holds && !Idle(s) }), "has no violation in these runs", "have no violation in these runs")
	say(locksThat(sc, Idle), "finishes nothing", "finish nothing")
	blocking := locksThat(sc, func(s results.Strategy) bool { return HarmOf(s) == check.LockedOut })
	overlapping := locksThat(sc, func(s results.Strategy) bool { return HarmOf(s) == check.TwoInside })
	if len(blocking) > 0 {
		say(blocking, "locks the others out", "lock the others out")
		say(overlapping, "frees the lock, but allows two holders", "free the lock, but allow two holders")
	} else {
		say(overlapping, "allows two holders", "allow two holders")
	}
	if all := allOverlap(sc); all != "" {
		parts = []string{all}
		for _, by := range Remarks(sc, func(s results.Strategy) string { return string(SavedBy(s)) }) {
			parts = append(parts, SavedBy(by.First).lesson(by.Names))
		}
	} else {
		say(locksThat(sc, func(s results.Strategy) bool { return HarmOf(s) == check.WrongData }), "corrupts data", "corrupt data")
	}
	fenced := locksThat(sc, func(s results.Strategy) bool { return s.RejectedWrites > 0 && HarmOf(s) == check.TwoInside })
	if len(fenced) > 0 {
		parts = append(parts, "fencing stops the late writes of "+text.List(fenced))
	}
	if repeating := locksThat(sc, lostItsCounter); len(repeating) > 0 {
		parts = append(parts, "Redis loses the counter of "+text.List(repeating)+" too, so a fencing token repeats")
	}
	say(locksThat(sc, func(s results.Strategy) bool { return HarmOf(s) == NotApplicable }), "is not tested here", "are not tested here")
	return strings.Join(parts, "; ")
}

// lostItsCounter reports whether a fencing token has failed to protect the data, because Redis gave it out twice.
func lostItsCounter(s results.Strategy) bool {
	return slices.ContainsFunc(s.Explained, func(x results.Explanation) bool {
		return check.HarmOf(x.Property) == check.WrongData && slices.Contains(verdict.CauseNames(x), "lost-counter")
	})
}

var lockDescriptions = map[string]string{
	"naive":    "takes the lock for a fixed time (the lease) and never renews it",
	"token":    "takes the lock for a fixed time, and deletes the key only if it is still its own",
	"watchdog": "renews the lease, and stops its holder when it learns of a loss; Redisson's RLock only renews",
	"capped":   "is a watchdog that renews a limited number of times (the cap), and stops its holder when the next renewal is due",
	"redisson": "imitates Redisson's RLock: it renews after each third of the lease, but never stops its holder",
	"guarded":  "is a watchdog that stops its holder in time if the renewals fail",
	"fenced":   "is a watchdog that stops in time if renewals fail, and numbers its holders in Redis; your database refuses an earlier number",

	"fenced-capped": "has the fencing tokens of fenced, and the cap of capped",
}

// Describe describes a lock to a reader who does not know it. The text follows the lock's name.
func Describe(s results.Strategy) string { return cmp.Or(lockDescriptions[s.Name], s.Summary) }
