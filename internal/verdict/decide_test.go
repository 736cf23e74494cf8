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
		"an old failed expectation":         {unexpected, unexpected, "", results.Fail},
		"a new expectation":                 {passing, unexpected, "", results.Fail},
		"another working directory":         {passing, moved, "ci", results.Pass},
		"another lock":                      {passing, renamed, "", results.Unknown},
		"an unknown result":                 {passing, results.Strategy{Name: passing.Name}, "", results.Unknown},
	} {
		r := AgainstBaseline(oneResult(tt.folder, tt.is), Baseline{Results: oneResult("", tt.was)})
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

func TestOnlyAProofOfKnownDefectsPasses(t *testing.T) {
	failsFor := func(names ...string) results.Strategy {
		cell := results.Strategy{Name: "lock.yaml", Verdict: results.Fail, Runs: 1}
		for _, name := range names {
			cell.Explained = append(cell.Explained, results.Explanation{Causes: []results.Cause{{Name: name, Kind: "defect", Fails: true}}})
		}
		return cell
	}
	old := oneResult("", failsFor("no-expiry"))
	old.Defects = Defects(old)
	for name, tt := range map[string]struct {
		file string
		cell results.Strategy
		want results.Verdict
	}{
		"a known defect":            {"", failsFor("no-expiry"), results.Pass},
		"a new defect beside it":    {"", failsFor("no-expiry", "fails-open"), results.Fail},
		"a failure without a cause": {"", failsFor(), results.Fail},
		"a file with that name":     {"sweep-tiny.yaml", failsFor("no-expiry"), results.Fail},
	} {
		r := oneResult("", failsFor("no-expiry"))
		r.Scenarios = append(r.Scenarios, results.Scenario{Name: "sweep-tiny", File: tt.file, Strategies: []results.Strategy{tt.cell}})
		if r = AgainstBaseline(r, Baseline{Results: old}); r.Verdict != tt.want {
			t.Errorf("%s: the verdict is %s, want %s", name, r.Verdict, tt.want)
		}
	}
}
