package picture

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/report/canvas"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

func panels(c *canvas.Canvas) (all []canvas.Bars) {
	for _, shape := range c.Shapes {
		if b, ok := shape.(canvas.Bars); ok {
			all = append(all, b)
		}
	}
	return all
}

// withHarm returns a scenario in which each figure of a lock is the given part of its 1,000 sections or of the lease.
func withHarm(sc *scenarios.Scenario, part float64) results.Scenario {
	n, lease := int(1000*part), float64(sc.Lease.Milliseconds())
	s := results.Strategy{
		Name: "ours", Runs: 1000, BrokenRuns: n, Sections: 1000,
		Violations: map[string]results.Breach{results.Overlap: {Count: n, Runs: n}, results.LostUpdate: {Count: n, Runs: n}},
		Price:      &results.Price{Finished: 1000 - n, ExcessLockOutMS: new(part * lease)},
	}
	s.JudgeGuarantee(true)
	return results.Scenario{Name: sc.Name, LeaseMS: lease, Strategies: []results.Strategy{s}}
}

// A bar is as long as its value is serious, even if the chart has no larger value.
func TestBarsOfEachScenarioAreToScale(t *testing.T) {
	for _, part := range []float64{0.002, 1} {
		check := func(r results.Results) {
			charts := []*canvas.Canvas{Violations(r).File(), Broken(r).File()}
			if len(r.Scenarios) <= results.FewScenarios {
				charts = append(charts, Counts(r).Chart(350))
			}
			for _, c := range charts {
				longest := 0.0
				for _, b := range panels(c) {
					for _, bar := range b.Bars {
						longest = max(longest, bar.Value/b.Max)
						if len(r.Scenarios) == 1 && bar.Label != "none" && bar.Value/b.Max < part/2 {
							t.Errorf("%s: the bar of %s is too short", r.Scenarios[0].Name, bar.Label)
						}
					}
				}
				if longest < part/2 || longest > 2*part {
					t.Errorf("%d scenarios from %s: values of %g have a bar of %g", len(r.Scenarios), r.Scenarios[0].Name, part, longest)
				}
			}
		}
		var all []results.Scenario
		for _, sc := range scenarios.Builtin() {
			all = append(all, withHarm(sc, part))
			check(results.Results{Scenarios: all[len(all)-1:]})
		}
		check(results.Results{Scenarios: all[:results.FewScenarios]})
		check(results.Results{Scenarios: all})
	}
}

func TestGridsLeaveOutOnlyUneventfulRows(t *testing.T) {
	r := matrix()
	for i := range results.FewScenarios {
		calm := results.Strategy{Name: "naive", Runs: 1, Sections: 3, Guarantee: results.Holds, Price: &results.Price{Finished: 3, ExcessLockOutMS: new(6.0)}}
		r.Scenarios = append(r.Scenarios, results.Scenario{Name: fmt.Sprint("calm-", i), LeaseMS: 30000, Strategies: []results.Strategy{calm}})
	}
	r.Scenarios[2].Strategies[0].Guarantee = results.Unclear
	for _, p := range []*Picture{Violations(r), Broken(r)} {
		if got := mustSay(t, p, "|expiry|", "|calm-0|", "calm-1,"); strings.Contains(got, "|calm-1|") {
			t.Errorf("calm-1 has a row: %s", got)
		}
	}
}

func TestHarmAtAWorstMomentIsNoPlainZero(t *testing.T) {
	s := results.Strategy{
		Name: "capped", Runs: 1, Sections: 3, Guarantee: results.Broken, Price: &results.Price{Finished: 3, ExcessLockOutMS: new(6.0)},
		Violations: map[string]results.Breach{results.Overlap: {}}, WorstMoments: []results.WorstMoment{{Showed: []string{results.Overlap}}},
	}
	for _, n := range []int{1, 2, results.FewScenarios + 1} {
		var r results.Results
		for i := range n {
			r.Scenarios = append(r.Scenarios, results.Scenario{Name: fmt.Sprint("gate-", i), LeaseMS: 30000, Strategies: []results.Strategy{s}})
		}
		if got := mustSay(t, Violations(r), "|0*|", "worst moments"); strings.Contains(got, "held with") {
			t.Errorf("%d scenarios: the title denies the harm: %s", n, got)
		}
	}
}
