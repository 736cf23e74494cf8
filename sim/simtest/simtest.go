// Package simtest tests your lock in `go test`, under simrun's scenarios. A first test needs only
// [Test], [Strategy].New and [Methods]; "simrun new go" writes one:
//
//	func TestLock(t *testing.T) {
//		simtest.Test(t, simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
//			l := ours.New(e.Redis, e.Key, e.Lease)
//			return &simtest.Methods{Lock: l.Lock, Unlock: l.Unlock}, nil
//		}})
//	}
//
// It compiles faster than package sim, because it leaves out the command line, live
// mode and PNG pictures.
package simtest

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/sim/adapter"
)

// Strategy is a lock under test. A test needs only its field New, which makes the lock of one
// client. [adapter.Strategy] documents each field:
//
//	go doc github.com/lockchaos/simrun/sim/adapter.Strategy
type Strategy = adapter.Strategy

// Env is what a [Strategy] makes a client's lock from: the client's Redis, the Key, the Owner's
// name, the Lease and more. [adapter.Env] documents each field.
type Env = adapter.Env

// Thresholds is what a service needs of its lock, such as a Pause, an Outage and a Wait. See [adapter.Thresholds].
type Thresholds = adapter.Thresholds

// Test runs a lock in virtual time, with one subtest for each scenario. It takes the
// built-in scenarios and the subtest "sweep", which aims faults at the lock's messages,
// unless you name some of these or give YAML files. The lock needs no hook:
// it gets its Redis from [Env], and time.Now, timers and deadlines are virtual. If it takes only an address,
// has package variables or holds a mutex during I/O, the test starts over with [Strategy].Processes.
//
// The test fails for each defect of the lock that [Strategy].Accept does not name, and for an
// unknown result. Known risks pass. The test lists each defect once, with its steps, its
// repair and the command that replays it.
//
// The test ends after the first stage that shows more than a minor defect: a few short scenarios,
// the other scenarios, the sweep or the guarantee. It runs everything if you name scenarios or keep its results.
//
// Test runs the calling test again in child processes, so a lock that panics or hangs
// fails one subtest only. Keep the code before the call short: each child repeats it,
// and also TestMain and init. A child skips the rest of the test, and runs its teardown.
//
// A run sends nothing to a real server, starts no program, and changes no file outside the temporary folder. If it
// tries, the result is unknown; see [Strategy].AllowServers and AllowFiles.
//
// A test binary that imports this package has more flags:
//
//	-simrun.all      run all stages, also after one has failed
//	-simrun.seed N   run only this seed
//	-simrun.seeds N  run N seeds of each scenario (default 5; 20 of your own, but 5 with -short or -race)
//	-simrun.sweep N  sweep N faults at a time: 0 for no sweep, 2 for pairs (default 1)
//	-simrun.out DIR  keep the results, the histories and report.html in DIR/TEST/simrun
//	-simrun.processes  give each client a process; with =false, never do that
//
// Without -simrun.out, go test's flag -artifacts keeps the results in T.ArtifactDir.
func Test(t *testing.T, s Strategy, scenarios ...string) {
	t.Helper()
	test(t, s, scenarios)
}

// Explore tries random schedules of faults on the lock for the real time d. Judging the
// violations may take as long again. The test fails for each defect that the lock does
// not accept, and prints a small scenario for it. Known risks are only logged.
//
// If the folder testdata/explore exists, Explore keeps the useful scenarios there and
// runs them first the next time. As with [Test], the lock runs in child processes.
func Explore(t *testing.T, s Strategy, d time.Duration) {
	t.Helper()
	explore(t, s, d)
}
