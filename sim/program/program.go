// Package program is the entry point of cmd/simrun. Unlike package sim, it leaves out the support for go test,
// which is slow to compile. A program with a lock of its own uses package sim.
package program

import (
	"io"

	"github.com/lockchaos/simrun/sim/internal/cli"
)

// Main is [github.com/lockchaos/simrun/sim.Main].
func Main(args []string, stdout, stderr io.Writer) int { return cli.Main(args, stdout, stderr) }
