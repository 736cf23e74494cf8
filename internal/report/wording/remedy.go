package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// designs describe the reference locks without naming Redis.
var designs = map[string]string{
	"token":    "a lease with an owner and an expiry",
	"watchdog": "a renewed lease",
	"capped":   "a lease with a limit on renewals",
	"guarded":  "a lease that the client times too",
	"fenced":   "a lease with a fencing token",
	"redlock":  "a lease on a majority of servers",
}

// recommend names a reference lock as a remedy for a cell. A Redis lock cannot replace a lock
// with its own server, so that cell gets the design instead.
func recommend(s results.Strategy, lock string) string {
	if s.OwnServer {
		return cmp.Or(designs[lock], lock)
	}
	return lock
}

// RemedyText says how to avoid a broken lock's harm, or why there is no such advice.
// It returns "" for a lock without a violation, unless its cap is too short for the work.
func RemedyText(s results.Strategy) string { return withCapAdvice(violationRemedy(s), s) }

// withCapAdvice adds the cap that the work needs. A rollback is no violation, so no other remedy names it.
func withCapAdvice(remedy string, s results.Strategy) string {
	switch advice := verdict.NumbersAgainst(results.Explanation{Property: check.Aborted}, s); {
	case advice == "" || strings.Contains(remedy, advice):
		return remedy
	case remedy == "":
		return advice
	default:
		return remedy + "; also, " + advice
	}
}

func violationRemedy(s results.Strategy) string {
	d, found := leadingDefect(s)
	switch shown := shownExplanation(s); {
	case found && d.Kind == string(cause.Limit): // an expectation forbids it
		return verdict.LeadingLimit(d.Proof.Causes) + ": " + riskAdvice(s, d.Proof)
	case found:
		return d.Name + ": " + cmp.Or(d.Repair, CauseText(d))
	case s.Verdict == results.Unknown && s.WithoutFaults != nil && slices.Contains(s.WithoutFaults.Properties, shown.Property):
		return "" // the fault is not to blame
	case len(shown.Causes) > 0 && len(s.Violations) > 0:
		name := verdict.LeadingLimit(shown.Causes)
		return name + " is " + LimitKind(name) + ": " + riskAdvice(s, shown)
	}
	// Older results do not name causes.
	if s.AvoidableBy != "" {
		return recommend(s, s.AvoidableBy) + " avoids this"
	}
	if relief := reliefOf(s); relief != "" {
		return "no lease is safe here, but " + relief
	}
	if s.Inherent != "" {
		return "every reference lock breaks here"
	}
	if s.Guarantee == results.Broken && len(s.Violations) > 0 {
		return "it is not known whether another lock avoids this"
	}
	return ""
}

// BriefRemedyText is [RemedyText] in one line, for a comparison. Nobody edits a built-in lock, so the
// complete fix of its defect gives way to the lock or the numbers that avoid it.
func BriefRemedyText(s results.Strategy) string {
	d, found := leadingDefect(s)
	if !found || d.Kind != string(cause.Defect) || IsOwn(s.Name) || s.OwnServer {
		return RemedyText(s)
	}
	said := otherLockOrNumbers(s, d)
	if said == "" {
		return RemedyText(s)
	}
	return withCapAdvice(d.Name+": "+said, s)
}

// otherLockOrNumbers says how to avoid a defect without changing the lock's code, or returns "".
func otherLockOrNumbers(s results.Strategy, d results.Defect) string {
	numbers := verdict.NumbersAgainst(shownExplanation(s), s)
	switch {
	case s.AvoidableBy != "" && numbers != "":
		return "use " + s.AvoidableBy + ", or keep this lock: " + numbers
	case s.AvoidableBy != "":
		return s.AvoidableBy + " avoids this; simrun explain " + d.Name + " shows how"
	}
	return numbers
}

// remedyOfBuiltin is [otherLockOrNumbers] for a built-in lock that its scenario names. It is "" for any other.
func (v Review) remedyOfBuiltin(d results.Defect) string {
	for _, item := range v.Items {
		leading, found := leadingDefect(item.Cell)
		isShownHere := found && leading.Name == d.Name && leading.Proof.Replay == d.Proof.Replay
		if isShownHere && !IsOwn(v.Lock) && item.Cell.IsNamed() {
			return otherLockOrNumbers(item.Cell, d)
		}
	}
	return ""
}

