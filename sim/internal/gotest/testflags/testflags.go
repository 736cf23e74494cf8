// Package testflags has the flags that a test binary gets by importing simrun. A simulated process has them too,
// because its TestMain may set them.
package testflags

import (
	"flag"
	"fmt"
	"testing"
)

// The seeds of each scenario, unless a flag says otherwise.
const (
	// FewSeeds is for a built-in scenario, which is timed to show its defects in nearly every run.
	// With -short or -race, it is for all scenarios.
	FewSeeds = 5
	// ManySeeds is for a scenario from a file.
	ManySeeds = 20
)

// The values of the flags.
var (
	Seed                      uint64
	Seeds, Sweep              uint
	Out, Baseline             string
	All, KeepRests, Processes bool
	AcceptUnknown             bool
)

func init() {
	if !testing.Testing() {
		return
	}
	flag.Uint64Var(&Seed, "simrun.seed", 0, "run this one `seed`, as a failure says")
	flag.UintVar(&Seeds, "simrun.seeds", 0, fmt.Sprintf("run this `number` of seeds of each scenario (default %d; %d of your own, but %[1]d with -short or -race)", FewSeeds, ManySeeds))
	flag.UintVar(&Sweep, "simrun.sweep", 1, "the `number` of faults in each run of the sweep: 0 for no sweep, 1, or 2 for pairs within half of -timeout; without this flag, the lock gets each fault once for each kind of message")
	flag.BoolVar(&All, "simrun.all", false, "run all stages of the test, also after one has failed")
	flag.BoolVar(&KeepRests, "simrun.keep-rests", false, "with -simrun.seed, show a failing run in which simrun skipped retries, instead of repeating it with all of them")
	flag.BoolVar(&Processes, "simrun.processes", false, "give each client a simulated process; with =false, never do that (default: if the strategy says so, or the lock needs it)")
	flag.StringVar(&Baseline, "simrun.baseline", "", "fail only on what is worse than in this `folder`, which -simrun.out has written")
	flag.BoolVar(&AcceptUnknown, "simrun.accept-unknown", false, "with -simrun.baseline, pass a result that is unknown in the baseline too")
	flag.StringVar(&Out, "simrun.out", "", "keep simrun's results and report in this `folder` (default: with the -artifacts, if they are kept)")
}
