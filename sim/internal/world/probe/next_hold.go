package probe

import (
	"cmp"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file finds out when a late release can meet the next hold of its client.

// hasOwnReleaseTiming reports whether the timeout or the lease may differ from what late-release assumes.
func (f *findings) hasOwnReleaseTiming() bool {
	ownTimeout := f.OwnClient || f.strategy.HasShim()
	ownLease := engine.OwnLease(f.strategy, f.Traits) > 0
	return (ownTimeout || ownLease) && engine.KeyDecides(f.strategy, f.Traits)
}

// measureNextHold holds up a release, and waits until the client enters again. That takes its timeout and, unless it
// sends the release again, the rest of the lease. So the lease and the work are those of the scenario late-release.
func (f *findings) measureNextHold() {
	const (
		longestTimeout, longestLease = 3 * time.Minute, 15 * time.Minute

		keys = "clients: 1\nsections: 3\nwork: %v\nlimit: %v\nfaults: [message: {do: delay, by: %[2]v, on: unlocking, nth: 2}]"
	)
	if !f.keepsToken() {
		return
	}
	p := f.prober
	p.lease = cmp.Or(engine.OwnLease(f.strategy, f.Traits), history.UsualLease)
	work, delay := (min(p.lease, history.UsualLease) * 4 / 30).Round(time.Microsecond), longestTimeout+min(p.lease, longestLease)
	var heldUp int64
	for _, e := range p.run(fmt.Sprintf(keys, work, delay)).Events {
		switch {
		case e.Kind == history.Fired:
			heldUp = e.At
		case e.Kind == history.Entered && heldUp > 0 && e.At-heldUp < int64(delay):
			f.NextHold = e.At - heldUp
			return
		}
	}
}

// keepsToken reports whether two holds of one client have the same token.
func (p prober) keepsToken() bool {
	var latest int
	var tokens []int
	for _, e := range p.runThinking("1s", "clients: 1\nsections: 2\nwork: 10ms\nlimit: 10s").Events {
		if latest = cmp.Or(e.Token, latest); e.Kind == history.Entered {
			tokens = append(tokens, latest)
		}
	}
	return len(tokens) == 2 && tokens[0] > 0 && tokens[0] == tokens[1]
}
