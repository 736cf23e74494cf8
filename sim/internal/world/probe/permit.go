package probe

import (
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
)

// This file measures the life of a semaphore's permit, which no TTL shows.

func (f *findings) mayHaveShortPermits() bool {
	s := f.strategy
	canBeFilled := s.Permits > 1 && s.Permits < lockinfo.MaxThreads
	return canBeFilled && s.Lease > 0 && s.Lease <= history.LongestLease
}

// measurePermit finds a fixed lease below the declared one. Less than half of that is a mistake, and no choice.
func (f *findings) measurePermit() {
	declared := f.strategy.Lease
	life := f.permitLife(declared)
	if life < declared/2 {
		return
	}
	if isFixed := (f.permitLife(3*declared) - life).Abs() < life/4; isFixed {
		f.Lease, f.Fixed = int64(life), true
	}
}

// permitLife returns for how long the permits of dead holders keep a waiter out, or 0 if that may be the whole lease.
// They are taken at the end of a second, where a clock of whole seconds cuts off most.
func (p prober) permitLife(lease time.Duration) time.Duration {
	const (
		faults = "faults: [{hang: {client: all, at: 0s, for: 990ms}}, {crash: {on: entered, every: 1}}]"
		oneTry = 10 * time.Millisecond
	)
	p.lease = lease
	permits := p.strategy.Permits
	out := p.run(fmt.Sprintf("clients: %d\nsections: 1\nwork: 1s\nnetwork: 50us..100us\nlimit: %v\n%s", permits+1, lease+time.Second, faults))
	var entries []int64
	for _, e := range out.Events {
		if e.Kind == history.Entered {
			entries = append(entries, e.At)
		}
	}
	if len(entries) <= permits {
		return 0
	}
	waited := time.Duration(entries[permits] - entries[0])
	if waited >= lease-lease/100 {
		return 0
	}
	// The permit ended between the waiter's last two tries. A whole second is the likeliest time there.
	life := (waited + oneTry).Truncate(time.Second)
	for _, e := range out.Events {
		if asked := time.Duration(e.At - entries[0]); e.Kind == history.Command && asked < waited-oneTry {
			life = max(life, asked.Truncate(100*time.Millisecond))
		}
	}
	return life
}