// Remedies returns the brief remedies of a scenario's locks. Those of the locks that fail come first.
func Remedies(sc results.Scenario) []Remark {
	passes := func(s results.Strategy) bool { return !Fails(s) }
	sc.Strategies = append(slices.DeleteFunc(slices.Clone(sc.Strategies), passes), slices.DeleteFunc(slices.Clone(sc.Strategies), Fails)...)
	return Remarks(sc, BriefRemedyText)
}

// riskAdvice is [limitAdvice] with the run's numbers, where they are known.
func riskAdvice(s results.Strategy, x results.Explanation) string {
	numbers := verdict.NumbersAgainst(x, s)
	if numbers == "" {
		return limitAdvice(s, x.Causes)
	}
	// A longer fault defeats any number. The advice on a cap mentions fencing already.
	if relief := reliefOf(s); relief != "" && x.Causes[0].Name != "cap" {
		return numbers + "; " + relief
	}
	return numbers
}

// shownExplanation returns the explanation of the violation whose steps a report shows. It is zero if there is none.
func shownExplanation(s results.Strategy) results.Explanation {
	if len(s.Explained) == 0 {
		return results.Explanation{}
	}
	isShown := func(x results.Explanation) bool {
		v := s.FirstViolation
		return v != nil && v.Property == x.Property &&
			slices.EqualFunc(v.Violation.Causes, x.Causes, func(a check.Attribution, b results.Cause) bool { return a.Name == b.Name })
	}
	return s.Explained[max(slices.IndexFunc(s.Explained, isShown), 0)]
}

// leadingDefect returns the first defect behind the shown violation. The fix of another defect would leave that
// damage, so it leads only if it fails the lock.
func leadingDefect(s results.Strategy) (results.Defect, bool) {
	defects, violations := DefectsOf("", s), []results.Explanation{shownExplanation(s)}
	if len(defects) > 0 && defects[0].Fails {
		violations = append(violations, s.Explained...)
	}
	for _, x := range violations { // the first cause comes first in time
		for _, why := range x.Causes {
			if i := slices.IndexFunc(defects, func(d results.Defect) bool { return d.Name == why.Name && d.Fails == defects[0].Fails }); i >= 0 {
				return defects[i], true
			}
		}
	}
	return results.Defect{}, false
}

// limitAdvice says what helps against a violation that has only limits as its causes.
func limitAdvice(s results.Strategy, causes []results.Cause) string {
	first, last := verdict.LeadingLimit(causes), causes[len(causes)-1].Name
	switch {
	case first == "cap" && slices.ContainsFunc(causes, func(why results.Cause) bool { return why.Name == "paused-holder" }):
		return "the cap frees a hung holder's lock; fence the writes, as fenced-capped does"
	case first == "cap", first == "slow-rollback": // the lock has a setting against that
	case s.InherentCode == results.FencingHelped:
		return reliefOf(s)
	case slices.Contains(fencingLimits, last):
		return RepairText(s, last)
	}
	return RepairText(s, first)
}

// fencingLimits say why no fencing token stopped a write. Their advice protects the data.
var fencingLimits = []string{"no-fencing", "lost-counter", "unfenced-read"}

// RepairText returns the fix of a defect, or what helps against a limit, as it applies to this lock.
func RepairText(s results.Strategy, name string) string {
	entry, _ := cause.Lookup(name)
	// Older files lack NoFencing, so InherentInLeases has to rule fencing tokens out.
	if fenced := s.Sections > 0 && !s.NoFencing && s.InherentCode != results.FencingHelps; fenced && entry.Fix.FencedSummary != "" {
		return entry.Fix.FencedSummary
	}
	if hasCap := TakesCap(s.Name) || s.Probed != nil && s.Probed.Cap != (history.Cap{}); hasCap && entry.Fix.CappedSummary != "" {
		return entry.Fix.CappedSummary
	}
	return entry.Fix.For(verdict.FormOf(s)).String()
}

// reliefOf says what lessens a harm that no lease avoids; "" if nothing does. Only files
// without causes have the phrase that names a lock.
func reliefOf(s results.Strategy) string {
	var lock, property string
	switch _, err := fmt.Sscanf(s.Inherent, "inherent to leases, but %s keeps it to %s", &lock, &property); {
	case err == nil && HarmOf(s) == check.WrongData:
		return recommend(s, lock) + " writes no wrong data"
	case err == nil:
		return recommend(s, lock) + " does less harm"
	case s.InherentCode == results.FencingHelps:
		return "a fencing token protects the data"
	case s.InherentCode == results.FencingHelped:
		return "its fencing token protects the data"
	}
	return ""
}
