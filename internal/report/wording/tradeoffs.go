package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// The built-in scenarios in which a holder reaches the cap.
const overrun, hungHolder = "overrun", "hung-holder"

// TradeOffs says what each lock of a comparison gains and costs.
type TradeOffs struct {
	Title  string
	Locks  []TradeOff
	Choice string // when to choose capped over watchdog; empty unless the counts show it
}

// TradeOff has a sentence on what a lock gains, and one on what it costs.
type TradeOff struct{ Lock, Gain, Cost string }

// TradeOffsOf compares each of two or three built-in locks with the one before it, over a few
// scenarios. It returns nil for other results.
func TradeOffsOf(r results.Results) *TradeOffs {
	const mostLocks = 3
	locks := LeadNames(r)
	if !comparesBuiltins(r) || len(locks) > mostLocks || len(r.Scenarios) > results.FewScenarios {
		return nil
	}
	counted := countedFor(r, locks...)
	if len(counted.Scenarios) < 2 {
		return nil
	}
	t := &TradeOffs{Title: "What each lock gains and costs", Choice: capChoice(counted)}
	if len(counted.Scenarios) < len(r.Scenarios) {
		t.Title += ", in the " + text.Count(len(counted.Scenarios), "scenario") + " with complete counts"
	}
	t.Locks = []TradeOff{firstTradeOff(total(counted, locks[0]))}
	for i, lock := range locks[1:] {
		t.Locks = append(t.Locks, lockPair{counted, lock, locks[i]}.tradeOff())
	}
	return t
}

// comparesBuiltins reports whether the results are a table of several locks, all of them built in.
func comparesBuiltins(r results.Results) bool {
	isTable := r.Baseline == nil && r.Curves == nil && SweepAlone(r) == nil
	return isTable && len(r.Scenarios) > 0 && len(Subjects(r)) == 0
}

// countedFor keeps the scenarios in which the locks have all counts, from equally many runs. A
// missing count must not look like a gain.
func countedFor(r results.Results, locks ...string) (counted results.Results) {
	for _, sc := range r.Scenarios {
		incomplete := func(lock string) bool {
			s := FindStrategy(sc, lock)
			if s == nil || s.UnknownRuns > 0 || s.Runs != FindStrategy(sc, locks[0]).Runs {
				return true
			}
			return slices.ContainsFunc([]Figure{Overlaps(*s), LostUpdates(*s), LockOut(*s)}, Figure.IsMissing)
		}
		if !slices.ContainsFunc(locks, incomplete) {
			counted.Scenarios = append(counted.Scenarios, sc)
		}
	}
	return counted
}

// firstTradeOff gives the figures of the first lock, which the next one is compared with.
func firstTradeOff(s results.Strategy) TradeOff {
	gain := "Finishes " + Finished(s).Text + " sections, with a lock-out of at most " + LockOut(s).Text + "."
	var harms []string
	for _, c := range []tradedCount{lostUpdateCount, overlapCount} {
		if n := c.of(s); n > 0 {
			harms = append(harms, text.Count(n, c.noun))
		}
	}
	return TradeOff{s.Name, gain, listAfter("Cost", harms)}
}

func listAfter(label string, items []string) string {
	return label + ": " + cmp.Or(strings.Join(items, "; "), "none in these runs") + "."
}

// tradedCount is a count of which less is better.
type tradedCount struct {
	noun string
	of   func(results.Strategy) int
}

var (
	lostUpdateCount = tradedCount{"lost update", func(s results.Strategy) int { return int(LostUpdates(s).Value) }}
	overlapCount    = tradedCount{"mutual-exclusion violation", func(s results.Strategy) int { return int(Overlaps(s).Value) }}
	unfinishedCount = tradedCount{"unfinished section", func(s results.Strategy) int { return s.Sections - s.Price.Finished }}
	tradedCounts    = []tradedCount{lostUpdateCount, overlapCount, unfinishedCount}
)

// lockPair compares a lock with another, in results from [countedFor].
type lockPair struct {
	results.Results
	lock, other string
}

// The directions in which a lock's figure can differ from the other's.
const lower, higher = -1, 1

func (p lockPair) cells(sc results.Scenario) (own, other results.Strategy) {
	return *FindStrategy(sc, p.lock), *FindStrategy(sc, p.other)
}

