package runner

import (
	"slices"

	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// early lists short scenarios that catch common mistakes.
var early = []string{
	"flash-sale", "check-then-delete", "crash-between-commands", "bare-extend", "cancelled-release",
	"refused-release", "resent-acquire", "cancelled-acquire", "failed-acquire", "check-then-extend",
	"late-grant", "renewal-fails-once", "slow-replies", "failed-work", "panicking-work", "crash", "pause-before-write",
}

// CompareOrder orders scenarios so that a test shows most broken locks at once.
func CompareOrder(a, b *scenarios.Scenario) int { return rank(a) - rank(b) }

func rank(sc *scenarios.Scenario) int {
	if i := slices.Index(early, sc.Name); i >= 0 {
		return i - len(early)
	}
	return slices.Index(engine.LongWaits, sc.Name) + 1
}
