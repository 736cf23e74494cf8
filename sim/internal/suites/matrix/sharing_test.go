//go:build ci

package main

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

var (
	sharingState = []string{
		"state/map-during-section", "state/map-during-try", "state/latest-token", "state/leader-flag",
		"state/elector", "state/latest-lease", "state/one-stop-function",
	}
	randomDelays = []string{"delays/shared-generator", "delays/shared-counter", "delays/unseeded"}
)

func TestSharedStateMakesATestUnknown(t *testing.T) {
	children := newPool(t)
	for _, lock := range sharingState {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			r := playSeeds(t, children, kit.Lock(lock), 1, builtin(t, "flash-sale").Scenario)
			if advice := wording.ReviewOf(r, lock).ObstacleText(); r.Verdict != results.Unknown || len(r.Defects) > 0 || !strings.Contains(advice, "live mode") {
				t.Errorf("%s, with the defects %q and the advice %q", r.Verdict, failing(r), advice)
			}
		})
	}
}

func TestSoundLocksShareNoState(t *testing.T) {
	children, locks := newPool(t), randomDelays
	for _, c := range soundCells() {
		locks = append(locks[:len(locks):len(locks)], c.name())
	}
	for _, lock := range locks {
		t.Run(lock, func(t *testing.T) {
			t.Parallel()
			if got := (restTrial{t, children, lock}).run("sweep-tiny", 1, withRests); got.Unknown != "" {
				t.Error(got.Unknown)
			}
		})
	}
}
