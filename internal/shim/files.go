package shim

import (
	"errors"
	"fmt"
	"os"
)

// Files are not simulated, so one that guards a machine would keep the clients of all machines and runs out.

// isGone reports whether the file of an outFile does not exist.
func isGone(out output) bool {
	_, err := os.Lstat(out.File)
	return err != nil
}

func sharedFile(out output) string {
	return placed(fmt.Sprintf("the lock writes %.200q, but all simulated machines share the real files", out.File), out.Stack)
}

func guardError(out output) error {
	return errors.New(sharedFile(out) + "; let the adapter skip that step, so that only Redis decides")
}
