package cli

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// TestLive is the one live run of every push.
func TestLive(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata/live")
}

func TestLiveFaultsAndBothModes(t *testing.T) {
	testneeds.Nightly(t)
	t.Parallel()
	runScripts(t, "testdata/live-nightly")
}

func TestLiveOnARealServer(t *testing.T) {
	testneeds.Nightly(t)
	t.Parallel()
	testneeds.RedisServer(t)
	runScripts(t, "testdata/live-redis")
}

func TestLiveWithAWorkerInPython(t *testing.T) {
	testneeds.Nightly(t)
	t.Parallel()
	testneeds.Python(t)
	runScripts(t, "testdata/live-python")
}
