package wording

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/reports/results"
)

// Caveats says what a reader could wrongly conclude from the results: that a scenario is the
// original, that its fault caused a failure, or that every lock ran.
func Caveats(r results.Results) (all []string) {
	const mostScenarios = 15
	var sentences []string
	where := map[string][]string{}
	for _, sc := range r.Scenarios {
		for _, s := range caveatsOf(sc) {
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

func caveatsOf(sc results.Scenario) (all []string) {
	if sc.ChangedBy != "" {
		all = append(all, "the scenario's expectations do not apply with "+sc.ChangedBy+", and were dropped; the counts are still valid")
	}
	for _, remark := range Remarks(sc, controlText) {
		all = append(all, text.List(remark.Names)+" "+remark.Text+" even without the fault (-faults none)")
	}
	if scaled := locksThat(sc, func(s results.Strategy) bool { return s.Scaled }); len(scaled) > 0 {
		all = append(all, "the lease and the work are scaled to the own lease of "+text.List(scaled))
	}
	if len(sc.LeftOut) > 0 {
		all = append(all, "-strategy all left out "+text.List(sc.LeftOut)+", which the scenario's expect does not name")
	}
	return all
}

func controlText(s results.Strategy) string {
	c := s.WithoutFaults
	switch {
	case c == nil, IsOwn(s.Name) && !Named(s) && (len(DefectsOf("", s)) > 0 || s.MaxWorkMS > 0): // its defects name the cause, or the work is not the user's
		return ""
	case len(c.Properties) == 0:
		return "rolled back every section"
	}
	if harm := check.HarmOf(c.Properties[0]); harm == check.WrongData || harm == check.TwoInside {
		return "had " + harm.String()
	}
	return "violated " + c.Properties[0]
}
