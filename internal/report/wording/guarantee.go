package wording

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// statement puts a measured guarantee into words.
type statement struct {
	Review
	g      results.LockGuarantee
	lock   lockinfo.Lock
	traits history.Traits
}

// State returns a measured guarantee with its headline, the heads of its columns and its lines. The lock must have
// been probed.
func (v Review) State(g results.LockGuarantee, lock lockinfo.Lock) results.LockGuarantee {
	s := statement{Review: v, g: g, lock: lock, traits: *v.Probed}
	if s.traits.KeyPerTick {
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
		{Label: two, Text: prefixed("also ", s.risks(check.TwoInside, s.slowStop()...))},
		{Label: "wrong data", Text: s.wrongData(two)},
		{Label: "runs again", Text: s.runsAgain()},
		{Label: waits, Text: s.furtherWaits()},
		{Label: "callers", Text: s.callers()},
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
	if s.traits.HasNoLease() {
		terms = append(terms, "a key that never expires")
	} else if s.g.LeaseMS > 0 {
		lease := "a lease of "
		if s.traits.Renews {
			lease = "a renewed lease of "
		}
		terms = append(terms, lease+ExactMillis(s.g.LeaseMS))
	}
	work, _ := s.g.Limit(guarantee.Work)
	switch {
	case s.g.CoversDeclaredWork():
		terms = append(terms, "work of up to "+ExactMillis(s.g.WorkMS)+" (as declared)")
	case work.Unknown != "":
	case work.BreaksMS > 0:
		terms = append(terms, "work of up to "+ExactMillis(work.SafeMS))
	case !s.lock.UntilExit && !s.traits.HasNoLease():
		terms = append(terms, "work of up to "+ExactMillis(work.SafeMS)+" (as tried)")
	}
	said := strings.TrimSuffix("passes, with "+strings.Join(terms, " and "), ", with ")
	if s.g.MaxWorkMS > 0 && !s.g.CoversDeclaredWork() && work.BreaksMS > 0 {
		said += ", but you declared " + ExactMillis(s.g.MaxWorkMS)
	}
	endsBeforeLease := work.BreaksMS < s.g.LeaseMS/2
	if isCap := work.BreaksMS > 0 && (s.traits.HasRenewals() || endsBeforeLease); isCap && !work.Meant {
		ends := "; it stops the work after "
		if work.Harm == check.TwoInside {
			ends = "; the work goes on without it after "
		}
		said += ends + text.Measured(guarantee.FromMS(work.BreaksMS)) + ", a cap that nobody declared"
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
	return []string{"the work takes over " + ExactMillis(stop.SafeMS) + " to stop once the lock cancels it"}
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
	return joinSome(", or ", prefixed("if ", anyOf(conditions)), prefixed("through ", causeList(defects)))
}

func (s statement) wrongData(two string) string {
	hasTokens := slices.ContainsFunc(s.items, func(i Item) bool { return i.Cell.Sections > 0 && !i.Cell.NoFencing })
	isFenced := hasTokens && !slices.ContainsFunc(s.items, func(i Item) bool { return slices.ContainsFunc(i.Cell.Explained, lacksFencing) })
	said := s.risks(check.WrongData)
	switch {
	case isFenced && said == "":
		return "not seen even with " + two + ", because the database checks the fencing token"
	case isFenced:
		return said + "; otherwise the fencing token prevented it, even with " + two
	case s.lock.Permits <= 1:
		said = joinSome(", or ", "with "+two, said)
	case said == "":
		return ""
	}
	return said + "; keep a DB constraint"
}

func lacksFencing(x results.Explanation) bool {
	return x.Harm() == check.WrongData && slices.ContainsFunc(x.Causes, func(why results.Cause) bool { return why.Name == "no-fencing" })
}

func (s statement) runsAgain() string {
	if !s.lock.Claim {
		return ""
	}
	return "if a server asks after the key has expired or was lost"
}

func (s statement) furtherWaits() string {
	var always string
	switch {
	case s.traits.HasNoLease():
		always = "until somebody deletes the key"
	case s.lock.Claim:
		always = "as after a crash, also if the job ends or fails"
	case s.lock.UntilExit:
		always = "as after a crash, also after an exit"
	}
	return joinSome("; ", always, prefixed("longer ", s.risks(check.LockedOut)))
}

// callers says when a request fails because its acquire gives up. Those of claims and leaders are meant to.
func (s statement) callers() string {
	patience := time.Duration(s.traits.GivesUp)
	switch {
	case !s.lock.Releases():
		return ""
	case patience == 0 && s.traits.Tries:
		return "do not wait, so a request fails whenever the lock is taken"
	case patience == 0:
		return ""
	}
	var fails []string
	if crash, _ := s.g.Row(results.Crash); crash.OthersWait == results.Unbounded || guarantee.FromMS(crash.WaitMS) > patience {
		fails = append(fails, "after a crash")
	}
	if work := guarantee.FromMS(s.g.MaxWorkMS); work > 0 {
		fails = append(fails, "behind "+text.Count(int(patience/work+1)*max(s.lock.Permits, 1), "other request"))
	}
	return "give up after " + s.traits.OwnTimeout() + prefixed(", so a request can fail ", anyOf(fails))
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
	for _, item := range s.items {
		if item.Cell.UnknownReason != "" {
			unknown = append(unknown, item.Scenario)
		}
		reenters = reenters && !slices.ContainsFunc(item.Cell.Cannot, history.IsCannotReenter)
		wrapsWork = wrapsWork && item.Cell.NotApplicable != lockinfo.WorkNotWrapped
		judgesKey = judgesKey && !item.Cell.KeyUnused
	}
	add := func(so bool, what string) {
		if so {
			all = append(all, what)
		}
	}
	isAdapter := history.LanguageOf(s.Lock) != ""
	add(len(s.traits.OtherLocks) > 0, "who holds "+text.List(s.traits.OtherLocks)+", which your code also locks")
	add(s.g.MaxWorkMS > s.g.WorkMS && s.g.CoversDeclaredWork(), "work beyond "+ExactMillis(s.g.WorkMS))
	add(len(unknown) > 0, Few(unknown)+" (you accept an unknown result)")
	add(!reenters && isAdapter && s.lock.Releases(), "reentry (if any, set the option reentrant)")
	add(!wrapsWork && s.lock.Releases() && !s.lock.Spec, "failing work (let the adapter wrap it)")
	add(!judgesKey || !s.lock.Keyed() && s.lock.Permits <= 1, "who owns the key")
	entersOnOlderKey := slices.ContainsFunc(s.g.Limits, func(l results.Limit) bool { return l.OnOlderKey })
	add(entersOnOlderKey, "the limits in later ticks ("+guarantee.OlderKey+")")
	add(s.traits.OwnClock, "clients whose clocks differ")
	add(len(s.traits.CrossSlot) > 1, "Redis Cluster, which refuses the lock's keys")
	add(s.Sweep == nil, "a fault at each message")
	add(len(givenUp) > 0, "some faults in "+Few(givenUp))
	return append(all, s.lock.FaultsLeftOut()...)
}

func (s statement) margin() string {
	if slices.ContainsFunc(s.g.Limits, func(l results.Limit) bool { return l.Varies && l.SafeMS > 0 }) {
		return "as estimates with a margin, because runs differ, as with jitter"
	}
	return ""
}

// LimitNotes returns a line for each limit of the guarantee, and the command that replays it.
func LimitNotes(g results.LockGuarantee) []FixNote {
	var notes []FixNote
	for _, l := range g.Limits {
		said := "one holder at " + ExactMillis(l.SafeMS)
		switch {
		case l.Unknown != "" && l.Harm == "":
			said = "unknown: " + l.Unknown
		case l.Harm == check.LockedOut:
			said = "the next client never got the lock"
		case l.Kind == guarantee.Crash:
			said = "the next client waits for up to " + ExactMillis(l.SafeMS) + ", with its pause between tries"
		case l.Kind == guarantee.Eviction && l.Harm == "":
			said = "one holder"
		case l.Kind == guarantee.Eviction:
			said = "two holders"
		case l.Harm == check.TwoInside:
			said += ", two at " + ExactMillis(l.BreaksMS) + prefixed(", from ", l.Start) + prefixed("; elsewhere unknown: ", l.Unknown)
		case l.Harm != "":
			said += ", and the lock stops it before " + ExactMillis(l.BreaksMS)
		}
		notes = append(notes, FixNote{Label: string(l.Kind), Text: said})
		if l.Replay != "" {
			notes = append(notes, FixNote{Text: l.Replay, IsCommand: true})
		}
	}
	return notes
}

func anyOf(words []string) string {
	if last := len(words) - 1; last > 0 {
		return strings.Join(words[:last], ", ") + " or " + words[last]
	}
	return strings.Join(words, "")
}

// joinSome joins the parts that are not empty.
func joinSome(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}

// prefixed returns "" if said is empty.
func prefixed(prefix, said string) string {
	if said == "" {
		return ""
	}
	return prefix + said
}
