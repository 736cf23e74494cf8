//go:build ci

package live_test

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/sim/internal/world/live"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

func TestALiveTestLearnsOfAClientsStall(t *testing.T) {
	run, err := openSession(t, live.Options{}).Play(t.Context(), stallingJob(t, "guarded", worker.Verb), stallScale, nil)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.ContainsFunc(run.Stalls, func(s live.Stall) bool { return s.To-s.From > stallLength/2*stallScale }) {
		t.Errorf("stalls %v", run.Stalls)
	}
}
