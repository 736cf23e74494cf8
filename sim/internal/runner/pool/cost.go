package pool

import (
	"fmt"
	"os"

	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Cost counts work in units that repeat exactly. It leaves out the runs that check a failure in a new
// process, because their number depends on which child has run which seed.
type Cost struct {
	Runs     int // with those of the probe, and all repeats
	Commands int
	Starts   int // of clients
}

// CostEnv names a file to which each pool appends its [Cost] when it is closed, for benchmarks.
const CostEnv = "SIMRUN_COST_FILE"

func costOf(out engine.Outcome) Cost {
	if out.Starts == 0 {
		return Cost{}
	}
	return Cost{Runs: 1, Commands: out.Report.Commands, Starts: out.Starts}
}

func (c *Cost) add(more Cost) {
	c.Runs, c.Commands, c.Starts = c.Runs+more.Runs, c.Commands+more.Commands, c.Starts+more.Starts
}

func (p *Pool) count(more Cost) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cost.add(more)
}

func (c *Cost) log() {
	path := os.Getenv(CostEnv)
	if path == "" {
		return
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		fmt.Fprintf(os.Stderr, "simrun: %s: %v\n", CostEnv, err)
		return
	}
	defer f.Close()
	fmt.Fprintln(f, c.Runs, c.Commands, c.Starts)
}
