package worker

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// goroutineIDs lists the goroutines of this process.
func goroutineIDs() (all []string) {
	for _, g := range stack.Parse(stack.All()) {
		all = append(all, g.ID())
	}
	return all
}

// leaked returns the stack of a goroutine that the lock's calls have left behind, or "". A process may start
// a goroutine once for each lock and keep it, so only more of one origin than it has threads are a leak.
func (s *server) leaked() string {
	started := map[string]int{}
	for _, g := range stack.Parse(stack.All()) {
		if slices.Contains(s.atStart, g.ID()) || !engine.IsOfLock(g) || engine.IsOfPool(g) {
			continue
		}
		place := g.Origin().Place
		if started[place]++; started[place] > len(s.threads)*s.keys {
			return limits.Cut(g.Text, limits.Text)
		}
	}
	return ""
}
