package picture

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func TestMarksOfCurvesCoverNoText(t *testing.T) {
	for renewals := 1; renewals <= 6; renewals++ {
		points := []results.CurvePoint{{WorkMS: 5000, Sections: 9}, {WorkMS: 40000, Sections: 9, Unfinished: 9}}
		p := Curves(results.Results{Curves: &results.Curves{LeaseMS: 9000, RenewMS: 3000, Cap: renewals, Locks: []results.Curve{{Name: "capped", Points: points}}}})
		mustSay(t, p, "|lease|cap|")
		textsOf(t, p.Chart(350))
	}
}

func TestLongLabelsAndNamesStayWhole(t *testing.T) {
	for _, name := range []string{"watchdog", "renewed.yaml"} {
		for _, n := range []int{9, 9000} {
			s := results.Strategy{
				Name: name, Runs: 1, Sections: n, Aborted: n, NoFencing: true, Violations: map[string]results.Breach{results.Overlap: {Count: n}},
				Price: &results.Price{ExcessLockOutMS: new(0.0)}, FaultFree: &results.FaultFree{Overlaps: n, Sections: n},
			}
			s.JudgeGuarantee(true)
			sc := results.Scenario{Name: "pause", Faults: []string{"lasts 5 s"}, Strategies: []results.Strategy{s, s}}
			sc.Strategies[1].Name = "capped"
			r := results.Results{Scenarios: []results.Scenario{sc, sc}}
			mustSay(t, Violations(r), "|A fault lasts 5 s.|", "|0, by rollback|")
			for _, width := range []float64{350, 1000} {
				if got := textsOf(t, Counts(r).Chart(width)); !strings.Contains(got, "|"+name+"|") {
					t.Errorf("%s is cut: %s", name, got)
				}
			}
		}
	}
}
