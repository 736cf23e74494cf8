package livetest

import (
	"testing"

	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/simtest"
)

// Test only counts as a call in a simulated process, which serves another call of its test binary.
func Test(t *testing.T, s adapter.Strategy, _ ...string) { simtest.Test(t, s) }
