package main

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// trial judges cells as simtest.Test would, but stops at the first fitting catch.
type trial struct {
	scenarios  []*scenarios.Scenario
	firstSeed  uint64 // 0 means 1
	seeds      int
	soundSeeds int // if more than seeds, a sound lock must pass with this many too
	procs      int
	maxWork    time.Duration // that each lock declares; 0 for none
	children   *pool.Pool
	onlyLikely bool // leave out the scenarios that are not likely to catch a mistake
	// spoilt lists, by style, the scenarios that its sound lock does not pass. They prove
	// nothing about a mistake.
	spoilt map[string][]string
}

// judge sets the outcome of each cell, and then calls done with it.
func (t *trial) judge(ctx context.Context, cells []*cell, done func(*cell)) error {
	t.spoilt = map[string][]string{}
	t.children = pool.New(pool.Options{Stateless: true, Procs: t.procs, MaxWork: t.maxWork})
	defer t.children.Close()
	for _, m := range kit.Mistakes {
		row := slices.DeleteFunc(slices.Clone(cells), func(c *cell) bool { return c.mistake.Name != m.Name })
		for _, r := range t.rounds(m) {
			if err := t.play(ctx, r, row); err != nil {
				return err
			}
		}
		for _, c := range row {
			done(c)
		}
	}
	return nil
}

// round is one scenario with a number of seeds.
type round struct {
	scenario *scenarios.Scenario
	seeds    int
}

// rounds orders the work so that a catch comes early: likely scenarios first, one seed first.
func (t *trial) rounds(m kit.Mistake) (all []round) {
	var likely []*scenarios.Scenario
	others := slices.Clone(t.scenarios)
	for name := range strings.FieldsSeq(m.Likely) {
		if i := slices.IndexFunc(others, func(s *scenarios.Scenario) bool { return s.Name == name }); i >= 0 {
			likely = append(likely, others[i])
			others = slices.Delete(others, i, i+1)
		}
	}
	counts := slices.Compact([]int{1, t.seeds})
	if m.Name == kit.None.Name {
		counts = slices.Compact([]int{t.seeds, max(t.seeds, t.soundSeeds)})
	} else if t.onlyLikely {
		others = nil
	}
	for _, group := range [][]*scenarios.Scenario{likely, others} {
		for _, seeds := range counts {
			for _, s := range group {
				all = append(all, round{s, seeds})
			}
		}
	}
	return all
}

// play runs the cells that are not caught yet.
func (t *trial) play(ctx context.Context, r round, cells []*cell) error {
	open := slices.DeleteFunc(slices.Clone(cells), func(c *cell) bool {
		return c.outcome == caught || slices.Contains(t.spoilt[c.style.Name], r.scenario.Name)
	})
	if len(open) == 0 {
		return nil
	}
	var names []string
	for _, c := range open {
		names = append(names, c.name())
	}
	plan := gotest.PlanFor(kit.Lock(names[0]), runner.Input{Scenario: r.scenario})
	plan.Strategies = func(*scenarios.Scenario) []string { return names } // they share the child processes
	plan.First, plan.Count = max(t.firstSeed, 1), r.seeds
	got, err := runner.Run(ctx, plan, runner.Options{Options: pool.Options{Procs: t.procs}, Pool: t.children})
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return err
	}
	for i, c := range open {
		result := got.Scenarios[0].Cells[i].Judge()
		if result.Verdict == results.Unknown && r.seeds < t.seeds {
			continue // more seeds may decide it
		}
		c.add(r.scenario.Name, result)
		if c.sound() && result.Verdict != results.Pass {
			t.spoilt[c.style.Name] = append(t.spoilt[c.style.Name], r.scenario.Name)
		}
	}
	return nil
}
