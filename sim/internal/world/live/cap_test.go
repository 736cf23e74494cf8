//go:build ci

package live_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// The only renewal is sent at 4 s, and hangs while go-redis times out and retries. The cap is due at 8 s. A cap
// that waits for the renewal lets the holder write at 13 s.
const hangingRenewal = `name: hanging-renewal
summary: The last renewal before the cap gets no answer.
clients: 1
sections: 1
think: 0s
lease: 20s
renew: 4s
cap: 1
work: 13s
faults:
  - partition: {for: 30s, on: entered}
`

func TestCapStopsTheHolderWhileARenewalHangs(t *testing.T) {
	testneeds.RedisServer(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "hanging-renewal.yaml")
	if err := os.WriteFile(file, []byte(hangingRenewal), 0o600); err != nil {
		t.Fatal(err)
	}
	out := undisturbed(t, func() engine.Outcome {
		return runOnce(t, file, "capped", live.Options{Scale: 20, Redis: "redis-server"})
	})
	var got []history.Kind
	for _, e := range out.Events {
		stoppedByCap := e.Kind == history.Noticed && e.ReportsCap()
		if stoppedByCap || slices.Contains([]history.Kind{history.Fired, history.Renewed, history.Wrote, history.Aborted, history.Over}, e.Kind) {
			got = append(got, e.Kind)
		}
	}
	want := []history.Kind{history.Fired, history.Noticed, history.Aborted}
	if len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
		t.Errorf("got the events %v, want %v first", got, want)
	}
}
