// Command simrun is the command line with the lock of one case.
package main

import (
	"os"

	"github.com/lockchaos/simrun/sim"
	"github.com/lockchaos/simrun/sim/internal/suites/subject"
)

func main() {
	if name := os.Getenv("SUBJECT_LOCK"); name != "" {
		sim.Register(subject.Lock(name))
	}
	os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
}
