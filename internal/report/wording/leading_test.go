package wording

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

func TestLeadingFindings(t *testing.T) {
	// Each number is a finding's count of scenarios.
	for _, tt := range []struct{ all, leading, others []int }{
		{all: []int{1}, leading: []int{1}},
		{all: []int{1, 1, 4}, leading: []int{1, 4}, others: []int{1}},
		{all: []int{2, 3, 1, 4, 5}, leading: []int{2, 3, 4}, others: []int{1, 5}},
	} {
		leading, others := Leading(Map(tt.all, func(n int) results.Defect { return results.Defect{Scenarios: make([]string, n)} }))
		count := func(d results.Defect) int { return len(d.Scenarios) }
		if !slices.Equal(Map(leading, count), tt.leading) || !slices.Equal(Map(others, count), tt.others) {
			t.Errorf("%v is divided into %v and %v", tt.all, Map(leading, count), Map(others, count))
		}
	}
}

func TestHarmWithoutAFaultIsAlwaysPrintedInFull(t *testing.T) {
	findings := slices.Repeat([]results.Defect{{NeedsNoFault: true, Scenarios: []string{"flash-sale"}}}, fullFindings+1)
	if _, others := Leading(findings); len(others) > 0 {
		t.Errorf("%d findings get only a line", len(others))
	}
}
