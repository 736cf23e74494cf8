// Package statement puts a measured guarantee into the sentences that results.json stores.
package statement

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// Test is the whole test that a lock has passed.
type Test struct {
	Lock      lockinfo.Lock
	Traits    history.Traits
	Scenarios []results.Scenario // each has only this lock
	Sweep     *results.Sweep     // nil if the lock was not swept
}

type statement struct {
	Test
	g results.LockGuarantee
}

// State returns a measured guarantee with its headline, the heads of its columns, its lines, and the answer of its
// comparison.
func (t Test) State(g results.LockGuarantee) results.LockGuarantee {
	if g.Comparison != nil {
		g.Comparison = new(*g.Comparison)
		g.Comparison.Answer = wouldRenewalsHelp(g)
	}
	s, lock := statement{t, g}, t.Lock
	if s.Traits.KeyPerTick {
		return s.ofKeyPerTick()
	}
	two, waits := "two holders", "locked out"
	switch {
	case lock.Permits > 1:
		two = fmt.Sprintf("more than %d", lock.Permits)
	case lock.UntilExit:
		two, waits = "two leaders", "no leader"
	case lock.Claim:
		two, waits = "two at once", "no retry"
	}
	g.Headline, g.Columns = s.headline(), []string{two, waits}
	g.Lines = slices.DeleteFunc([]results.GuaranteeLine{
		{Label: two, Text: text.Prefixed("also ", s.risks(check.TwoInside, s.slowStop()...))},
		{Label: "wrong data", Text: s.wrongData(two)},
		{Label: "runs again", Text: s.runsAgain()},
		{Label: waits, Text: s.furtherWaits()},
		{Label: "callers", Text: text.JoinSome("; ", s.callers(), WrongAnswers(s.requests()))},
		{Label: "not tested", Text: strings.Join(s.notTested(), "; ")},
		{Label: "measured", Text: s.margin()},
	}, func(l results.GuaranteeLine) bool { return l.Text == "" })
	return g
}

// ofKeyPerTick returns the guarantee of a claim that only the periodic scenarios have tested.
func (s statement) ofKeyPerTick() results.LockGuarantee {
	s.g.Headline = "passes, as a claim with one key for each period"
	s.g.Lines = []results.GuaranteeLine{
		{Label: "two at once", Text: "if a job lasts into the next period"},
		{Label: "runs again", Text: s.runsAgain()},
		{Label: "no retry", Text: "while the period's key stands, also if the job fails or its server crashes"},
		{Label: "not tested", Text: strings.Join(append([]string{"scenarios without a period"}, s.notTested()...), "; ")},
	}
	return s.g
}

func (s statement) headline() string {
	var terms []string
	if s.Traits.HasNoLease() {
		terms = append(terms, "a key that never expires")
	} else if s.g.LeaseMS > 0 {
		lease := "a lease of "
		if s.Traits.Renews {
			lease = "a renewed lease of "
		}
		terms = append(terms, lease+guarantee.FormatMS(s.g.LeaseMS))
	}
	work, _ := s.g.Limit(guarantee.Work)
	switch {
	case s.g.CoversDeclaredWork():
		terms = append(terms, "work of up to "+guarantee.FormatMS(s.g.WorkMS)+" (as declared)")
	case work.Unknown != "":
	case work.BreaksMS > 0:
		terms = append(terms, "work of up to "+guarantee.FormatMS(work.SafeMS))
	case !s.Lock.UntilExit && !s.Traits.HasNoLease():
		terms = append(terms, "work of up to "+guarantee.FormatMS(work.SafeMS)+" (as tried)")
	}
	said := strings.TrimSuffix("passes, with "+strings.Join(terms, " and "), ", with ")
	if s.g.MaxWorkMS > 0 && !s.g.CoversDeclaredWork() && work.BreaksMS > 0 {
		said += ", but you declared " + guarantee.FormatMS(s.g.MaxWorkMS)
	}
	endsBeforeLease := work.BreaksMS < s.g.LeaseMS/2
	if isCap := work.BreaksMS > 0 && (s.Traits.HasRenewals() || endsBeforeLease); isCap && !work.Meant {
		ends := "; it stops the work after "
		if work.Harm == check.TwoInside {
			ends = "; the work goes on without it after "
		}
		said += ends + text.Measured(guarantee.FromMS(work.BreaksMS)) + ", as with a cap"
	}
	return said
}

