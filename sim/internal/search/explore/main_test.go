package explore_test

import (
	"os"
	"testing"

	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/explore"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// TestMain lets the test binary serve as its own child, which knows the tests' locks.
// It stands outside the package, because the kit imports it.
func TestMain(m *testing.M) {
	kit.Register(explore.KitLocks()...)
	explore.RegisterStyles()
	if pool.IsChild() {
		pool.Child()
	}
	os.Exit(m.Run())
}
