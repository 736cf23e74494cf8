package probe

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file probes for mistakes that an application makes with its lock. Each would otherwise show as
// several defects of that lock.

// zeroesLease reports whether a client ends its own key by a time to live of 0, before any release has begun.
func zeroesLease(calm engine.Outcome) bool {
	i := slices.IndexFunc(calm.Events, func(e history.Event) bool { return e.Kind == history.Unlocked || e.Kind == history.Releasing })
	return i >= 0 && calm.Events[i].SetsZeroTTL() && calm.Events[i].Client == calm.Events[i].Owner
}

// writesData reports whether a holder replaces its token, and its release then sends a request but leaves
// the key. alone is a run of one client that is too short for a renewal.
func writesData(alone engine.Outcome) bool {
	i := slices.IndexFunc(alone.Events, func(e history.Event) bool { return e.Kind == history.Rewritten })
	if i < 0 {
		return false
	}
	asks := func(e history.Event) bool { return e.Kind == history.Command && !history.Housekeeping(e.Detail) }
	removes := func(e history.Event) bool { return e.Kind == history.Unlocked }
	return slices.ContainsFunc(alone.Events[i:], asks) && !slices.ContainsFunc(alone.Events[i:], removes)
}

// releasesLate reports whether the key stays for seconds while the release runs. alone is a short run of one client.
func releasesLate(alone engine.Outcome) bool {
	began := int64(-1)
	for _, e := range alone.Events {
		switch e.Kind {
		case history.Releasing:
			began = e.At
		case history.Unlocked, history.Expired, history.Released:
			return began >= 0 && time.Duration(e.At-began) > time.Second
		}
	}
	return false
}
