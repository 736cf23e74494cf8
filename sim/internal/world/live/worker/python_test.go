package worker

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

const workerPy = "../../../../../examples/workers/python/worker.py"

// python returns the command of the worker in Python.
func python(t *testing.T) Command {
	t.Helper()
	return Command{Path: testneeds.Python(t), Args: []string{workerPy}}
}
