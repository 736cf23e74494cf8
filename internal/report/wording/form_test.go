package wording

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func TestFixAndAcceptLineAreInTheTermsOfTheLock(t *testing.T) {
	for _, c := range []struct{ lock, worker, fix, accept string }{
		{"mine", "", "Methods.Lost", "-accept loss-not-reported"},
		{"lock.py", "", "an Event", `"accept": ["loss-not-reported"]`},
		{"Lock.java", "", "a volatile flag", `"accept", List.of("loss-not-reported")`},
		{Worker, "java Worker", "a volatile flag", "-accept loss-not-reported"},
		{Worker, "./worker", "a flag", "-accept loss-not-reported"},
	} {
		why := results.Cause{Name: "loss-not-reported", Kind: "defect", Fails: true}
		cell := results.Strategy{
			Name: c.lock, Verdict: results.Fail, Guarantee: results.Broken,
			Explained: []results.Explanation{{Property: "overlap", Causes: []results.Cause{why}}},
		}
		r := results.Results{Setup: &results.Setup{Worker: c.worker}, Scenarios: []results.Scenario{{Name: "expiry", Strategies: []results.Strategy{cell}}}}
		v := ReviewOf(r, c.lock)
		for _, fix := range []string{v.Open[0].Repair, RemedyText(NameWorkers(r).Scenarios[0].Strategies[0])} {
			if !strings.Contains(fix, c.fix) {
				t.Errorf("%s %s: the fix lacks %q: %s", c.lock, c.worker, c.fix, fix)
			}
		}
		if _, line := v.AcceptLine(); line != c.accept {
			t.Errorf("%s %s: got %s, want %s", c.lock, c.worker, line, c.accept)
		}
	}
}
