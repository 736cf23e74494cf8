//go:build ci

package languages

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// These flags exist only where the test binary serves as simrun.
const (
	newInterpreter = "-new-interpreter" // the first run does not share one with the probe
	withoutProbe   = "-without-probe"   // the lock has [plainTraits]; for tests of loading and syntax
)

// plainTraits describe a lock that tries to set one key, as those in [around] do.
var plainTraits = history.Traits{Keyed: true, Tries: true}

// applyHooks returns the arguments that are for simrun.
func applyHooks(args []string) []string {
	pool.TestHooks.EndAfterProbe = slices.Contains(args, newInterpreter)
	if slices.Contains(args, withoutProbe) {
		pool.TestHooks.Traits = &plainTraits
	}
	return slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return arg == newInterpreter || arg == withoutProbe })
}
