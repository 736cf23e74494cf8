package wording

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// This file words the answer of simrun choose.

// LeasesTitle is the heading of the table and the picture of a choice.
const LeasesTitle = "The leases with which each lock meets the requirements"

// ChoiceHeadline names the chosen lock with its numbers, or says why there is none.
func ChoiceHeadline(c results.Choice) string {
	switch {
	case c.Chosen != nil:
		return "Use " + lockWithNumbers(*c.Chosen)
	case c.Candidate != nil:
		return "Not yet confirmed: " + lockWithNumbers(*c.Candidate)
	case len(c.Conflict) == 0:
		return noLockOf(c) + " is known to meet the requirements"
	}
	subject, names := noLockOf(c)+" meets ", Map(c.Conflict, func(name string) string { return requirementName(c, name) })
	if len(c.Locks) == 1 {
		subject = "No lease lets " + c.Locks[0].Name + " meet "
	}
	said := subject + text.List(names)
	if len(names) > 1 {
		said += " together"
	}
	if !slices.Contains(c.Conflict, "work") {
		said += ", with work of up to " + ExactMillis(c.LongestWorkMS)
	}
	return said
}

func lockWithNumbers(l results.ChosenLock) string {
	numbers := []string{"a lease of " + ExactMillis(l.LeaseMS)}
	if l.RenewMS > 0 {
		numbers = append(numbers, "a renewal every "+ExactMillis(l.RenewMS))
	}
	if l.Cap > 0 {
		numbers = append(numbers, "a cap of "+ExactMillis(CapMillis(l.Cap, l.RenewMS)))
	}
	if l.MarginMS > 0 {
		numbers = append(numbers, "a margin of "+ExactMillis(l.MarginMS))
	}
	return l.Name + " with " + text.List(numbers)
}

func triedLocks(c results.Choice) []string {
	return Map(c.Locks, func(l results.LockLeases) string { return l.Name })
}

// noLockOf is the subject of a sentence about the locks that were tried.
func noLockOf(c results.Choice) string {
	switch names := triedLocks(c); len(names) {
	case len(lockinfo.Recommendable()):
		return "No reference lock"
	case 1:
		return "No lease of " + names[0]
	case 2:
		return "Neither " + names[0] + " nor " + names[1]
	default:
		return "None of " + text.List(names)
	}
}

func requirementName(c results.Choice, name string) string {
	if name == "work" {
		return "the work of " + ExactMillis(c.LongestWorkMS)
	}
	return name + " " + ExactMillis(c.Needed(name))
}

// ChoiceRequirements says in a sentence what was asked.
func ChoiceRequirements(c results.Choice) string {
	work := "work of up to " + ExactMillis(c.LongestWorkMS) + " finishes"
	if c.Needed("pause") > 0 {
		work += " despite that pause"
	}
	clauses := Map(c.Requirements, func(r results.Requirement) string {
		return fmt.Sprintf(requirementTexts[r.Name].met, ExactMillis(r.NeededMS))
	})
	said := "Required: " + strings.Join(append(clauses, work), "; ") + "."
	if c.RollbackMS > 0 {
		said += " Cancelled work takes up to " + ExactMillis(c.RollbackMS) + " to stop."
	}
	return said
}

// requirementTexts takes the time of each requirement.
var requirementTexts = map[string]struct{ met, missed string }{
	"pause":      {"one holder through a pause of %s", "two holders in a pause of %s"},
	"outage":     {"one holder through an outage of %s", "two holders in an outage of %s"},
	"clock-jump": {"one holder through a jump of Redis's clock by %s", "two holders in a clock jump of %s"},
	"wait":       {"a wait of at most %s after a crash", "a crash can block others for over %s"},
	"hang":       {"a wait of at most %s after a hang", "a hang can block others for over %s"},
	"data":       {"no lost update through a pause, hang or outage of %s", "a fault of %s loses an update"},
	"work":       {missed: "work of %s does not fit"},
}

// MissText says what goes wrong at a lease.
func MissText(c results.Choice, m results.MissedLease) string {
	needed := ExactMillis(c.Needed(m.Requirement))
	if m.Requirement == "work" {
		if needed = ExactMillis(c.LongestWorkMS); c.Needed("pause") > 0 {
			needed += " with a pause"
		}
	}
	return fmt.Sprintf(requirementTexts[m.Requirement].missed, needed)
}

// ChoiceReasons says why the lock was chosen. Without a lock, it says what to do next.
func ChoiceReasons(c results.Choice) []string {
	proposed := c.Proposed()
	switch {
	case proposed == nil && len(c.Conflict) > 0 && len(c.Locks) < len(lockinfo.Recommendable()) && lockinfo.IsBuiltin(c.Locks[0].Name):
		return []string{"Relax one of these, or leave out -strategy to try each reference lock."}
	case proposed == nil && len(c.Conflict) > 0:
		return []string{"Relax one of these. The table shows where each lock fails."}
	case proposed == nil:
		return nil
	case !lockinfo.IsBuiltin(proposed.Name):
		return []string{"It meets the requirements at that lease. Only its whole test finds its defects."}
	}
	names, meets := triedLocks(c), "meets the requirements"
	simpler := c.Locks[:max(slices.Index(names, proposed.Name), 0)]
	switch {
	case slices.ContainsFunc(simpler, func(l results.LockLeases) bool { return l.Unknown != "" }):
		meets = "is known to meet the requirements"
	case c.Chosen == nil, slices.ContainsFunc(simpler, func(l results.LockLeases) bool { return l.ByFormulas }):
		meets += " by the formulas"
	}
	why := "It is the simplest lock that " + meets
	if len(names) == 1 {
		why = "It " + meets
	} else if len(names) < len(lockinfo.Recommendable()) {
		why = "Of " + text.List(names) + ", it is the simplest that " + meets
	}
	return []string{why + ". It " + Describe(results.Strategy{Name: proposed.Name}) + "."}
}

