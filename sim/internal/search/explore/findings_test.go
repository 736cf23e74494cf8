package explore

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

func TestAnAcceptedHarmStaysWithItsProvenDefect(t *testing.T) {
	const suspected = "enters-without-grant"
	for want, why := range map[string]results.Cause{
		"early-release": {Name: "early-release", Kind: "defect", Suspected: suspected},
		suspected:       {Name: "unexplained", Kind: "unexplained", Suspected: suspected},
	} {
		var f findings
		f.addDefects(results.Explanation{Property: results.Overlap, Causes: []results.Cause{why}}, proof{}, "sweep-tiny")
		if len(f.Harms) != 1 || f.Harms[want].Harm != check.TwoInside {
			t.Errorf("%s: got %v, want the harm under %s", why.Name, f.Harms, want)
		}
		if !slices.Contains(f.Accepted, want) || !slices.Contains(f.Accepted, suspected) {
			t.Errorf("%s: only %q count as needed", why.Name, f.Accepted)
		}
	}
}
