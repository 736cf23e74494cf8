package wording

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
	"github.com/lockchaos/simrun/reports/results"
)

func TestAHeadlineAccountsForEveryScenario(t *testing.T) {
	broken := func(v results.Verdict, why results.Cause) results.Strategy {
		return results.Strategy{Verdict: v, Guarantee: results.Broken, Explained: []results.Explanation{{Property: "overlap", Causes: []results.Cause{why}}}}
	}
	failing := broken(results.Fail, results.Cause{Name: "no-renewal", Kind: "defect", Fails: true})
	failing.UnknownReason = "it stalled" // it still counts once
	var r results.Results
	for name, s := range map[string]results.Strategy{
		"a": failing,
		"b": broken(results.Pass, results.Cause{Name: "shared-token", Kind: "defect"}),
		"c": broken(results.Pass, results.Cause{Name: "paused-holder", Kind: "limit"}),
		"d": {Verdict: results.Pass, Guarantee: results.Holds},
		"e": {Verdict: results.Pass, Guarantee: results.Holds},
		"f": {Verdict: results.Pass, Guarantee: results.NotApplicable},
		"g": {Verdict: results.Unknown, Guarantee: results.Unclear},
		"h": {Verdict: results.Pass, Guarantee: results.Unclear}, // accepted as unknown

		"sweep-tiny-a-set1-drop-reply": failing,
	} {
		s.Name = "ours"
		r.Scenarios = append(r.Scenarios, results.Scenario{Name: name, Strategies: []results.Strategy{s}})
	}
	reporttest.Golden(t, "review-headline.txt", []byte(ReviewOf(r, "ours").Headline()+"\n"))
}

func TestRunsOfASweepCountAsScenariosIfTheUserNamedThem(t *testing.T) {
	const first, second = "sweep-tiny-a-set1-drop-reply", "sweep-tiny-a-set2-drop-reply"
	for _, tt := range []struct {
		names []string
		sweep *results.Sweep
		want  string
	}{
		{[]string{first, second}, nil, "2 "},
		{[]string{"a", first, second}, nil, "3 "},
		{[]string{"a", first, second}, &results.Sweep{}, "1 "},
	} {
		var r results.Results
		for _, name := range tt.names {
			cell := results.Strategy{Name: "ours", Verdict: results.Pass, Guarantee: results.Holds}
			r.Scenarios = append(r.Scenarios, results.Scenario{Name: name, Strategies: []results.Strategy{cell}})
		}
		v := ReviewOf(r, "ours")
		v.Sweep = tt.sweep
		for _, got := range []string{v.extent(), v.ScenarioCounts()} {
			if !strings.HasPrefix(got, tt.want) {
				t.Errorf("%v: got %q, want the count %s", tt.names, got, tt.want)
			}
		}
	}
}

func TestOnlyAFailureHasACross(t *testing.T) {
	for _, g := range []results.Guarantee{results.Holds, results.Broken, results.Unclear, results.NotApplicable} {
		for _, v := range []results.Verdict{results.Pass, results.Fail, results.Unknown} {
			if sign := Sign(Mark(g, v)); (sign == "✗") != (v == results.Fail) {
				t.Errorf("%s with the verdict %s has the sign %s", g, v, sign)
			}
		}
	}
}
