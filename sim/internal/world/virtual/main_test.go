package virtual

import (
	"os"
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// On a push, worlds run as in simrun's children: on one thread, with few collections.
// At night they get all cores, so that a history that depends on scheduling shows.
func TestMain(m *testing.M) {
	debug.SetGCPercent(400)
	runtime.GOMAXPROCS(testneeds.Size(1, runtime.NumCPU()))
	os.Exit(m.Run())
}
