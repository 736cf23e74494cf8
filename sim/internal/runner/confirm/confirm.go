// Package confirm decides which runs are repeated with true polls.
//
// A run in which waiters have rested only suggests a failure. Many runs suggest the same one, so the worst of
// them is repeated, and the next only if the failure is gone. The order depends on nothing but the runs.
package confirm

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// Candidate is an unconfirmed run.
type Candidate struct {
	Scenario *scenarios.Scenario
	Lock     lockinfo.Lock
	Order    pool.Order // that gave the run
	Run      *verdict.Run

	// Replacement counts instead of the run. It is nil if the run stands.
	Replacement *pool.Outcome

	failures verdict.Failures
}

// Confirmer remembers what true polls have shown.
type Confirmer struct {
	pool      *pool.Pool
	confirmed verdict.Failures
	refuted   map[verdict.Failure]bool // a repeat did not show it
	misled    map[verdict.Failure]bool // a repeat even passed, so no run with rests stands for it
}

// New returns a confirmer that needs no repeat for the given failures.
func New(p *pool.Pool, confirmed verdict.Failures) *Confirmer {
	return &Confirmer{pool: p, confirmed: confirmed, refuted: map[verdict.Failure]bool{}, misled: map[verdict.Failure]bool{}}
}

// Add notes the failures of a run with true polls.
func (c *Confirmer) Add(confirmed verdict.Failures) { c.confirmed.Merge(confirmed) }

// Doubts reports whether true polls speak against a failure of a candidate, and have never shown it.
func (c *Confirmer) Doubts(one *Candidate) bool {
	return slices.ContainsFunc(c.unconfirmed(one), func(f verdict.Failure) bool { return c.refuted[f] || pool.CanRepeat(one.Run) })
}

func (c *Confirmer) unconfirmed(one *Candidate) []verdict.Failure {
	return slices.DeleteFunc(slices.Collect(maps.Keys(one.failures)), func(f verdict.Failure) bool {
		_, known := c.confirmed[f]
		return known
	})
}

// grace is how long repeats go on after an interrupt, so that the finished runs can count.
const grace = 2 * time.Second

// Confirm repeats candidates until each failure is confirmed or has no candidate left. If a candidate
// needs a repeat and gets none, its replacement is unknown.
func (c *Confirmer) Confirm(interruptible context.Context, all []*Candidate) error {
	ctx, stop := context.WithCancel(context.WithoutCancel(interruptible))
	defer stop()
	defer context.AfterFunc(interruptible, func() { time.AfterFunc(grace, stop) })()
	for _, one := range all {
		one.failures = verdict.FailuresOf(one.Scenario, one.Lock, one.Run)
	}
	for next := c.choose(all); len(next) > 0 && ctx.Err() == nil; next = c.choose(all) {
		if err := c.repeat(ctx, next); err != nil && ctx.Err() == nil {
			return err
		}
	}
	for _, one := range all {
		if one.Replacement == nil && c.Doubts(one) {
			one.Replacement = c.unknown(ctx, one)
		}
	}
	return nil
}

// choose returns candidates that confirm all open failures, if their repeats fail as they did.
func (c *Confirmer) choose(all []*Candidate) []*Candidate {
	type proof struct {
		*Candidate
		failure verdict.Failure
		rank    int
	}
	var proofs []proof
	open := slices.DeleteFunc(slices.Clone(all), func(one *Candidate) bool { return one.Replacement != nil || !pool.CanRepeat(one.Run) })
	for _, one := range open {
		for f, rank := range one.failures {
			proofs = append(proofs, proof{one, f, rank})
		}
	}
	slices.SortStableFunc(proofs, func(a, b proof) int {
		const cheap = 2000 // commands; among such runs the first is the simplest
		cost := func(p proof) int { return max(p.Run.Commands+p.Run.Skipped, cheap) }
		return cmp.Or(a.rank-b.rank, cmp.Compare(a.Run.Seed, b.Run.Seed), cost(a)-cost(b), len(a.failures)-len(b.failures))
	})
	expected := maps.Clone(c.confirmed)
	var chosen []*Candidate
	for _, p := range proofs {
		if c.misled[p.failure] || !expected.Covers(p.failure, p.rank) {
			chosen = append(chosen, p.Candidate)
			expected.Merge(p.failures)
		}
	}
	return slices.DeleteFunc(open, func(one *Candidate) bool { return !slices.ContainsFunc(chosen, one.mayHide) })
}

// mayHide reports whether a report may show this run in place of the other. It shows a cell's smallest seed.
func (one *Candidate) mayHide(other *Candidate) bool {
	return one.Scenario == other.Scenario && one.Lock.Name == other.Lock.Name && one.Run.Seed <= other.Run.Seed
}

// repeat runs candidates on all cores, and notes what they show.
func (c *Confirmer) repeat(ctx context.Context, some []*Candidate) error {
	errs := make([]error, len(some))
	var running sync.WaitGroup
	for i, one := range some {
		running.Go(func() { one.Replacement, errs[i] = c.pool.Repeat(ctx, one.Order, one.Run) })
	}
	running.Wait()
	for _, one := range some {
		if one.Replacement == nil {
			continue
		}
		shown := verdict.FailuresOf(one.Scenario, one.Lock, &one.Replacement.Run)
		c.Add(shown)
		for f := range one.failures {
			if _, again := shown[f]; !again {
				c.refuted[f], c.misled[f] = true, c.misled[f] || len(shown) == 0
			}
		}
	}
	return errors.Join(errs...)
}

// unknown returns an outcome that says why a candidate got no repeat.
func (c *Confirmer) unknown(ctx context.Context, one *Candidate) *pool.Outcome {
	var names []string
	for _, f := range c.unconfirmed(one) {
		names = append(names, f.Name)
	}
	slices.Sort(names)
	why := "the test was interrupted"
	if !pool.CanRepeat(one.Run) {
		traits, _ := c.pool.Traits(ctx, one.Lock.Name) // they only add the line
		why = "the lock would send more than " + text.Count(pool.MaxPolls, "command") + traits.PollAdvice()
	}
	report := check.Report{Counters: one.Run.Counters, Unknown: text.List(names) + " appeared only while simrun skipped retries; it made no run with all retries, because " + why}
	return &pool.Outcome{Run: *verdict.NewRun(one.Run.Seed, report)}
}
