package wording

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func TestRiskHeadlineSeparatesTheUsersInputFromDefaults(t *testing.T) {
	for _, given := range []bool{false, true} {
		headline := RiskHeadline(results.Risk{
			Leases: []results.RiskLabel{{Name: "redisson", Length: "30 s", Given: given}},
			Pauses: []results.RiskLabel{{Length: "40 s", Given: given}},
			Cells:  [][]results.RiskCell{{{Runs: 2, Overlaps: 2, Pauses: 12}}},
		})
		if strings.Contains(headline, "redisson") != given || strings.Contains(headline, "assumed") != given {
			t.Errorf("given by the user: %t, but the headline is %q", given, headline)
		}
	}
}
