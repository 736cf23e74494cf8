package verdict

import (
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func TestASuspicionIsListedUnlessAnotherRunProvesIt(t *testing.T) {
	in := func(lock string, why results.Cause) results.Scenario {
		why.Fails = true
		x := results.Explanation{Property: "stuck", Causes: []results.Cause{why}}
		return results.Scenario{Strategies: []results.Strategy{{Name: lock, Explained: []results.Explanation{x}}}}
	}
	doubt := in("mine", results.Cause{Name: "unexplained", Kind: "unexplained", Suspected: "long-backoff"})
	for _, c := range []struct {
		lock, proven string
		want         int
	}{{"mine", "long-backoff", 1}, {"mine", "no-renewal", 2}, {"other", "long-backoff", 2}} {
		got := Defects(results.Results{Scenarios: []results.Scenario{doubt, in(c.lock, results.Cause{Name: c.proven, Kind: "defect"})}})
		if len(got) != c.want {
			t.Errorf("with %s of %s: got %+v, want %d findings", c.proven, c.lock, got, c.want)
		}
	}
}
