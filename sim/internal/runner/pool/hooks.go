package pool

import "github.com/lockchaos/simrun/internal/history"

// TestHooks are for simrun's own suites, which set them before they start a pool or a child.
var TestHooks struct {
	// Traits replace the probe of each lock.
	Traits *history.Traits
	// EndAfterProbe gives an adapter's first run a new child, as the first run on each further core has.
	EndAfterProbe bool
	// Register gets the name of each order's lock in a child, which then need not register all locks at its start.
	Register func(lock string)
}
