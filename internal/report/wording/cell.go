package wording

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// The results of a cell that say nothing about harm.
const (
	Unknown       check.Harm = "unknown"
	NotApplicable check.Harm = "does not apply"
	NothingDone   check.Harm = "ok, 0 done" // see [Idle]
)

// Harms lists all results, the worst first.
var Harms = []check.Harm{check.WrongData, check.TwoInside, check.LockedOut, check.OtherFlaw, Unknown, check.OK, NothingDone, NotApplicable}

// Rank is the place of a harm in [Harms].
func Rank(h check.Harm) int { return slices.Index(Harms, h) }

// HarmOf returns the worst harm that a lock let happen in a scenario.
func HarmOf(s results.Strategy) check.Harm {
	switch s.Guarantee {
	case results.Holds:
		return check.OK
	case results.NotApplicable:
		return NotApplicable
	case results.Broken:
		worst := s.Violations[s.Harm].Harm(s.Harm)
		for _, property := range Violated(s) {
			if h := s.Violations[property].Harm(property); h.Compare(worst) < 0 {
				worst = h
			}
		}
		return worst
	}
	return Unknown
}

// shownHarm is [HarmOf] for a table that has no room for the [Extent].
func shownHarm(s results.Strategy) check.Harm {
	if Idle(s) {
		return NothingDone
	}
	return HarmOf(s)
}

// Result is the harm of a cell and its [Extent]: "wrong data in 35 of 100 runs".
func Result(s results.Strategy) string {
	return strings.TrimSpace(HarmOf(s).String() + " " + Extent(s))
}

// Extent says in how many runs the cell's harm happened: "in 35 of 100 runs".
func Extent(s results.Strategy) string {
	harm, all := HarmOf(s), text.Count(s.Runs, "run")
	switch harm {
	case check.OK:
		if Idle(s) {
			return "but finished nothing"
		}
		return "in " + all
	case Unknown:
		return ""
	case NotApplicable:
		return "(" + s.NotApplicable + ")"
	}
	if onlyAtWorstMoment(s) != nil {
		return atWorstMoment
	}
	if harm == check.OtherFlaw {
		return fmt.Sprintf("in %s of %s (%s)", text.Number(s.Broke()), all, s.Harm)
	}
	if runs := s.HarmRuns[harm]; runs > 0 {
		return fmt.Sprintf("in %s of %s", text.Number(runs), all)
	}
	most, sum := 0, 0
	for property, b := range s.Violations {
		if b.Harm(property) == harm {
			most, sum = max(most, b.Runs), sum+b.Runs
		}
	}
	// Older files count runs only by property, and two properties may break in different runs.
	if most < min(sum, cmp.Or(s.BrokenRuns, s.Runs)) {
		return fmt.Sprintf("in at least %s of %s", text.Number(most), all)
	}
	return fmt.Sprintf("in %s of %s", text.Number(most), all)
}

// BrokenText says what a violation of the property means. It returns "" for an unknown property.
func BrokenText(property string) string {
	p, _ := check.Lookup(property)
	return p.Broken
}

// Properties lists the properties that the cells violate or have an expectation about.
// They are in the order of package check, followed by those that it does not know.
func Properties(cells ...results.Strategy) []string {
	var seen []string
	for _, s := range cells {
		seen = slices.AppendSeq(seen, maps.Keys(s.Violations))
		seen = slices.AppendSeq(seen, maps.Keys(s.Expected))
	}
	for _, o := range check.Observations {
		seen = slices.DeleteFunc(seen, func(name string) bool { return name == o.Name })
	}
	slices.Sort(seen)
	order := slices.Concat(check.Names(), seen)
	slices.SortFunc(seen, func(a, b string) int { return slices.Index(order, a) - slices.Index(order, b) })
	return slices.Compact(seen)
}

// Violated lists the properties that a cell violates, in the order of [Properties].
func Violated(s results.Strategy) []string {
	return slices.DeleteFunc(Properties(s), func(p string) bool { return !s.Violates(p) })
}

// IsOnlyUnexpected reports whether a lock misses an expectation without any violation, as by a rollback.
// Its result is then not called ok.
func IsOnlyUnexpected(s results.Strategy) bool {
	return s.Guarantee == results.Holds && s.Expectation == results.Changed
}

// ExpectationText answers whether a lock did what was expected.
func ExpectationText(s results.Strategy) string {
	switch {
	case s.Expectation == results.AsExpected:
		return "yes"
	case s.Expectation == results.Changed:
		return "no"
	case len(s.Expected) > 0: // but there is too little evidence
		return "not judged"
	default:
		return "not asked"
	}
}

