package runner

import (
	"cmp"
	"context"
	"slices"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/confirm"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// unconfirmed keeps the runs of a cell that a repeat may replace, because no run can be taken out of a sum.
// Shards store it.
type unconfirmed struct {
	Seeds seedSet `json:"seeds"` // of all unconfirmed runs
	// Candidates has the first of those runs by seed, and each later one that shows something new.
	Candidates []*verdict.Run `json:"candidates"`
	Others     verdict.Sum    `json:"others"` // all other runs of the cell
}

// firstCandidates bounds the memory of a cell. If true polls refute so many runs, the whole cell runs again.
const firstCandidates = 20

// valid reports whether stored runs can be used. u may be nil.
func (u *unconfirmed) valid() bool {
	return u == nil || u.Seeds.valid() && u.Others.Valid() && !slices.Contains(u.Candidates, nil)
}

func (u *unconfirmed) add(run *verdict.Run) {
	if len(run.Unconfirmed) == 0 {
		u.Others.Add(run)
		return
	}
	u.Seeds.add(run.Seed)
	u.Candidates = append(u.Candidates, run)
	slices.SortFunc(u.Candidates, func(a, b *verdict.Run) int { return cmp.Compare(a.Seed, b.Seed) })
	var kept []*verdict.Run
	shown := map[string]bool{}
	for _, one := range u.Candidates {
		before := len(shown)
		for _, name := range one.Unconfirmed {
			shown[name] = true
		}
		if len(kept) < firstCandidates || len(shown) > before {
			kept = append(kept, one)
		} else {
			u.Others.Add(one)
		}
	}
	u.Candidates = kept
}

// keepApart makes sure that the cell can take unconfirmed runs.
func (c *cell) keepApart() {
	if c.unconfirmed == nil {
		c.unconfirmed = &unconfirmed{Others: verdict.NewSum()}
		c.unconfirmed.Others.Merge(&c.Sum)
	}
}

// addRun adds a run to the cell's sum.
func (c *cell) addRun(run *verdict.Run) {
	if len(run.Unconfirmed) > 0 || c.unconfirmed != nil {
		c.keepApart()
		c.unconfirmed.add(run)
	}
	c.Add(run)
}

// addSum adds the runs of a shard. u is nil if none of them is unconfirmed.
func (c *cell) addSum(sum *verdict.Sum, u *unconfirmed) {
	if u != nil || c.unconfirmed != nil {
		c.keepApart()
		u = cmp.Or(u, &unconfirmed{Others: *sum})
		c.unconfirmed.Others.Merge(&u.Others)
		c.unconfirmed.Seeds.addAll(u.Seeds)
		for _, run := range u.Candidates {
			c.unconfirmed.add(run)
		}
	}
	c.Merge(sum)
}

// isUnconfirmed reports whether the run that counts for a seed has failed with rests.
func (c *cell) isUnconfirmed(seed uint64) bool {
	return c.unconfirmed != nil && c.unconfirmed.Seeds.has(seed) && !slices.Contains(c.replaced, seed)
}

// confirm repeats one run for each failure that only runs with rests have shown. It may leave tasks.
func (q *queue) confirm(ctx context.Context) error {
	byCell := make([][]*confirm.Candidate, len(q.cells))
	for i, c := range q.cells {
		if c.unconfirmed == nil || c.repeatsAtOnce || q.plan.KeepRests {
			continue
		}
		for _, run := range c.unconfirmed.Candidates {
			order := q.seedTask(c, run.Seed, 1).Order
			byCell[i] = append(byCell[i], &confirm.Candidate{Scenario: c.Scenario, Lock: c.Strategy, Order: order, Run: run})
		}
	}
	all := slices.Concat(byCell...)
	if len(all) == 0 {
		return nil
	}
	confirmer := confirm.New(q.opt.Pool, verdict.Confirmed(q.judged()))
	if err := confirmer.Confirm(ctx, all); err != nil {
		return err
	}
	for i, candidates := range byCell {
		c := q.cells[i]
		if len(candidates) == 0 {
			continue
		}
		wasGivenUp := c.givenUp()
		c.replace(candidates)
		for _, one := range candidates {
			if one.Replacement != nil {
				q.announce(c, &one.Replacement.Run)
			}
		}
		doubtsOthers := c.unconfirmed.Seeds.size() > len(candidates) && slices.ContainsFunc(candidates, confirmer.Doubts)
		if doubtsOthers || wasGivenUp && !c.givenUp() {
			q.startOver(c)
		}
	}
	return nil
}

// judged returns the earlier scenarios of the test, and each cell as it stands.
func (q *queue) judged() (all []results.Scenario) {
	if q.opt.Earlier != nil {
		all = q.opt.Earlier()
	}
	for _, c := range q.cells {
		all = append(all, verdict.Named(c.Scenario, c.Judge()))
	}
	return all
}

// replace adds up the cell again, with the replacements of its candidates.
func (c *cell) replace(candidates []*confirm.Candidate) {
	c.Sum = verdict.NewSum()
	c.Merge(&c.unconfirmed.Others)
	for _, one := range candidates {
		got := one.Replacement
		if got == nil {
			c.Add(one.Run)
			continue
		}
		got.Worst = one.Run.Worst
		c.Add(&got.Run)
		c.replaced = append(c.replaced, got.Seed)
		c.held = slices.DeleteFunc(c.held, func(old *pool.Outcome) bool { return old.Seed == got.Seed })
		if got.History != nil {
			c.held = append(c.held, got)
		}
	}
}

// startOver forgets the runs of a cell. Each that fails with rests will be repeated at once.
func (q *queue) startOver(c *cell) {
	c.Sum, c.unconfirmed, c.replaced, c.held, c.done = verdict.NewSum(), nil, nil, nil, nil
	c.next, c.left, c.repeatsAtOnce, c.reason = q.plan.First, c.Planned+c.PlannedWorst, true, engine.ForStartingOver
	c.lacksMoments = c.PlannedWorst > 0
	q.progress.Runs += c.left
	q.spent = 0
}