// ChoiceMethod says which numbers were simulated.
func ChoiceMethod(c results.Choice) string {
	const simulated = " in virtual time, with one fault at any moment of a hold."
	switch {
	case !slices.ContainsFunc(c.Locks, func(l results.LockLeases) bool { return l.ByFormulas }):
		return "Each of these numbers was simulated" + simulated
	case c.Chosen == nil:
		return "These numbers follow from formulas. No simulation has confirmed them."
	}
	return "The ranges and the costs follow from formulas, which are cautious by up to a tenth of the lease. The requirements were simulated for " + c.Chosen.Name + " at " + ExactMillis(c.Chosen.LeaseMS) + "," + simulated
}

// LeasesText gives the leases that fit, or says that there are none.
func LeasesText(l results.LockLeases) string {
	switch {
	case l.Unknown != "":
		return "unknown"
	case !l.Fits():
		return "none"
	case l.MostMS == 0:
		return ExactMillis(l.LeastMS) + " or more"
	case l.MostMS == l.LeastMS:
		return ExactMillis(l.LeastMS)
	}
	return ExactMillis(l.LeastMS) + " to " + ExactMillis(l.MostMS)
}

// LeasesSetup gives the numbers that a lock has at each lease, or returns "".
func LeasesSetup(l results.LockLeases) string {
	if l.RenewalsPerLease == 0 {
		return ""
	}
	said := fmt.Sprintf("with a renewal every 1/%d of the lease", l.RenewalsPerLease)
	if l.Cap > 0 {
		said += ", and a cap of " + text.Count(l.Cap, "renewal")
	}
	return said
}

// LeaseMisses says what fails at the leases that do not fit, the shorter ones first.
func LeaseMisses(c results.Choice, l results.LockLeases) (all []string) {
	switch {
	case l.Unknown != "":
		return []string{l.Unknown}
	case l.TooShort == nil && l.TooLong != nil && !l.Fits():
		return []string{"at any lease, " + MissText(c, *l.TooLong)}
	}
	below, above := "up to ", "from "
	if l.ByFormulas {
		below, above = "below ", "above "
	}
	if l.TooShort != nil {
		all = append(all, below+ExactMillis(l.TooShort.LeaseMS)+", "+MissText(c, *l.TooShort))
	} else if l.Fits() && !l.ByFormulas {
		all = append(all, "no shorter lease was tried")
	}
	if l.TooLong != nil {
		all = append(all, above+ExactMillis(l.TooLong.LeaseMS)+", "+MissText(c, *l.TooLong))
	}
	return all
}

// ChoiceReplays lists the runs behind each miss.
func ChoiceReplays(c results.Choice) (all []LimitReplay) {
	for _, l := range c.Locks {
		for _, m := range []*results.MissedLease{l.TooShort, l.TooLong, l.Refuted} {
			if m != nil && m.Replay != "" {
				all = append(all, LimitReplay{l.Name + " at " + ExactMillis(m.LeaseMS) + ": " + cmp.Or(m.Shows, MissText(c, *m)), m.Replay})
			}
		}
	}
	return all
}

// GateSeeds is the flag for a gate. It needs few seeds, because the runs at the worst moments decide it.
const GateSeeds = "-seeds 5"

// GateCommand runs the gate of a choice, whose result folder is dir. It returns "" if there is none.
func GateCommand(r results.Results, dir string) string {
	chosen := r.Choice.Chosen
	if chosen == nil || len(chosen.Gate) == 0 {
		return ""
	}
	command := programOf(r.Made, "choose") + " " + text.Quote(path.Join(dir, path.Dir(chosen.Gate[0]))) + "/*.yaml " + GateSeeds
	if !lockinfo.IsBuiltin(chosen.Name) {
		command += " -strategy " + text.Quote(chosen.Name) + " -lease " + guarantee.FromMS(chosen.LeaseMS).String()
	}
	return command
}

// GateNote says where the gate belongs.
func GateNote(c results.Choice) string {
	if !lockinfo.IsBuiltin(c.Chosen.Name) {
		return "Copy the folder gate into your project. Once the lock declares that lease, run the gate in CI without -lease."
	}
	work := "work of " + ExactMillis(c.LongestWorkMS)
	if pause := c.Needed("pause"); pause > 0 && c.Chosen.Cap > 0 { // a test checks the cap only against the declared work
		work = "work of " + ExactMillis(c.LongestWorkMS+pause) + ", because the cap runs on during the pause"
	}
	said := "That checks these numbers with simrun's own " + c.Chosen.Name + ". To guard your code, write a test with `simrun new go`."
	if len(lockinfo.DefectsLike(c.Chosen.Name)) > 0 {
		said += fmt.Sprintf(" Set Like: %q there, which accepts that lock's design.", c.Chosen.Name)
	}
	return said + " Declare this lease, the same thresholds, and " + work + "."
}

func choiceOutcome(r results.Results) string {
	if r.Verdict == results.Pass {
		return "each requirement was checked at these numbers, with one fault at any moment of a hold"
	}
	return "none of these locks meets the requirements"
}
