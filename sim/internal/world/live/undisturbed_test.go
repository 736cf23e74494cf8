//go:build ci

package live_test

import (
	"testing"

	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// Live tests skip on a busy machine, so a false report of a stall could turn them all off.
// .ci/run therefore also runs this test alone, where it may not skip.
func TestSomeRunIsUndisturbed(t *testing.T) {
	t.Parallel()
	out := undisturbed(t, func() engine.Outcome {
		return runOnce(t, "pause-before-write", "token", live.Options{Scale: live.DefaultScale})
	})
	if out.Report.Unknown != "" {
		t.Errorf("the run has no verdict: %s", out.Report.Unknown)
	}
}
