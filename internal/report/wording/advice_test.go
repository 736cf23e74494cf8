package wording

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

func TestASweepThatGaveUpDoesNotClaimEachFault(t *testing.T) {
	for _, givenUp := range []string{"", "the lock fails without any fault"} {
		v := Review{Review: verdict.Review{Sweep: &results.Sweep{ByKind: true, Workloads: []results.SweptWorkload{{}, {GivenUp: givenUp}}}}}
		if got := v.completeTest(); strings.Contains(got, "each fault") != (givenUp == "") {
			t.Errorf("given up: %q, and the line is %q", givenUp, got)
		}
	}
}
