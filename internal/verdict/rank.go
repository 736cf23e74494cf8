package verdict

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// This file orders the defects of a lock. It changes what a report shows first, and never
// what fails. docs/defects.md states the rules for users.

// trigger says how unusual the conditions of a violation are.
type trigger int

const (
	noFault trigger = iota
	commonFault
	rareFault // or several faults
)

func triggerOf(x results.Explanation) trigger {
	if len(x.Faults) == 0 {
		return noFault
	}
	if spec, known := chaos.Lookup(x.Faults[0]); len(x.Faults) == 1 && known && !spec.Rare {
		return commonFault
	}
	return rareFault
}

// gravity orders the harms coarsely, the worst first.
type gravity int

const (
	outage gravity = iota // a crash, a hang, two holders or wrong data
	delay                 // clients wait for up to a lease
	nuisance
)

func gravityOf(x results.Explanation) gravity {
	p, isProperty := check.Lookup(x.Property)
	switch {
	case slices.Contains([]string{"panic", "died", "blocked", Spin}, x.Property), x.Endless:
		return outage
	case !isProperty, x.NobodyWaited:
		return nuisance
	case p.Severity <= check.Exclusion:
		return outage
	case p.Severity <= check.Delay:
		return delay
	}
	return nuisance
}

// urgency is 0 for a crash or wrong data without any fault. A milder harm and a rarer trigger each add to it.
func urgency(x results.Explanation) int { return int(gravityOf(x)) + int(triggerOf(x)) }

// compareProofs prefers a proof with true polls, then the most urgent one, then the worst harm, then the fewest other causes and steps.
func compareProofs(a, b results.Explanation) int {
	defects := func(x results.Explanation) int {
		return len(x.Causes) - len(slices.DeleteFunc(slices.Clone(x.Causes), isDefect))
	}
	return cmp.Or(
		first(!a.Rested)-first(!b.Rested), urgency(a)-urgency(b), a.Harm().Compare(b.Harm()),
		first(neverRecovers(a))-first(neverRecovers(b)), defects(a)-defects(b),
		check.Compare(a.Property, b.Property), len(a.Causes)-len(b.Causes), len(a.Steps)-len(b.Steps),
	)
}

// workKind says how close a scenario's work is to the user's. A proof with the smaller one convinces more.
type workKind int

const (
	declaredWork workKind = iota
	usualWork
	longerWork     // than the user has declared
	undeclaredWork // it outlasts a fixed lease, although the user has declared other work
	severalKeys    // clients can then deadlock with any lock
)

func workOf(sc results.Scenario, cell results.Strategy) workKind {
	hasFixedLease := cell.Probed != nil && !cell.Probed.HasRenewals()
	switch {
	case sc.From() == results.FromDeclaredWork:
		return declaredWork
	case sc.SeveralKeys:
		return severalKeys
	case cell.MaxWorkMS > 0 && hasFixedLease && sc.LongestWorkMS > sc.LeaseMS:
		return undeclaredWork
	case cell.WorkMS > cell.MaxWorkMS:
		return longerWork
	}
	return usualWork
}

// objections weighs what a user can hold against a proof. Each weighs more than all the later ones together.
func objections(x results.Explanation, why results.Cause, work workKind) (weight int) {
	for _, applies := range []bool{work == severalKeys, x.NoDamage || x.NobodyWaited, why.After != "", why.After == why.Name, work >= longerWork, triggerOf(x) == rareFault} {
		if weight *= 2; applies {
			weight++
		}
	}
	return weight
}