func (s statement) slowStop() []string {
	stop, cancels := s.g.Limit(guarantee.Stop)
	switch {
	case !cancels:
		return nil
	case stop.SafeMS == 0:
		return []string{"cancelled work does not stop at once"}
	}
	return []string{"the work takes over " + guarantee.FormatMS(stop.SafeMS) + " to stop once the lock cancels it"}
}

// risks says what else leads to a harm.
func (s statement) risks(harm check.Harm, conditions ...string) string {
	var defects []string
	for _, risk := range s.g.Risks {
		switch {
		case risk.Harm != harm:
		case risk.When != "":
			conditions = append(conditions, risk.When)
		default:
			defects = append(defects, risk.Cause)
		}
	}
	return text.JoinSome(", or ", text.Prefixed("if ", text.AnyOf(conditions)), text.Prefixed("through ", text.FewCauses(defects)))
}

func (s statement) wrongData(two string) string {
	hasTokens := s.anyCell(func(cell results.Strategy) bool { return cell.Sections > 0 && !cell.NoFencing })
	isFenced := hasTokens && !s.anyCell(func(cell results.Strategy) bool { return slices.ContainsFunc(cell.Explained, lacksFencing) })
	said := s.risks(check.WrongData)
	switch {
	case isFenced && said == "":
		return "not seen even with " + two + ", because the database checks the fencing token"
	case isFenced:
		return said + "; otherwise the fencing token prevented it, even with " + two
	case s.Lock.Permits <= 1:
		said = text.JoinSome(", or ", "with "+two, said)
	case said == "":
		return ""
	}
	return said + "; keep a DB constraint"
}

func (t Test) anyCell(has func(results.Strategy) bool) bool {
	return slices.ContainsFunc(t.Scenarios, func(sc results.Scenario) bool { return has(sc.Strategies[0]) })
}

func lacksFencing(x results.Explanation) bool {
	return x.Harm() == check.WrongData && slices.ContainsFunc(x.Causes, func(why results.Cause) bool { return why.Name == "no-fencing" })
}

func (s statement) runsAgain() string {
	if !s.Lock.Claim {
		return ""
	}
	return "if a server asks after the key has expired or was lost"
}

func (s statement) furtherWaits() string {
	var always string
	switch {
	case s.Traits.HasNoLease():
		always = "until somebody deletes the key"
	case s.Lock.Claim:
		always = "as after a crash, also if the job ends or fails"
	case s.Lock.UntilExit:
		always = "as after a crash, also after an exit"
	}
	return text.JoinSome("; ", always, text.Prefixed("longer ", s.risks(check.LockedOut)))
}

// callers says when a request fails because its acquire gives up. Those of claims and leaders are meant to.
func (s statement) callers() string {
	patience := time.Duration(s.Traits.GivesUp)
	switch {
	case !s.Lock.Releases():
		return ""
	case patience == 0 && s.Traits.Tries:
		return "do not wait, so a request fails whenever the lock is taken"
	case patience == 0:
		return ""
	}
	var fails []string
	if crash, _ := s.g.Row(results.Crash); crash.OthersWait == results.Unbounded || guarantee.FromMS(crash.WaitMS) > patience {
		fails = append(fails, "after a crash")
	}
	if work := guarantee.FromMS(s.g.MaxWorkMS); work > 0 {
		fails = append(fails, "behind "+text.Count(int(patience/work+1)*max(s.Lock.Permits, 1), "other request"))
	}
	return "give up after " + s.Traits.OwnTimeout() + text.Prefixed(", so a request can fail ", text.AnyOf(fails))
}

func (t Test) requests() (all results.Requests) {
	for _, sc := range t.Scenarios {
		if r := sc.Strategies[0].Requests; r != nil {
			all.Add(*r)
		}
	}
	return all
}

// WrongAnswers says what callers get that does not match what Redis did, or returns "".
func WrongAnswers(r results.Requests) string {
	var said []string
	if r.OutageAsBusy > 0 {
		said = append(said, "are told that the lock is taken if Redis cannot be reached")
	}
	if r.FailedAfterRemoval > 0 {
		said = append(said, "can get an error from a release that has removed their key, as after a lost reply")
	}
	if r.LongestUnsent > 0 {
		said = append(said, "waited up to "+text.Measured(time.Duration(r.LongestUnsent))+" to send a release, as when waiting threads keep all connections of the pool")
	}
	return strings.Join(said, "; ")
}

