package verdict

import (
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/limit"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

func TestOnlyFindingsThatNeedNoKeyRemain(t *testing.T) {
	for _, c := range []struct {
		property, rule string
		faults         []string
		want           results.Verdict
	}{
		{"overlap", "", nil, results.Unknown},
		{check.BrokenRule, "", nil, results.Fail},
		{check.BrokenRule, "", []string{"pause"}, results.Unknown},
		{"panic", "", []string{"pause"}, results.Fail},
		{"stuck", "", nil, results.Unknown},
		{"stuck", limit.OwnOrder, nil, results.Fail},
	} {
		cell := results.Strategy{
			Name: "mine", Accept: []string{"unknown"},
			Probed:    &history.Traits{Details: history.Details{Unwatched: &history.UnwatchedKeys{Keys: []string{"a", "b"}}}},
			Explained: []results.Explanation{{Property: c.property, Causes: []results.Cause{{Name: "unexplained", RuleName: c.rule, Fails: true}}}},
		}
		cell = weighed{cell, decision{verdict: results.Fail}, len(c.faults) == 0}.conclude(standing{mayWithhold: true})
		r := results.Results{Scenarios: []results.Scenario{{Faults: c.faults, Strategies: []results.Strategy{cell}}}}
		if r = conclude(r, nil, true); r.Verdict != c.want || (len(Defects(r)) > 0) != (c.want == results.Fail) {
			t.Errorf("%+v: %s with %d defects", c, r.Verdict, len(Defects(r)))
		}
	}
}
