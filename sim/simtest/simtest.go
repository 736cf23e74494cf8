// Package simtest tests your lock in `go test`, under simrun's scenarios:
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

	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/gotest"
)

// Strategy is a lock under test. New makes the lock of one client from its [Env].
// The other fields are optional in a test:
//   - Name and Summary (one line) appear in reports.
//   - Like names the reference lock that this lock must be as good as.
//   - Keeps names keys that may outlive a run without expiry.
//   - Quorum says that the holder needs the key on a majority of Env.Servers.
//   - Watches names the lock's keys, if they are not Env.Key.
//   - Holders asks Redis who holds the lock, if the key's value does not name the owner.
//   - BySections says that Redis cannot tell who holds the lock. simrun then checks only
//     who is in the critical section.
//   - Permits is how many clients a semaphore lets in at once.
//   - Serve replaces Redis with the lock's own server. It serves a listener until that is
//     closed, and gets the server's clock.
//   - OnRequest makes the command line run the lock only if -strategy names it.
type Strategy = strategy.Strategy

// Env is what [Strategy].New makes a client's lock from:
//   - Redis is the client's connection pool. Servers has a pool for each of several servers.
//   - Dial connects to the server of [Strategy].Serve, whatever the address.
//   - Key is the lock's key, and Owner the client's name, unique in the run.
//   - Lease is how long the key lives, Renew the time between renewals, and Cap the
//     maximum number of renewals.
//   - Jitter returns seeded random numbers in [0, 1).
//   - Scale is how many times faster than the scenario a live run goes.
type Env = strategy.Env

// Test runs a lock in virtual time, with one subtest for each scenario. It takes the
// built-in scenarios, unless you name some or give YAML files. The lock needs no hook:
// it gets its Redis from [Env], and time.Now, timers and deadlines are virtual.
//
// A subtest fails if the lock does worse than its reference lock. The reference is
// [Strategy].Like, or else fenced for a lock with fencing tokens and guarded for others.
// An unknown result fails too. A failure shows its steps and the command that replays it.
//
// Test runs the calling test again in child processes, so a lock that panics or hangs
// fails one subtest only. Keep the code before the call short: each child repeats it,
// and also TestMain and init.
//
// A test binary that imports this package has three more flags:
//
//	-simrun.seed N   run only this seed
//	-simrun.seeds N  run N seeds of each scenario (default 20; 5 with -short or -race)
//	-simrun.out DIR  keep the results, the histories and report.html in this folder
//
// Without -simrun.out, go test's flag -artifacts keeps the results in T.ArtifactDir.
func Test(t *testing.T, s Strategy, scenarios ...string) {
	t.Helper()
	gotest.Test(t, s, scenarios...)
}

// Explore tries random schedules of faults on the lock for the real time d. Judging the
// violations may take as long again. The test fails for each violation that a reference
// lock avoids, and prints a small scenario for it. Limits of all leases are only logged.
//
// If the folder testdata/explore exists, Explore keeps the useful scenarios there and
// runs them first the next time. As with [Test], the lock runs in child processes.
func Explore(t *testing.T, s Strategy, d time.Duration) {
	t.Helper()
	gotest.Explore(t, s, d)
}
