package runner

import (
	"context"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
)

// Proof returns the facts of runs that a search has done in one scenario. It runs a seed again only
// for its history, so the facts stand even if the lock does not repeat itself.
func Proof(ctx context.Context, in Input, s lockinfo.Lock, runs []*verdict.Run, o Options) (verdict.Facts, error) {
	q := newQueue(Plan{
		Scenarios: []Input{in}, Strategies: func(*scenarios.Scenario) []string { return []string{s.Name} },
		Own: []lockinfo.Lock{s}, First: runs[0].Seed, Count: len(runs), Replay: true, MayVary: true, IsProof: true,
	}, o)
	c := q.cells[0]
	for _, run := range runs {
		c.addRun(run)
	}
	q.skip(c, len(runs))
	q.closeCell(c)
	return q.run(ctx)
}
