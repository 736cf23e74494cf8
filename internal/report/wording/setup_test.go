package wording

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func TestTheSetupGivesTheScalesOfTheJudgedRuns(t *testing.T) {
	part := func(scales ...float64) results.Results {
		return results.Results{Setup: &results.Setup{Scale: 30, JudgedScales: scales}}
	}
	stages := part(15)
	stages.Add(part(7.5, 15))
	for want, setup := range map[string]*results.Setup{
		"30":        part().Setup, // a file of an older version
		"7.5":       part(7.5).Setup,
		"7.5 to 15": stages.Setup,
		"15 to 30":  results.Agree(results.Results{}, results.Side{Results: part(30)}, results.Side{Results: part(15)}).Setup,
	} {
		if facts := SetupFacts(setup); !slices.Contains(facts, want+" times faster than the scenario") {
			t.Errorf("%q, want the scale %s", facts, want)
		}
	}
}
