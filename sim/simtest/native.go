//go:build !wasip1

package simtest

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func test(t *testing.T, s Strategy, scenarios []string) {
	t.Helper()
	gotest.Test(t, strategy.Of(s), scenarios...)
}

func explore(t *testing.T, s Strategy, d time.Duration) {
	t.Helper()
	gotest.Explore(t, strategy.Of(s), d)
}
