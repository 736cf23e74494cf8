package pool

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Cost counts work. Its totals repeat exactly, so they leave out the runs that check a failure in a new
// process, whose number depends on which child has run which seed.
type Cost struct {
	Runs     int // with those of the probe and all repeats, but without [engine.Outcome].ExtraRuns
	Commands int
	Starts   int                   // of clients
	Extra    map[engine.Reason]int `json:",omitempty"` // all extra runs, also those that Runs leaves out
}

// CostEnv names a file to which each pool appends its [Cost] when it is closed, for benchmarks.
const CostEnv = "SIMRUN_COST_FILE"

// extraRun is the cost of a run that counts only under its reason.
func extraRun(reason engine.Reason) Cost { return Cost{Extra: map[engine.Reason]int{reason: 1}} }

func (c *Cost) addRun(out engine.Outcome, reason engine.Reason) {
	for _, inner := range out.ExtraRuns {
		c.add(extraRun(inner))
	}
	if out.Starts == 0 { // the scenario does not apply
		return
	}
	c.add(Cost{Runs: 1, Commands: out.Report.Commands, Starts: out.Starts})
	if reason != "" {
		c.add(extraRun(reason))
	}
}

func (c *Cost) add(more Cost) {
	c.Runs, c.Commands, c.Starts = c.Runs+more.Runs, c.Commands+more.Commands, c.Starts+more.Starts
	if c.Extra == nil {
		c.Extra = map[engine.Reason]int{}
	}
	for reason, n := range more.Extra {
		c.Extra[reason] += n
	}
}

// line returns the totals and the extra runs, as in "40 900 85 leak=1 probe=23".
func (c *Cost) line() string {
	fields := []string{fmt.Sprint(c.Runs, c.Commands, c.Starts)}
	for _, reason := range slices.Sorted(maps.Keys(c.Extra)) {
		fields = append(fields, fmt.Sprintf("%s=%d", reason, c.Extra[reason]))
	}
	return strings.Join(fields, " ")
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
	fmt.Fprintln(f, c.line())
}
