package wording

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
)

// The limits come from a first hold, but a leader's later tick begins with only the rest of its lease.
func TestTheGuaranteeOfAClaimExcludesLaterTicks(t *testing.T) {
	for _, isClaim := range []bool{false, true} {
		gaps := statement{lock: lockinfo.Lock{Claim: isClaim}}.notTested()
		if named := slices.ContainsFunc(gaps, func(gap string) bool { return strings.Contains(gap, "later ticks") }); named != isClaim {
			t.Errorf("claim: %t; not tested: %q", isClaim, gaps)
		}
	}
}
