package store

import (
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

// The lock accepts only unchecked-release, so it passes in the old baseline, and fails today for check-then-delete.
func TestAnOldBaselineBlamesNoLockForANewName(t *testing.T) {
	with := func(version int, v results.Verdict, why results.Cause) results.Results {
		why.Kind = "defect"
		cell := results.Strategy{
			Name: "mine", Verdict: v, Guarantee: results.Broken, Runs: 1,
			Explained: []results.Explanation{{Property: "foreign-release", Seed: 1, Causes: []results.Cause{why}}},
		}
		return results.Results{Version: version, Scenarios: []results.Scenario{{Name: "own", Digest: "same", Strategies: []results.Strategy{cell}}}}
	}
	for _, tt := range []struct {
		version int
		was     results.Cause
		want    results.Verdict
	}{
		{6, results.Cause{Name: "unchecked-release"}, results.Pass},
		{11, results.Cause{Name: "check-then-delete", Suspected: "unchecked-release"}, results.Pass},
		{11, results.Cause{Name: "unchecked-release"}, results.Fail},
		{6, results.Cause{Name: "no-expiry"}, results.Fail},
	} {
		old := with(tt.version, results.Pass, tt.was)
		upgrade(&old)
		now := with(results.SchemaVersion, results.Fail, results.Cause{Name: "check-then-delete", Fails: true})
		if got := results.Compare(old, now).Verdict(); got != tt.want {
			t.Errorf("against %+v of version %d: %s, want %s", tt.was, tt.version, got, tt.want)
		}
	}
}
