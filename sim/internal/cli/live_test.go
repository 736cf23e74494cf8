//go:build ci

package cli

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

func TestLive(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata/live")
}

func TestLiveFaultsAndBothModes(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata/live-faults")
}

func TestLiveOnARealServer(t *testing.T) {
	testneeds.RedisServer(t)
	t.Parallel()
	runScripts(t, "testdata/live-redis")
}

func TestLiveWithAWorkerInPython(t *testing.T) {
	testneeds.Python(t)
	t.Parallel()
	runScripts(t, "testdata/live-python")
}

// These runs are repeated at slower scales, which takes minutes.
func TestLiveWithAClientThatRetries(t *testing.T) {
	testneeds.TakesMinutes(t)
	testneeds.Python(t)
	t.Parallel()
	runScripts(t, "testdata/live-minutes")
}
