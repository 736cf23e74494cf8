package probe

import (
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// This file finds what a lock leaves in Redis once, such as a counter or a subscription for life. That is no leak.

func (f *findings) leavesSomethingInRedis() bool {
	return f.shortHoldLeaves || len(f.calm.run.Survey.Left) > 0
}

// findReused returns the keys and channels that are the same after few holds and after more.
func (p prober) findReused() (names []string) {
	few, more := p.leftAfter(2), p.leftAfter(5)
	for name, size := range more {
		isOwnKey := slices.Contains(p.strategy.Watched(history.GivenKey), name) // it must expire, or a crash blocks everybody
		if before, wasLeft := few[name]; wasLeft && size == before && !isOwnKey {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// leftAfter returns the size of each thing that is left after some holds of two clients. It is empty if one of them fails.
func (p prober) leftAfter(holds int) map[string]int {
	const clients = 2
	out := p.run(fmt.Sprintf("clients: %d\nsections: %d\nwork: 10ms\nlimit: 1m", clients, holds))
	if out.Report.Sections < clients*holds {
		return nil
	}
	return out.Survey.Left
}