func (p lockPair) tradeOff() TradeOff {
	return TradeOff{p.lock, listAfter("Gain over "+p.other, p.differences(lower)), listAfter("Cost", p.differences(higher))}
}

// differences lists the sums that differ in a direction, and the lock-out that differs most.
func (p lockPair) differences(direction int) (all []string) {
	const mostNamed = 2
	ownSum, otherSum := total(p.Results, p.lock), total(p.Results, p.other)
	for _, c := range tradedCounts {
		if cmp.Compare(c.of(ownSum), c.of(otherSum)) != direction {
			continue
		}
		said := text.Count(c.of(ownSum), c.noun) + " instead of " + text.Number(c.of(otherSum))
		if where := p.scenariosWith(c, direction); len(where) <= mostNamed && len(where) < len(p.Scenarios) {
			said += " (due to " + text.List(where) + ")"
		}
		all = append(all, said)
	}
	change := func(sc results.Scenario) float64 { return float64(direction) * p.lockOutChange(sc) }
	if sc := slices.MaxFunc(p.Scenarios, func(a, b results.Scenario) int { return cmp.Compare(change(a), change(b)) }); change(sc) > 0 {
		own, other := p.cells(sc)
		all = append(all, "a lock-out of "+LockOut(own).Text+" instead of "+LockOut(other).Text+" in "+sc.Name)
	}
	return all
}

func (p lockPair) scenariosWith(c tradedCount, direction int) (names []string) {
	for _, sc := range p.Scenarios {
		if own, other := p.cells(sc); cmp.Compare(c.of(own), c.of(other)) == direction {
			names = append(names, sc.Name)
		}
	}
	return names
}

// lockOutChange returns by how many milliseconds the lock's lock-out is longer, or 0 if that is negligible.
func (p lockPair) lockOutChange(sc results.Scenario) float64 {
	own, other := p.cells(sc)
	if change := LockOut(own).Value - LockOut(other).Value; !IsBrief(sc, max(change, -change)) {
		return change
	}
	return 0
}

// capChoice says when to choose capped over watchdog, if both met a hung holder.
func capChoice(r results.Results) string {
	p := lockPair{countedFor(r, Capped, watchdog), Capped, watchdog}
	i := slices.IndexFunc(p.Scenarios, func(sc results.Scenario) bool { return sc.Name == hungHolder && sc.File == "" && len(sc.Faults) > 0 })
	if i < 0 {
		return ""
	}
	sc := p.Scenarios[i]
	limit := CapMillis(sc.Cap, sc.RenewMS)
	theCap := "the cap of " + ExactMillis(limit)
	const betterCap = " Choose capped over watchdog only with a cap above your longest work and well below a hang."
	switch {
	case limit <= sc.LongestWorkMS:
		return "Here, " + theCap + " stops normal work." + betterCap
	case p.lockOutChange(sc) >= 0:
		return "Here, " + theCap + " saves little or no waiting for a hung holder." + betterCap
	}
	reason := "a hung holder must not block the others"
	if own, other := p.cells(sc); Overlaps(own).Value > Overlaps(other).Value {
		reason = "waiting for a hung holder is worse than a second holder"
	}
	return "Choose capped over watchdog if your work always ends before " + theCap + ", and " + reason + "."
}

// TieText says where watchdog and capped differ, if they tie in every scenario. Otherwise it returns "".
func TieText(r results.Results) string {
	counted := countedFor(r, Capped, watchdog)
	differs := func(sc results.Scenario) bool {
		p := lockPair{results.Results{Scenarios: []results.Scenario{sc}}, Capped, watchdog}
		return len(p.differences(lower))+len(p.differences(higher)) > 0
	}
	if !comparesBuiltins(r) || len(counted.Scenarios) < len(r.Scenarios) || slices.ContainsFunc(r.Scenarios, differs) {
		return ""
	}
	const tie = "here watchdog and capped tie; they differ "
	if HasScenario(r, hungHolder) {
		return tie + "when work or a hang outlasts the cap: try a lower -cap"
	}
	if HasScenario(r, overrun) {
		return tie + "when work or a hang outlasts the cap: try a lower -cap, or -scenario core"
	}
	return tie + "in " + overrun + " and " + hungHolder + ": try -scenario core"
}
