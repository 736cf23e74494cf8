package shim

import (
	"errors"
	"fmt"
	"os"

	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// Files are not simulated, so one that guards a machine would keep the clients of all machines and runs out.

// isGone reports whether the file of an wire.OutFile does not exist.
func isGone(out wire.Output) bool {
	_, err := os.Lstat(out.File)
	return err != nil
}

func sharedFile(out wire.Output) string {
	return placed(fmt.Sprintf("the lock writes %.200q, but all simulated machines share the real files", out.File), out.Stack)
}

func guardError(out wire.Output) error {
	return errors.New(sharedFile(out) + "; let the adapter skip that step, so that only Redis decides")
}
