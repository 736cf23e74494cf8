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
	"io"

	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/internal/cli"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// Strategy is a lock under test. See [adapter.Strategy] for its fields.
type Strategy = adapter.Strategy

// Env holds the settings that [Strategy].New gets for one client. See [adapter.Env] for its fields.
type Env = adapter.Env

// Thresholds is what a service needs of its lock, such as a Pause, an Outage and a Wait. See [adapter.Thresholds].
type Thresholds = adapter.Thresholds

// Register adds a strategy. Call it before [Main]. It panics if the name is empty,
// taken or "all", or contains a comma or a control character: a mistake in the program.
func Register(s Strategy) { strategy.Register(strategy.Of(s)) }

// Main runs simrun with the arguments that follow the program's name and returns the code to exit
// with: 0 pass, 1 fail, 2 unknown or interrupted, 254 bad arguments, 255 results that cannot be
// written or a bug in simrun itself. Call it from main, with every strategy registered. The program
// must print nothing before that: simrun starts copies of it to run seeds, live clients and the
// embedded Redis. In those copies, Main does not return.
func Main(args []string, stdout, stderr io.Writer) int { return cli.Main(args, stdout, stderr) }