// compareDefects orders the defects of one lock, the most serious first.
func compareDefects(a, b results.Defect, seen map[defectID]*sightings) int {
	isUnbounded := func(d results.Defect) int { return first(!seen[idOf(d)].bounded) }
	crashes := func(d results.Defect) int { return first(d.Name == "panic" || d.Name == "exits-on-error") }
	everydayHarm := func(d results.Defect) check.Harm { return cmp.Or(seen[idOf(d)].everyday, check.OtherFlaw) }
	isMistake := func(d results.Defect) int { return first(!entryOf(d).Omission && seen[idOf(d)].mildest != rareFault) }
	isMoreThanWait := func(d results.Defect) int {
		isWait := d.Proof.Harm() == check.LockedOut || d.Proof.Property == "blocked"
		return first(BreaksExclusion(d) || gravityOf(d.Proof) == outage && !isWait)
	}
	return cmp.Or(
		first(a.Fails)-first(b.Fails), first(a.FlawOf == "")-first(b.FlawOf == ""),
		first(!a.Minor)-first(!b.Minor), isMoreThanWait(a)-isMoreThanWait(b), isUnbounded(a)-isUnbounded(b),
		first(a.NeedsNoFault)-first(b.NeedsNoFault), isMistake(a)-isMistake(b),
		urgency(a.Proof)-urgency(b.Proof), crashes(a)-crashes(b), first(neverRecovers(a.Proof))-first(neverRecovers(b.Proof)),
		everydayHarm(a).Compare(everydayHarm(b)),
		check.Harm(a.Harm).Compare(check.Harm(b.Harm)), len(b.Scenarios)-len(a.Scenarios), cmp.Compare(a.Name, b.Name),
		cmp.Compare(a.Observed, b.Observed), cmp.Compare(a.OwnLine(), b.OwnLine()),
	)
}

// BreaksExclusion reports whether a defect has led to two holders or to wrong data.
func BreaksExclusion(d results.Defect) bool {
	return check.Harm(d.Harm) == check.TwoInside || check.Harm(d.Harm) == check.WrongData
}

// neverRecovers reports whether one dead client locks the others out for good. Each service loses a process sooner or later.
func neverRecovers(x results.Explanation) bool {
	return x.Endless && slices.Equal(x.Faults, []string{"crash"})
}

// endsByOwnTimeout reports whether a defect only shows that the lock has a timeout of its own, and takes none
// from its caller. t may be nil.
func endsByOwnTimeout(defect string, t *results.Traits) bool {
	return defect == "ignores-context" && t != nil && t.HasOwnTimeout()
}

func entryOf(d results.Defect) cause.Entry {
	entry, _ := cause.Lookup(d.Name)
	return entry
}

// first sorts true before false.
func first(so bool) int {
	if so {
		return 0
	}
	return 1
}

// sightings is what all runs show of one defect.
type sightings struct {
	proofWork workKind
	mildest   trigger
	everyday  check.Harm // the worst that it does without any fault, or ""
	losesData bool       // after at most one fault
	after     []string   // the defects that have led to it
	lines     []string   // of the user's
	bounded   bool       // see [endsByOwnTimeout]

	lacksTimeout, hasOtherReason bool // in some run; see [rule.Rule].LacksTimeout
}

func (s *sightings) add(x results.Explanation, why results.Cause, work workKind, hasFaults bool) {
	s.mildest = min(s.mildest, triggerOf(x))
	entry, _ := cause.Lookup(why.Name)
	isUsersWork := work == declaredWork || work <= longerWork && !entry.Omission
	// A finding, such as a panic, does not list the faults before it, so only its scenario can rule them out.
	_, listsFaults := check.Lookup(x.Property)
	isFaultFree := triggerOf(x) == noFault && (listsFaults || !hasFaults)
	if isUsersWork && why.Follows == "" && why.After == "" && isFaultFree && gravityOf(x) != nuisance && (s.everyday == "" || x.Harm().Compare(s.everyday) < 0) {
		s.everyday = x.Harm()
	}
	s.losesData = s.losesData || x.Harm() == check.WrongData && !x.NoDamage && len(x.Faults) <= 1
	if why.After != "" && !slices.Contains(s.after, why.After) {
		s.after = append(s.after, why.After)
	}
	lacksTimeout, mayAwaitReply := entry.Rule(why.RuleName).LacksTimeout, x.Property == "blocked" && hasFaults
	s.lacksTimeout, s.hasOtherReason = s.lacksTimeout || lacksTimeout, s.hasOtherReason || !lacksTimeout && !mayAwaitReply
	if line := why.OwnLine(); line != "" && !slices.Contains(s.lines, line) {
		s.lines = append(s.lines, line)
	}
}

// defectID identifies an entry of a list of defects.
type defectID struct {
	lock, name string
	fails      bool

	observed, line string // equal observations without a name are one entry for each line
}

func idOf(d results.Defect) defectID { return idIn(d.Strategy, d.Cause) }

func idIn(lock string, why results.Cause) defectID {
	id := defectID{lock: lock, name: why.Name, fails: why.Fails, observed: why.Observed}
	if why.Name == string(cause.Unexplained) && why.Observed != "" {
		id.line = why.OwnLine()
	}
	return id
}
