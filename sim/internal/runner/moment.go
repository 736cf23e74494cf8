package runner

import (
	"context"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
)

// AtAnyMoment lets the faults of a built-in scenario come at any moment of the work, if the scenario asks for that
// at other numbers. Its scripted moments suit only its own numbers.
func (in Input) AtAnyMoment() (Input, error) {
	old := in.Scenario
	if old.Origin != scenarios.FromLibrary || !old.Library.AnyMoment || old.HasAnyMoment() {
		return in, nil
	}
	return in.WithAnyMoments(func(chaos.Plan) bool { return true })
}

// WithAnyMoments gives `after: any` to the chosen faults among those with `on: entered`.
func (in Input) WithAnyMoments(isChosen func(chaos.Plan) bool) (Input, error) {
	var all []Setting
	for _, f := range in.Scenario.Faults {
		if f.On == string(history.Entered) && !f.AnyMoment && isChosen(f) {
			all = append(all, Setting{Name: f.ID + ".after", Value: "any"})
		}
	}
	return vary(in, all...)
}

// IsMoment reports whether a parameter says when a fault comes.
func IsMoment(parameter string) bool {
	return strings.HasSuffix(parameter, ".after") || strings.HasSuffix(parameter, ".at")
}

// worstSeeds returns how many seeds a scenario runs beyond the planned ones, from [history.FirstWorstSeed] on.
// A replay has only its own seed.
func (p Plan) worstSeeds(sc *scenarios.Scenario) int {
	if p.Replay && !p.KeepsWorstSeeds || !sc.HasAnyMoment() {
		return 0
	}
	return len(history.WorstMoments)
}

// seeds returns how many seeds a scenario runs in this shard, if each cell plans count of them.
func (p Plan) seeds(sc *scenarios.Scenario, count int) int {
	if from, end := p.Shard.Share(p.Count); from > 0 || end == 0 { // the shard with the first seed has the worst moments
		return count
	}
	return count + p.worstSeeds(sc)
}

// planMoments gives each cell that lacks them the seeds of its worst moments. Only runs of the lock show most of those.
func (q *queue) planMoments(ctx context.Context) error {
	cells := slices.DeleteFunc(slices.Clone(q.cells), func(c *cell) bool { return !c.lacksMoments })
	err := limit.SideBySide(len(cells), q.opt.Procs, func(i int) error {
		c := cells[i]
		moments, err := q.momentsOf(ctx, c)
		if err != nil {
			return err
		}
		q.mu.Lock()
		defer q.mu.Unlock()
		for _, m := range history.WorstMoments {
			c.worst = append(c.worst, m.Seed())
		}
		c.worst = slices.DeleteFunc(append(c.worst, moments...), c.done.has)
		c.lacksMoments, c.Moments, c.left = false, len(moments), c.left+len(moments)
		q.progress.Runs, q.spent = q.progress.Runs+len(moments), 0
		return nil
	})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (q *queue) momentsOf(ctx context.Context, c *cell) (seeds []uint64, err error) {
	switch {
	case q.opt.Live != nil: // real time does not repeat a history
	case q.plan.Moments != nil:
		seeds = q.plan.Moments(c.Scenario, c.Strategy.Name)
	default:
		search := limit.New(ctx, q.opt.Pool, c.Strategy)
		seeds, err = limit.Seeds(search.Moments(q.plan.Scenarios[c.input].ForLimit())), search.Err()
	}
	return slices.Compact(slices.Sorted(slices.Values(seeds))), err
}