// notTested lists what a reader could take for tested.
func (s statement) notTested() []string {
	all := []string{"your other call sites, and the choice of key", "reads before the lock, and commits after it"}
	var unknown, givenUp []string
	if s.Sweep != nil {
		for _, w := range s.Sweep.Workloads {
			if w.GivenUp != "" {
				givenUp = append(givenUp, w.Scenario)
			}
		}
	}
	reenters, wrapsWork, judgesKey := true, true, true
	for _, sc := range s.Scenarios {
		cell := sc.Strategies[0]
		if cell.UnknownReason != "" {
			unknown = append(unknown, sc.Name)
		}
		reenters = reenters && !slices.ContainsFunc(cell.Cannot, history.IsCannotReenter)
		wrapsWork = wrapsWork && cell.NotApplicable != lockinfo.WorkNotWrapped
		judgesKey = judgesKey && !cell.KeyUnused
	}
	add := func(so bool, what string) {
		if so {
			all = append(all, what)
		}
	}
	isAdapter := history.LanguageOf(s.Lock.Name) != ""
	add(s.Traits.ForOneThread, "threads that share one lock object ("+howToShare(s.Lock.Name)+")")
	add(len(s.Traits.OtherLocks) > 0, "who holds "+text.List(s.Traits.OtherLocks)+", which your code also locks")
	add(s.g.MaxWorkMS > s.g.WorkMS && s.g.CoversDeclaredWork(), "work beyond "+guarantee.FormatMS(s.g.WorkMS))
	add(len(unknown) > 0, text.FewScenarios(unknown)+" (you accept an unknown result)")
	add(!reenters && isAdapter && s.Lock.Releases(), "reentry (if any, set the option reentrant)")
	add(!wrapsWork && s.Lock.Releases() && !s.Lock.Spec, "failing work (let the adapter wrap it)")
	add(!judgesKey || !s.Lock.Keyed() && s.Lock.Permits <= 1, "who owns the key")
	entersOnOlderKey := slices.ContainsFunc(s.g.Limits, func(l results.Limit) bool { return l.OnOlderKey })
	add(entersOnOlderKey, "the limits in later ticks ("+guarantee.OlderKey+")")
	add(s.Lock.Claim && !s.Traits.KeyPerTick, "your job's period, which must be longer than the lease, or the key skips a run")
	add(s.Traits.Waits && s.mayHavePool(), "more waiting threads than your pool has connections")
	add(s.Traits.OwnClock, "clients whose clocks differ")
	add(len(s.Traits.CrossSlot) > 1, "Redis Cluster, which refuses the lock's keys")
	add(s.Sweep == nil, "a fault at each message")
	add(len(givenUp) > 0, "some faults in "+text.FewScenarios(givenUp))
	return append(all, s.Lock.FaultsLeftOut()...)
}

// mayHavePool reports whether the user's code chooses a pool of connections. A client in Node has only one.
func (s statement) mayHavePool() bool {
	language := history.LanguageOf(s.Lock.Name)
	return s.Traits.OwnClient || language == history.Python || language == history.Java
}

// howToShare says how to let the threads of a client use one lock object.
func howToShare(lock string) string {
	if history.LanguageOf(lock) != "" {
		return "unless the adapter keeps it in a global variable"
	}
	return "if yours do, set Methods.Shared"
}

func (s statement) margin() string {
	if slices.ContainsFunc(s.g.Limits, func(l results.Limit) bool { return l.Varies && l.SafeMS > 0 }) {
		return "as estimates with a margin, because runs differ, as with jitter"
	}
	return ""
}

// HeadlineWithThresholds replaces the verdict in the headline of a guarantee that does not meet its thresholds.
func HeadlineWithThresholds(g results.LockGuarantee, all []results.Threshold) string {
	count := map[results.ThresholdStatus]int{}
	for _, t := range all {
		count[t.Status]++
	}
	var said string
	switch missed, unknown := count[results.ThresholdMissed], count[results.ThresholdUnknown]; {
	case missed > 0:
		said = "fails: it misses " + text.Count(missed, "threshold")
	case unknown > 0:
		said = "is inconclusive: " + text.Count(unknown, "threshold") + " could not be checked"
	default:
		return g.Headline
	}
	if g.LeaseMS > 0 {
		said += "; lease " + guarantee.FormatMS(g.LeaseMS)
	}
	if g.MaxWorkMS > 0 {
		said += ", work " + guarantee.FormatMS(g.MaxWorkMS)
	}
	return said
}
