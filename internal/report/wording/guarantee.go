package wording

import (
	"cmp"
	"fmt"
	"math"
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

// statement has all that a guarantee is made of: the measured limits, and what the test's runs have shown.
type statement struct {
	Review
	g      results.LockGuarantee
	lock   lockinfo.Lock
	traits history.Traits
	seen   sightings
}

// State returns a measured guarantee with its headline and its lines. The lock must have been probed.
func (v Review) State(g results.LockGuarantee, lock lockinfo.Lock) results.LockGuarantee {
	s := statement{Review: v, g: g, lock: lock, traits: *v.Probed, seen: v.sightings(g, lock)}
	if s.traits.KeyPerTick {
		return s.ofKeyPerTick()
	}
	one, two, waits := "one holder", "two holders", "others wait"
	switch {
	case lock.Permits > 1:
		one, two = fmt.Sprintf("%d at most", lock.Permits), fmt.Sprintf("more than %d", lock.Permits)
	case lock.UntilExit:
		one, two, waits = "one leader", "two leaders", "no leader"
	case lock.Claim:
		one, two, waits = "one at a time", "two at once", "no retry"
	}
	g.Headline = s.headline()
	g.Lines = slices.DeleteFunc([]results.GuaranteeLine{
		{Label: one, Text: s.oneHolder()},
		{Label: two, Text: s.twoHolders()},
		{Label: "wrong data", Text: s.wrongData(two)},
		{Label: "runs again", Text: s.runsAgain()},
		{Label: waits, Text: s.othersWait()},
		{Label: "not tested", Text: strings.Join(s.notTested(), "; ")},
		{Label: "measured", Text: s.method()},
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
		terms = append(terms, lease+durationOf(s.g.LeaseMS))
	}
	work, _ := s.g.Limit(guarantee.Work)
	switch {
	case s.coversDeclaredWork():
		terms = append(terms, "work of up to "+durationOf(s.g.WorkMS))
	case work.Unknown != "":
	case work.BreaksMS > 0:
		terms = append(terms, "work of up to "+durationOf(work.SafeMS))
	case !s.lock.UntilExit && !s.traits.HasNoLease():
		terms = append(terms, "work of up to "+durationOf(work.SafeMS)+" (as tried)")
	}
	said := strings.TrimSuffix("passes, with "+strings.Join(terms, " and "), ", with ")
	if s.g.MaxWorkMS > 0 && !s.coversDeclaredWork() && work.BreaksMS > 0 {
		said += ", but you declared " + durationOf(s.g.MaxWorkMS)
	}
	endsBeforeLease := work.BreaksMS < s.g.LeaseMS/2
	if isCap := work.BreaksMS > 0 && (s.traits.HasRenewals() || endsBeforeLease); isCap && !work.Meant {
		ends := "; it stops the work after "
		if work.Harm == check.TwoInside {
			ends = "; the work goes on without it after "
		}
		said += ends + text.Measured(fromMS(work.BreaksMS)) + ", a cap that nobody declared"
	}
	return said
}

// coversDeclaredWork reports whether the limits were measured with the user's work.
func (s statement) coversDeclaredWork() bool {
	work, _ := s.g.Limit(guarantee.Work)
	return s.g.MaxWorkMS > 0 && (work.BreaksMS == 0 || s.g.MaxWorkMS < work.BreaksMS)
}

// faultNames has the words for the faults whose length is limited.
var faultNames = map[guarantee.Kind]string{
	guarantee.Pause: "a process pause", guarantee.LateGrant: "a late reply", guarantee.ClockJump: "a jump of Redis's clock",
	guarantee.Partition: "a network outage", guarantee.Reset: "a network outage",
}

// byCommonness orders the words of faultNames.
func byCommonness(a, b string) int {
	order := []string{faultNames[guarantee.Pause], faultNames[guarantee.Partition], faultNames[guarantee.LateGrant], faultNames[guarantee.ClockJump]}
	return slices.Index(order, a) - slices.Index(order, b)
}

// oneHolder states the measured limits. Faults with nearly the same limit share the lowest.
func (s statement) oneHolder() string {
	broken := slices.DeleteFunc(slices.Clone(s.g.Limits), func(l results.Limit) bool { return faultNames[l.Kind] == "" || l.BreaksMS == 0 })
	slices.SortStableFunc(broken, func(a, b results.Limit) int { return cmp.Compare(a.SafeMS, b.SafeMS) })
	var clauses, named []string
	for len(broken) > 0 {
		lowest := broken[0].SafeMS
		var names []string
		for ; len(broken) > 0 && broken[0].SafeMS <= lowest*1.06; broken = broken[1:] {
			if name := faultNames[broken[0].Kind]; !slices.Contains(named, name) {
				names, named = append(names, name), append(named, name)
			}
		}
		if slices.SortFunc(names, byCommonness); len(names) > 0 {
			clauses = append(clauses, s.exceeds(anyOf(names), lowest))
		}
	}
	if len(clauses) > 0 {
		said := "unless " + strings.Join(clauses, ", or ")
		if outage, _ := s.g.Limit(guarantee.Partition); outage.Unknown == "" && !slices.Contains(named, faultNames[outage.Kind]) {
			said += "; a network outage is safe"
		}
		return said
	}
	if pause, _ := s.g.Limit(guarantee.Pause); pause.Unknown == "" && !s.seen.has("paused-holder", check.TwoInside) {
		return "also after a pause of " + durationOf(pause.SafeMS) + ", the longest tried"
	}
	return ""
}

// exceeds states one limit. Without declared work, a fixed lease has to cover the work and the fault together.
func (s statement) exceeds(faults string, limitMS float64) string {
	switch {
	case limitMS == 0:
		return "there is " + faults + ", however short"
	case !s.coversDeclaredWork() && !s.traits.HasRenewals():
		return "the work and " + faults + " together exceed " + durationOf(limitMS)
	}
	return faults + " exceeds " + durationOf(limitMS)
}

func (s statement) twoHolders() string {
	conditions := s.seen.conditions(check.TwoInside)
	work, _ := s.g.Limit(guarantee.Work)
	if work.Harm == check.TwoInside {
		conditions = slices.Insert(conditions, 0, "the work exceeds "+durationOf(work.SafeMS))
	}
	if s.traits.HostToken {
		conditions = slices.Insert(conditions, 0, "a host has several workers (same token)")
	}
	return joinClauses(ifAny(conditions), byAccepted(s.seen.accepted(check.TwoInside)))
}

func (s statement) wrongData(two string) string {
	var clauses []string
	if s.seen.overlapHarmsData {
		clauses = append(clauses, "with "+two)
	}
	if conditions := s.seen.conditions(check.WrongData); len(conditions) > 0 {
		clauses = append(clauses, ifAny(conditions))
	}
	said := joinClauses(strings.Join(clauses, ", or "), byAccepted(s.seen.accepted(check.WrongData)))
	if said == "" {
		return ""
	}
	return said + "; keep a database constraint"
}

func (s statement) runsAgain() string {
	if !s.lock.Claim {
		return ""
	}
	return "if a server asks after the key has expired or was lost"
}

func (s statement) othersWait() string {
	crash, _ := s.g.Limit(guarantee.Crash)
	if crash.Unknown != "" {
		return byAccepted(s.seen.accepted(check.LockedOut))
	}
	wait := "up to " + text.Duration(roundUp(fromMS(crash.SafeMS)))
	switch {
	case crash.Harm == check.LockedOut && s.traits.HasNoLease():
		return "for ever after a crash or a failed Redis call, until somebody deletes the key"
	case crash.Harm == check.LockedOut:
		return "for more than three leases after a crash"
	case s.lock.Claim:
		return "for " + wait + " after a claim, also if the job fails or its server crashes"
	}
	after := " after a crash or a failed Redis call"
	if s.lock.UntilExit {
		after = " after a crash, an exit or a failed Redis call"
	}
	conditions, defects := s.seen.longerWaits(crash.SafeMS)
	if longer := joinClauses(ifAny(conditions), byAccepted(defects)); longer != "" {
		after += "; longer " + longer
	}
	return wait + after
}

// notTested lists what a reader could take for tested.
func (s statement) notTested() (all []string) {
	var faults, unknown []string
	for _, l := range s.g.Limits {
		name := cmp.Or(faultNames[l.Kind], map[guarantee.Kind]string{guarantee.Work: "long work", guarantee.Crash: "a crash"}[l.Kind])
		if l.Unknown != "" && l.BreaksMS == 0 && !slices.Contains(faults, name) {
			faults = append(faults, name)
		}
	}
	reenters, wrapsWork, judgesKey := true, true, true
	for _, item := range s.items {
		if item.Cell.UnknownReason != "" {
			unknown = append(unknown, item.Scenario)
		}
		reenters = reenters && !slices.ContainsFunc(item.Cell.Cannot, history.IsCannotReenter)
		wrapsWork = wrapsWork && (item.Scenario != "failed-work" || item.Cell.Guarantee != results.NotApplicable)
		judgesKey = judgesKey && !item.Cell.KeyUnused
	}
	add := func(so bool, what string) {
		if so {
			all = append(all, what)
		}
	}
	isAdapter := history.LanguageOf(s.Lock) != ""
	add(len(faults) > 0, "the limit for "+anyOf(faults))
	add(s.g.MaxWorkMS > s.g.WorkMS && s.coversDeclaredWork(), "work beyond "+durationOf(s.g.WorkMS))
	add(len(unknown) > 0, Few(unknown)+" (accepted as unknown)")
	add(!reenters && isAdapter && s.lock.Releases(), "reentry (if any, set the option reentrant)")
	add(!wrapsWork && s.lock.Releases() && !s.lock.Spec, "failing work (let the adapter wrap it)")
	add(!judgesKey || !s.lock.Keyed() && s.lock.Permits <= 1, "who owns the key")
	add(s.traits.OwnClock, "clients whose clocks differ")
	add(len(s.traits.CrossSlot) > 1, "Redis Cluster, which refuses the lock's keys")
	add(s.Sweep == nil, "a fault at each message")
	return append(all, s.lock.FaultsLeftOut()...)
}

func (s statement) method() string {
	return "in " + text.Count(s.g.Runs, "run") + ", with each fault at its worst moment; -v shows replays and risks"
}

// LimitNotes returns a line for each limit of the guarantee, and the command that replays it.
func LimitNotes(g results.LockGuarantee) []FixNote {
	var notes []FixNote
	for _, l := range g.Limits {
		said := "one holder at " + durationOf(l.SafeMS)
		switch {
		case l.Unknown != "" && l.BreaksMS == 0:
			said = "unknown: " + l.Unknown
		case l.Harm == check.LockedOut:
			said = "the next client never got the lock"
		case l.Kind == guarantee.Crash:
			said = "the next client waited for " + text.Duration(roundUp(fromMS(l.SafeMS)))
		case l.Harm == check.TwoInside:
			said += ", two at " + durationOf(l.BreaksMS)
		case l.Harm != "":
			said += ", and the lock stops it before " + durationOf(l.BreaksMS)
		}
		notes = append(notes, FixNote{Label: string(l.Kind), Text: said})
		if l.Replay != "" {
			notes = append(notes, FixNote{Text: l.Replay, IsCommand: true})
		}
	}
	return notes
}

func ifAny(conditions []string) string {
	if len(conditions) == 0 {
		return ""
	}
	return "if " + anyOf(conditions)
}

func byAccepted(defects []string) string {
	if len(defects) == 0 {
		return ""
	}
	if len(defects) > mostNamed {
		return "through " + text.Count(len(defects), "accepted defect")
	}
	return "through the accepted " + text.List(defects)
}

// mostNamed keeps a guarantee short. The details name all.
const mostNamed = 2

func anyOf(words []string) string {
	if last := len(words) - 1; last > 0 {
		return strings.Join(words[:last], ", ") + " or " + words[last]
	}
	return strings.Join(words, "")
}

func joinClauses(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + "; also " + b
}

func fromMS(ms float64) time.Duration { return time.Duration(math.Round(ms * 1e6)) }

func durationOf(ms float64) string { return text.Duration(fromMS(ms)) }

// roundUp returns the next time that has three digits.
func roundUp(d time.Duration) time.Duration {
	unit := time.Duration(1)
	for d > 1000*unit {
		unit *= 10
	}
	return (d + unit - 1) / unit * unit
}
