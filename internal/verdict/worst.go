package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// This file judges the runs at the worst moments. They prove what can happen, but are no sample of how often it does.

func (s *Sum) addWorst(runs ...*Run) {
	s.Worst = slices.SortedFunc(slices.Values(slices.Concat(s.Worst, runs)), func(a, b *Run) int { return cmp.Compare(a.Seed, b.Seed) })
}

// When completes "with the fault" for a run at a worst moment.
func (r *Run) When() string {
	return cmp.Or(r.Moment, string(history.WorstMomentOf(r.Seed)), "at one of its moments") // a run that ends its process does not say
}

// withWorstMoments returns the cell with the evidence that only the worst moments have given.
func (c *Cell) withWorstMoments() *Cell {
	if len(c.Worst) == 0 {
		return c
	}
	all := *c
	all.Breaches, all.Explained, all.Findings, all.Proof = maps.Clone(c.Breaches), maps.Clone(c.Explained), maps.Clone(c.Findings), maps.Clone(c.Proof)
	for _, run := range c.Worst {
		one := sumOf(run)
		addAbsent(all.Breaches, one.Breaches)
		addAbsent(all.Explained, one.Explained)
		addAbsent(all.Findings, one.Findings)
		for name, proof := range one.Proof {
			if all.Proof[name].with == 0 && proof.with > 0 {
				proof.moment = run.When()
				all.Proof[name] = proof
			}
		}
	}
	return &all
}

func addAbsent[V any](into, from map[string]V) {
	for key, v := range from {
		if _, present := into[key]; !present {
			into[key] = v
		}
	}
}

// unknownWorstMoment says why a worst moment has not been judged, or returns "".
func (c *Cell) unknownWorstMoment() string {
	for _, run := range c.Worst {
		if run.Unknown != "" {
			return fmt.Sprintf("with the fault %s (seed %d): %s", run.When(), run.Seed, run.Unknown)
		}
	}
	return ""
}

// reportWorstMoments lists what each worst moment showed, and takes those runs out of the counts.
func (c *Cell) reportWorstMoments(r *results.Strategy) {
	for _, run := range c.Worst {
		moment := results.WorstMoment{
			Moment: run.When(), Seed: run.Seed, Unknown: run.Unknown != "",
			LostMS: ms(run.Lost), ExcessLockOutMS: ms(run.ExcessLockOut),
		}
		moment.Showed = slices.SortedFunc(maps.Keys(run.Breaches), check.Compare)
		for _, o := range check.Observations {
			if o.Count(run.Counters) > 0 {
				moment.Showed = append(moment.Showed, o.Name)
			}
		}
		r.WorstMoments = append(r.WorstMoments, moment)
	}
	for name, b := range r.Violations {
		if c.Breaches[name].Count == 0 {
			b.Count, b.Runs, b.Squares, b.NobodyWaited = 0, 0, 0, 0
			r.Violations[name] = b
		}
	}
}
