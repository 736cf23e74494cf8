//go:build ci

package live_test

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

func TestExamplesLive(t *testing.T) {
	t.Parallel()
	for _, tt := range examples {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			run := func(name, server string) engine.Outcome {
				return undisturbed(t, func() engine.Outcome {
					return runOnce(t, exampleFile(tt.name), name, live.Options{Redis: server, Scale: 20})
				})
			}
			shows(t, run(tt.mended, "miniredis"), "")
			if tt.name != "same-instant" { // real processes do not meet within a microsecond
				shows(t, run(tt.flawed, "miniredis"), tt.property)
			}
			if tt.name == "stale-replica" {
				testneeds.RedisServer(t)
				shows(t, run(tt.flawed, "redis-server"), tt.property)
			}
		})
	}
}
