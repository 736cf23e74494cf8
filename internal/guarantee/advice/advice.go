// Package advice computes each lease that simrun advises. docs/choosing.md has the formulas.
//
// [Numbers] advises a reference lock in one scenario, and [Reference] one that must meet some requirements. [Measured]
// advises a user's lock, from its limits. sim/internal/suites/model and bruteforce run the advised numbers.
package advice

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/tcp"
)

const (
	// RetryMargin covers the pause before a renewal's last try in an outage, in intervals between renewals.
	RetryMargin = 1.25
	// deadlineShare is the part of the lease that a lock with a deadline gives up.
	deadlineShare = 0.01
)

// leaseThrough returns the least lease that outlasts a time without renewals, if a share of it is unavailable. That is
// the part that has passed since the last renewal, and the part that the lock gives up.
func leaseThrough(gap, unavailable float64) float64 { return gap / (1 - unavailable) }

func ms(d time.Duration) float64 { return float64(d) / 1e6 }

// withBackOff returns by when a message gets through after an outage, in milliseconds.
func withBackOff(outage float64) float64 { return ms(tcp.Arrival(time.Duration(outage * 1e6))) }
