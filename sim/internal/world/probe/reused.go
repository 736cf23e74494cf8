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

// findReused returns the keys and channels that are the same after few holds and after more, with and without a rival.
func (p prober) findReused() (names []string) {
	const longestName = 1000 // each result has them
	few := p.leftAfter(2, 2)
	if len(few) == 0 {
		return nil
	}
	more, alone := p.leftAfter(2, 5), p.leftAfter(1, 5)
	for name, size := range more {
		isOwnKey := slices.Contains(p.strategy.Watched(history.GivenKey), name) // it must expire, or a crash blocks everybody
		before, wasLeft := few[name]
		grows := !wasLeft || size != before || alone[name] > size
		if !grows && !isOwnKey && len(name) <= longestName {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// leftAfter returns the size of each thing that is left after some holds of each client. It is empty if one of them fails.
func (p prober) leftAfter(clients, holds int) map[string]int {
	out := p.runThinking("500ms", fmt.Sprintf("clients: %d\nsections: %d\nwork: 1s\nlimit: 2m", clients, holds)) // so a rival has to wait each time
	if out.Report.Sections < clients*holds {
		return nil
	}
	return out.Survey.Left
}
