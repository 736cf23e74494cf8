package pool

import (
	"runtime"
	"testing"

	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// countsThreads is the seed whose run reports its GOMAXPROCS as the number of commands.
const countsThreads = 200

func init() {
	if !IsChild() {
		return
	}
	runtime.GOMAXPROCS(4) // as a user's package may
	stalls[countsThreads] = func(bubble.Host) (out engine.Outcome) {
		out.Report.Commands = runtime.GOMAXPROCS(0)
		return out
	}
}

// A second thread could crash the race detector.
func TestAChildRunsOnOneThreadWhateverItsInitSets(t *testing.T) {
	p := New(Options{Procs: 1})
	defer p.Close()
	threads := 0
	err := p.Do(t.Context(), seeds(countsThreads, 1), func(got *Outcome) bool {
		threads = got.Commands
		return true
	})
	if err != nil || threads != 1 {
		t.Errorf("got GOMAXPROCS=%d and %v, want 1", threads, err)
	}
}
