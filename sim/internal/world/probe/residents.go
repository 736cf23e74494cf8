package probe

import (
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// The run that looks for residents. The warm-up lets a lock start what it needs at its first hold or wait.
const (
	residentClients = 2
	warmUpSections  = 2
)

// mayHaveResidents reports whether the lock leaves goroutines in the bubble, and has no Close that could end them.
func (f *findings) mayHaveResidents() bool {
	isGoroutine := func(e history.Event) bool { return e.IsLeak() && e.Detail == history.LeftGoroutine }
	return !f.strategy.HasShim() && !f.calm.run.Survey.HasClose && slices.ContainsFunc(f.calm.run.Events, isGoroutine)
}

// findResidents counts the goroutines of one lock that belong to no hold, such as a health loop, by their kind.
// It compares their identities, because a hold's goroutine that lasts until the next hold does not multiply either.
func (p prober) findResidents() map[string]int {
	var early, late map[string]string
	warm := map[string]bool{}
	listen := func(e *history.Event) {
		switch {
		case e.Kind == history.Waiting && early == nil: // a broken lock may never finish the warm-up
			early = lockGoroutines()
		case e.Kind == history.Released && e.Section == warmUpSections:
			if warm[e.Client] = true; len(warm) == residentClients {
				early = lockGoroutines()
			}
		case e.Kind == history.End:
			late = lockGoroutines()
		}
	}
	play := p.play
	p.play = func(j engine.Job) engine.Outcome {
		j.Listen = listen
		return play(j)
	}
	p.runThinking("1s", fmt.Sprintf("clients: %d\nsections: %d\nwork: 2s\nlimit: 2m", residentClients, 2*warmUpSections))

	total, isRestarted := map[string]int{}, map[string]bool{}
	for id, kind := range late {
		_, isOld := early[id]
		total[kind]++
		isRestarted[kind] = isRestarted[kind] || !isOld
	}
	residents := map[string]int{}
	for kind, n := range total {
		if !isRestarted[kind] && n >= residentClients {
			residents[kind] = n / residentClients
		}
	}
	return residents
}

// lockGoroutines returns the kind of each goroutine that the locks have in the caller's bubble, by its ID.
func lockGoroutines() map[string]string {
	kinds := map[string]string{}
	all := stack.Parse(stack.All())
	for _, g := range all {
		if g.Bubble == all[0].Bubble && engine.IsOfLock(g) {
			kinds[g.ID()] = engine.KindOf(g)
		}
	}
	return kinds
}