// LimitText names what the scenario needs and the lock cannot do, or returns "".
func LimitText(s results.Strategy) string {
	if s.UnsupportedRuns == 0 {
		return ""
	}
	what := cmp.Or(strings.Join(s.Cannot, ", or "), "do all that the clients do here") // older files lack Cannot
	said := "cannot " + what + "; the clients skipped that, so it was not tested"
	if history.LanguageOf(s.Name) != "" && slices.ContainsFunc(s.Cannot, history.IsCannotReenter) {
		said += "; if the lock is reentrant, set the option reentrant"
	}
	return said
}

// UnjudgedText names the properties that cannot be checked for the lock, or returns "".
func UnjudgedText(s results.Strategy) string {
	// No live run has these facts, so their lack says nothing about this lock. Only the user's Go code can miss its rules.
	lacking := check.Calls
	if !IsOwn(s.Name) || lockinfo.IsPath(s.Name) {
		lacking |= check.Rules
	}
	names := slices.DeleteFunc(slices.Clone(s.NotJudged), func(name string) bool { return slices.Contains(check.Needing(lacking), name) })
	if len(names) == 0 {
		return ""
	}
	what := "not judged: " + propertiesText(names)
	if s.KeyUnused && !releasesEarly(s) {
		return "it does not use the key that it was given, so only the critical section was checked (" + verdict.NameKeys(s.Name) + "); " + what
	}
	return what
}

// propertiesText lists properties. It says what they test, unless they are many.
func propertiesText(names []string) string {
	const mostExplained = 2
	if len(names) > mostExplained {
		return strings.Join(names, ", ")
	}
	return strings.Join(Map(names, func(name string) string {
		if p, known := check.Lookup(name); known {
			return "whether " + p.Broken + " (" + name + ")"
		}
		return name
	}), ", and ")
}

// releasesEarly reports whether a defect explains why nobody has entered with the key.
func releasesEarly(s results.Strategy) bool {
	return slices.ContainsFunc(s.Explained, func(x results.Explanation) bool {
		return slices.ContainsFunc(x.Causes, func(why results.Cause) bool { return why.Name == "early-release" })
	})
}

// Remark is a text that applies to several locks.
type Remark struct {
	First results.Strategy // the cell of the first lock
	Names []string
	Text  string
}

// Remarks groups the locks of a scenario by the text that about returns. It skips empty texts.
func Remarks(sc results.Scenario, about func(results.Strategy) string) (all []Remark) {
	for _, cells := range GroupBy(sc.Strategies, about) {
		if what := about(cells[0]); what != "" {
			all = append(all, Remark{cells[0], Map(cells, func(s results.Strategy) string { return s.Name }), what})
		}
	}
	return all
}

var signs = map[results.Guarantee]string{results.Holds: "✓", results.Broken: "✗", results.NotApplicable: "–", Tolerated: "·"}

// Tolerated is the [Mark] of a result that has violations and passes.
const Tolerated results.Guarantee = "tolerated"

// Mark returns the guarantee whose sign and colour stand before a result. It agrees with the exit
// code: only what fails is marked as broken, and what fails is always marked so.
func Mark(g results.Guarantee, v results.Verdict) results.Guarantee {
	switch {
	case v == results.Fail:
		return results.Broken
	case v == results.Unknown && g != results.NotApplicable:
		return results.Unclear
	case g == results.Broken:
		return Tolerated
	}
	return g
}

// Sign shows a guarantee in one character.
func Sign(g results.Guarantee) string { return cmp.Or(signs[g], "?") }

// LeadSign is the [Sign] before a headline. A comparison that passes has none.
func LeadSign(g results.Guarantee) string {
	if g == Tolerated {
		return ""
	}
	return Sign(g)
}

// Fails reports whether a cell fails the run.
func Fails(s results.Strategy) bool { return s.Verdict == results.Fail || len(s.Mismatches) > 0 }

// MismatchText describes a failed expectation, without the name of the lock.
func MismatchText(m results.Mismatch) string {
	return cmp.Or(m.Reason, m.Text, fmt.Sprintf("%s: expected %s, got %s", m.Property, WantText(m.Want), m.Got))
}

// WantText completes "expected …".
func WantText(want string) string {
	if want == "every" {
		return "it in every run"
	}
	return want
}

