package verdict

import (
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func oneResult(folder string, cell results.Strategy) results.Results {
	cell.Runs = 3
	return results.Results{Made: &results.Made{Folder: folder}, Scenarios: []results.Scenario{{Name: "own", File: "own.yaml", Strategies: []results.Strategy{cell}}}}
}

func TestBaselineDecides(t *testing.T) {
	passing := results.Strategy{Name: "lock.yaml", Verdict: results.Pass, Guarantee: results.Broken}
	defective, unexpected, moved, renamed := passing, passing, passing, passing
	defective.Verdict, defective.Explained = results.Fail, []results.Explanation{{Seed: 1, Causes: []results.Cause{{Name: "no-renewal", Fails: true}}}}
	unexpected.Verdict, unexpected.Expected = results.Fail, map[string]string{"overlap": "none"}
	unexpected.Mismatches = []results.Mismatch{{Property: "overlap", Want: "none"}}
	moved.Name, renamed.Name = "../lock.yaml", "other.yaml"
	for name, tt := range map[string]struct {
		was, is results.Strategy
		folder  string
		want    results.Verdict
	}{
		"an old defect":                     {defective, defective, "", results.Pass},
		"a new defect with the same counts": {passing, defective, "", results.Fail},
		"an old failed expectation":         {unexpected, unexpected, "", results.Pass},
		"a new expectation":                 {passing, unexpected, "", results.Fail},
		"another working directory":         {passing, moved, "ci", results.Pass},
		"another lock":                      {passing, renamed, "", results.Unknown},
		"an unknown result":                 {passing, results.Strategy{Name: passing.Name}, "", results.Unknown},
	} {
		r := oneResult(tt.folder, tt.is)
		Decide(&r, &Baseline{Results: oneResult("", tt.was)})
		if own := r.Scenarios[0].Strategies[0].Verdict; r.Verdict != tt.want || own != tt.is.Verdict {
			t.Errorf("%s: the verdict is %s, and the lock's own %s; want %s and %s", name, r.Verdict, own, tt.want, tt.is.Verdict)
		}
	}
}

func TestOlderResultsGetChecks(t *testing.T) {
	r := oneResult("", results.Strategy{Name: "watchdog", Verdict: results.Fail, Expected: map[string]string{"overlap": "none"}})
	r.Version, r.Thresholds = 9, []results.Threshold{{Name: "pause", Status: results.ThresholdMissed}, {Name: "wait", Status: results.ThresholdNotChecked}}
	got := ChecksWith(r, results.Failed)
	if len(Checks(r)) != 2 || len(got) != 2 || got[0].Kind != results.CheckExpectation || got[1].Name != "pause" {
		t.Errorf("got %+v; want a failed expectation and a missed threshold", Checks(r))
	}
}
