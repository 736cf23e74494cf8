package wording

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Caveats says what a reader could wrongly conclude from the results: that a scenario is the
// original, that its fault caused a failure, or that every lock ran.
func Caveats(r results.Results) []string {
	all := byScenario(r, caveatsOf)
	if len(r.Scenarios) != 1 { // only the heading of a single scenario states the times that it was written with
		return all
	}
	if scaled := locksThat(r.Scenarios[0], func(s results.Strategy) bool { return s.Scaled }); len(scaled) > 0 {
		all = append(all, "the times are scaled to the own lease of "+text.List(scaled))
	}
	return all
}

// GateCaveats says where a scenario file checks less than its author may think.
func GateCaveats(r results.Results) []string { return byScenario(r, gateCaveatsOf) }

// byScenario returns each sentence once, with the scenarios that it is about.
func byScenario(r results.Results, sentencesOf func(results.Scenario) []string) (all []string) {
	const mostScenarios = 15
	var sentences []string
	where := map[string][]string{}
	for _, sc := range r.Scenarios {
		for _, s := range sentencesOf(sc) {
			if !slices.Contains(sentences, s) {
				sentences = append(sentences, s)
			}
			where[s] = append(where[s], sc.Name)
		}
	}
	for _, s := range sentences {
		switch names := where[s]; {
		case len(names) == len(r.Scenarios):
		case len(names) > mostScenarios:
			s = "in " + text.Count(len(names), "scenario") + ", " + s
		default:
			s = "in " + text.List(names) + ", " + s
		}
		all = append(all, s)
	}
	return all
}

func gateCaveatsOf(sc results.Scenario) (all []string) {
	if sc.FaultsMayMiss && !slices.ContainsFunc(sc.Strategies, func(s results.Strategy) bool { return s.Guarantee != results.Holds }) {
		all = append(all, "a fault that misses the lock also passes; to require a hit, add a line such as `happens: [holder-hit]`")
	}
	if sc.FixedMoments && sc.Verdict == results.Pass && slices.ContainsFunc(sc.Strategies, passesByAbsence) {
		all = append(all, "a fault can hit only a part of the work; to try every moment, give it `on: entered, after: any`")
	}
	if sc.File != "" {
		for _, remark := range Remarks(sc, unjudgedDefects) {
			all = append(all, "expect judges only the properties that it names, so "+Subject(remark.Names, "passes", "pass")+" despite "+remark.Text)
		}
	}
	if sc.Repeats != "" && sc.Verdict == results.Pass {
		all = append(all, text.JoinSome("; ", sc.Repeats+" ran again at the lock's own numbers: "+Settings(sc), faultsOf(sc)))
	}
	return all
}

// passesByAbsence reports whether a lock's pass says that some harm did not happen. A wait is left out, because its
// bound counts from the holder's entry, and so needs a fault at that moment.
func passesByAbsence(s results.Strategy) bool {
	for property, expected := range s.Expected {
		if expected == string(scenarios.None) && check.HarmOf(property) != check.LockedOut {
			return true
		}
	}
	return !s.IsNamed()
}

func caveatsOf(sc results.Scenario) (all []string) {
	isGate := slices.ContainsFunc(sc.Strategies, func(s results.Strategy) bool { return !s.Compared })
	if sc.File == "" && sc.ChangedBy != "" && isGate {
		all = append(all, "the scenario's expectations do not apply with "+sc.ChangedBy+", and were dropped; the counts are still valid")
	}
	for _, remark := range Remarks(sc, controlText) {
		all = append(all, text.List(remark.Names)+" "+remark.Text+" even without the fault (-faults none)")
	}
	if len(sc.LeftOut) > 0 {
		all = append(all, "-strategy all left out "+text.List(sc.LeftOut)+", which the scenario's expect does not name")
	}
	return all
}

func controlText(s results.Strategy) string {
	c := s.WithoutFaults
	switch {
	case c == nil, IsOwn(s.Name) && !s.IsNamed() && (len(DefectsOf("", s)) > 0 || s.MaxWorkMS > 0): // its defects name the cause, or the work is not the user's
		return ""
	case len(c.Properties) == 0 && TakesCap(s.Name): // another note says that its cap is too short
		return ""
	case len(c.Properties) == 0:
		return "rolled back every section"
	}
	if harm := check.HarmOf(c.Properties[0]); harm == check.WrongData || harm == check.TwoInside {
		return "had " + harm.String()
	}
	return "violated " + c.Properties[0]
}

// unjudgedDefects names the defects that pass only because the lock's expectations do not cover them.
func unjudgedDefects(s results.Strategy) string {
	if !s.IsNamed() || s.Verdict != results.Pass {
		return ""
	}
	var expected, names []string
	for _, x := range s.Explained {
		if s.Expected[x.Property] != "" {
			expected = append(expected, verdict.CauseNames(x)...)
		}
	}
	for _, d := range DefectsOf("", s) {
		if !slices.Contains(slices.Concat(expected, s.Accept, names), d.Name) {
			names = append(names, d.Name)
		}
	}
	return text.List(names)
}
