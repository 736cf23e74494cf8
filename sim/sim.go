// Package sim builds a simrun program that knows your lock, with [Register] and [Main]. The program
// compares the lock with the reference locks, and runs it live:
//
//	func main() {
//		sim.Register(sim.Strategy{Name: "mine", Summary: "our lock", New: newLock})
//		os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
//	}
//
//	func newLock(e sim.Env) (lock.Locker, error) { return ours(e.Redis, e.Key, e.Lease), nil }
//
// That program takes every flag that simrun takes. For `go test` alone, package
// [github.com/lockchaos/simrun/sim/simtest] compiles faster.
package sim

import (
	"context"
	"io"
	"runtime"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/internal/cli"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/simtest"
)

// Strategy is a lock under test. See [adapter.Strategy] for its fields.
type Strategy = adapter.Strategy

// Env holds the settings that [Strategy].New gets for one client. See [adapter.Env] for its fields.
type Env = adapter.Env

// Thresholds is what a service needs of its lock: a Pause, an Outage and a Wait. See [adapter.Thresholds].
type Thresholds = adapter.Thresholds

// Register adds a strategy. Call it before [Main]. It panics if the name is empty,
// taken or "all", or contains a comma or a control character: a mistake in the program.
func Register(s Strategy) { strategy.Register(strategy.Strategy(s)) }

// Main runs simrun with the arguments that follow the program's name and returns the code to exit
// with: 0 pass, 1 fail, 2 unknown or interrupted, 254 bad arguments, 255 results that cannot be
// written or a bug in simrun itself. Call it from main, with every strategy registered. The program
// must print nothing before that: simrun starts copies of it to run seeds, live clients and the
// embedded Redis. In those copies, Main does not return.
func Main(args []string, stdout, stderr io.Writer) int { return cli.Main(args, stdout, stderr) }

// Test is [simtest.Test], and adds PNG pictures to the results that it keeps.
//
// Deprecated: Use [simtest.Test], which compiles faster. "simrun report DIR" adds the pictures.
func Test(t *testing.T, s Strategy, scenarios ...string) {
	t.Helper()
	if runtime.GOOS == "wasip1" { // this is a simulated process
		simtest.Test(t, s)
		return
	}
	gotest.TestWith(t, strategy.Strategy(s), reports.Write, scenarios...)
}

// Explore is [simtest.Explore].
//
// Deprecated: Use [simtest.Explore].
func Explore(t *testing.T, s Strategy, d time.Duration) {
	t.Helper()
	simtest.Explore(t, s, d)
}

// Methods adapts a lock that does not implement [lock.Locker]. See [simtest.Methods]
// for its fields. It has each method of that type, and gets the same verdicts.
//
// Deprecated: Use [simtest.Methods].
type Methods simtest.Methods

// Acquire implements [lock.Locker].
func (m *Methods) Acquire(ctx context.Context) (lock.Lease, error) {
	return (*simtest.Methods)(m).Acquire(ctx)
}

// TryAcquire implements [lock.Trier].
func (m *Methods) TryAcquire(ctx context.Context) (lock.Lease, error) {
	return (*simtest.Methods)(m).TryAcquire(ctx)
}

// Incomplete tells simrun which required method is missing.
func (m *Methods) Incomplete() error { return (*simtest.Methods)(m).Incomplete() }

// Reenters tells simrun whether to ask a holder for the lock again.
func (m *Methods) Reenters() bool { return (*simtest.Methods)(m).Reenters() }

// ForOneThread tells simrun whether each thread of a client needs its own lock.
func (m *Methods) ForOneThread() bool { return (*simtest.Methods)(m).ForOneThread() }

// Closer gives simrun the field Close.
func (m *Methods) Closer() func() error { return (*simtest.Methods)(m).Closer() }

// FollowsJob tells simrun that a shutdown reaches the lock through its caller's context.
func (m *Methods) FollowsJob() bool { return (*simtest.Methods)(m).FollowsJob() }

// WrapsWork tells simrun whether the work can fail.
func (m *Methods) WrapsWork() bool { return (*simtest.Methods)(m).WrapsWork() }

// HasLost tells simrun whether a check calls the adapter.
func (m *Methods) HasLost() bool { return (*simtest.Methods)(m).HasLost() }

// HasReaders tells simrun whether the lock has a reading side.
func (m *Methods) HasReaders() bool { return (*simtest.Methods)(m).HasReaders() }

// AcquireRead takes the lock for reading.
func (m *Methods) AcquireRead(ctx context.Context) (lock.Lease, error) {
	return (*simtest.Methods)(m).AcquireRead(ctx)
}

// TryAcquireRead is AcquireRead without waiting.
func (m *Methods) TryAcquireRead(ctx context.Context) (lock.Lease, error) {
	return (*simtest.Methods)(m).TryAcquireRead(ctx)
}
