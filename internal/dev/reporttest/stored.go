package reporttest

import (
	"path/filepath"
	"runtime"
)

// StoredRun is a real run whose results are kept, so that tests of the output need no simulation.
// TestStoredRunsAreCurrent in sim/internal/cli compares them with new runs.
type StoredRun struct {
	Name string
	Args string // of simrun, which runs in [StoredDir]
	Exit int
}

// StoredRuns has a run for each form of the output.
var StoredRuns = []StoredRun{
	{"spec-fails", "expiry,refused-release,crash -strategy plain.yaml -seeds 2 -sweep 1", 1},
	{"spec-accepted", "expiry,refused-release,crash -strategy plain.yaml -seeds 2 -accept no-renewal,loss-not-reported,minor,no-expiry", 0},
	{"go-passes", "crash,gc-pause,late-subscription -strategy guarded -seeds 2", 0},
	{"go-fails", "short.yaml -strategy naive -seeds 2", 1},
	{"unknown", "few.yaml -strategy guarded -seeds 2", 2},
	{"comparison", "brief.yaml -seeds 2", 0},
	{"overview", "partition,overrun,hung-holder -strategy token,watchdog,capped -seeds 2", 0},
}

// StoredDir is the folder of the stored runs and of the files that they read.
func StoredDir() string {
	_, file, _, _ := runtime.Caller(0)
	return filepath.Join(filepath.Dir(file), "testdata")
}

// Dir is the run's result folder. It has results.json and, for a single scenario, the histories.
func (r StoredRun) Dir() string { return filepath.Join(StoredDir(), r.Name) }