// UnknownText says why a cell has too little evidence, or returns "".
func UnknownText(s results.Strategy) string {
	if s.UnknownRuns == 0 && s.Verdict != results.Unknown {
		return ""
	}
	why := "too little evidence"
	if s.Guarantee == results.Broken {
		why = "too little evidence to judge what was expected"
	}
	if s.UnknownRuns > 0 {
		why += fmt.Sprintf(" in %d of %s", s.UnknownRuns, text.Count(s.Runs, "run"))
	}
	if s.UnknownRuns > 1 {
		why += ", for example"
	}
	if s.UnknownReason != "" {
		why += ": " + s.UnknownReason
	}
	return why
}

// LostText formats the share of the time in the critical section during which clients lacked the lock.
func LostText(s results.Strategy) string {
	switch share := s.LostMS / s.InsideMS; {
	case !showsTimeOfLoss(s):
		return "–"
	case !KnowsLostTime(s):
		return "?"
	case s.LostMS <= 0 || s.InsideMS <= 0:
		return "0 %"
	case share < 0.001:
		return "< 0.1 %"
	default:
		return fmt.Sprintf("%.1f %%", 100*share)
	}
}

// KnowsLostTime reports whether the runs show how long clients worked without the lock.
func KnowsLostTime(s results.Strategy) bool {
	return showsTimeOfLoss(s) && (s.LostMS > 0 || s.Guarantee != results.Unclear)
}

func showsTimeOfLoss(s results.Strategy) bool { return !slices.Contains(s.NotJudged, "late-notice") }

// findingVerbs describe each class of finding.
var findingVerbs = map[string]string{
	"not-deterministic": "ran differently when repeated",
	"panic":             "panicked",
	"blocked":           "blocked forever",
	"undeclared-lease":  "took a long lease without declaring it",
	"missed-cap":        "did not stop its holder at the cap",
	"called-again":      "ran its work again",
	"spin":              "spun without yielding",
	"stuck-time":        "stopped virtual time",
	"leak":              "leaked goroutines",
	"died":              "died on its own",
	"refused":           "refused to start",
	"rubbish":           "sent invalid answers",
	"memory":            "took too much memory",
	"flood":             "sent commands without end",
	"killed":            "lost a process that was killed from outside",
	"crashed":           "crashed the embedded Redis",
	"standstill":        "was disturbed by the machine",
	"missed":            "was missed by a fault",
	"unwatched":         "could not be observed",
	"passed-key":        "left its key for the next holder",
}

// Wrongs lists a lock's violations and findings in one phrase, or returns "".
func Wrongs(s results.Strategy) string {
	var out []string
	if v := Violated(s); len(v) > 0 {
		out = append(out, "violated "+text.List(v))
	}
	if len(s.Findings) > 0 {
		out = append(out, text.List(Map(s.Findings, func(f results.Finding) string {
			did := FindingVerb(f.Class)
			if f.Code.IsExit() {
				did = "exited"
			}
			return fmt.Sprintf("%s in %s of %s", did, text.Number(f.Count), text.Count(s.Runs, "run"))
		})))
	}
	return strings.Join(out, ", and ")
}

// FindingVerb says what a lock with a finding of the class did, such as "panicked".
func FindingVerb(class string) string { return cmp.Or(findingVerbs[class], "misbehaved ("+class+")") }

// FindingText describes a finding and says how often it occurred.
func FindingText(f results.Finding) string {
	name := f.Class
	if f.Code.IsExit() {
		name = string(check.Exit)
	}
	return fmt.Sprintf("%s in %s: %s", name, text.Count(f.Count, "run"), f.Detail)
}

// frame is one call of a stack.
type frame struct{ Call, Place string }

// stackLines is the most calls that a report shows of a stack.
const stackLines = 6

// StackFrames returns the lock's innermost calls in the first goroutine that runs its code.
// If no goroutine does, it returns the innermost calls of the first goroutine.
func StackFrames(dump string) []frame {
	var first []stack.Frame
	for block := range strings.SplitSeq(dump, "\n\n") {
		frames := stack.Frames(block)
		own := slices.DeleteFunc(slices.Clone(frames), func(f stack.Frame) bool { return !f.InLock() })
		if len(own) > 0 {
			first = own
			break
		}
		if len(first) == 0 {
			first = frames
		}
	}
	return Map(first[:min(stackLines, len(first))], func(f stack.Frame) frame {
		if f.Created {
			return frame{"started by " + f.Func, f.Place}
		}
		return frame{f.Func, f.Place}
	})
}
