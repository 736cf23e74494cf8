package results

import (
	"math"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/check"
)

// FinishedSections is the name of the [Shift] that counts finished sections.
const FinishedSections = "finished sections"

// Shift is a count that changed beyond chance, appeared or vanished.
type Shift struct {
	Name    string // a property, the class of a finding, or FinishedSections
	Was, Is int    // sums over all runs
	Change  Change // Worse or Better; Otherwise if chance or a gain explains it
}

// sample describes a count over several runs.
type sample struct{ runs, sum, squares int }

func (s sample) mean() float64 { return float64(s.sum) / float64(s.runs) }

// scatter returns the sum of the squared deviations from the mean.
func (s sample) scatter() float64 { return max(float64(s.squares)-float64(s.sum)*s.mean(), 0) }

// beyondChance is in standard errors. It is high because one comparison tests hundreds of counts.
const beyondChance = 4

// rise returns by how many standard errors the mean per run rose (Welch's statistic).
// A few runs may all agree by luck, so neither variance may be below the pooled one, which
// includes two imagined runs that scatter like a Poisson count.
func rise(was, is sample) float64 {
	if was.runs <= 0 || is.runs <= 0 {
		return 0
	}
	runs := float64(was.runs + is.runs)
	poisson := max(float64(was.sum+is.sum)/runs, 1)
	pooled := (was.scatter() + is.scatter() + 2*poisson) / runs
	squaredError := func(s sample) float64 { return max(s.scatter()/float64(s.runs), pooled) / float64(s.runs) }
	return (is.mean() - was.mean()) / math.Sqrt(squaredError(was)+squaredError(is))
}

// wrong sums one of [Strategy.Wrongs]. A finding counts once in a run.
func (s *Strategy) wrong(name string) Breach {
	if b := s.Violations[name]; b.Count > 0 {
		if b.Squares == 0 { // an older file: assume that its broken runs were alike
			b.Squares = b.Count * b.Count / max(b.Runs, 1)
		}
		return b
	}
	var sum Breach
	for _, f := range s.Findings { // exits stand apart from the rest of their class
		if f.Class != name {
			continue
		}
		if sum.Count == 0 || f.Seed < sum.FirstSeed {
			sum.FirstSeed = f.Seed
		}
		sum.Count += max(f.Count, 1)
	}
	sum.Runs, sum.Squares = sum.Count, sum.Count
	return sum
}

// shifts compares the counts of a cell, the most severe first. It skips the named properties.
func (c CellDiff) shifts(skip []string) (all []Shift) {
	names := slices.Concat(c.Was.Wrongs(), c.Is.Wrongs())
	slices.SortFunc(names, check.Compare)
	for _, name := range slices.Compact(names) {
		if s := c.shift(name); s.Change != Unchanged && !slices.Contains(skip, name) {
			all = append(all, s)
		}
	}
	safer := slices.ContainsFunc(all, func(s Shift) bool { return s.Change == Better })
	if s := c.finished(safer); s.Change != Unchanged {
		all = append(all, s)
	}
	return all
}

func (c CellDiff) shift(name string) Shift {
	was, is := c.Was.wrong(name), c.Is.wrong(name)
	s := Shift{name, was.Count, is.Count, Unchanged}
	if was.Count == 0 && is.Count == 0 {
		s.Change = c.changeAtWorstMoments(name)
		return s
	}
	switch z := rise(sample{c.Was.Runs, was.Count, was.Squares}, sample{c.Is.Runs, is.Count, is.Squares}); {
	case z > beyondChance, was.Count == 0 && !couldMiss(c.Was, c.Is, name):
		s.Change = Worse
	case z < -beyondChance, is.Count == 0 && !couldMiss(c.Is, c.Was, name):
		s.Change = Better
	case was.Count == 0, is.Count == 0:
		s.Change = Otherwise
	}
	return s
}

// couldMiss reports whether chance explains that one result lacks a wrong that the other has.
// Either it never ran the seeds that show it, or the wrong is a rare companion of harm that it
// did show. A worse kind of harm on the same seeds is never put down to chance.
func couldMiss(without, with *Strategy, name string) bool {
	b := with.wrong(name)
	if with.Runs > without.Runs && b.FirstSeed > uint64(without.Runs) || with.showsOnlyBeyond(without, name, b.FirstSeed) {
		return true
	}
	_, isProperty := with.Violations[name]
	rare := 5*b.Runs <= with.Runs
	return isProperty && rare && without.Guarantee == Broken && without.hasHarmOf(name)
}

// hasHarmOf reports whether the lock did something that is at least as harmful as the named wrong.
func (s *Strategy) hasHarmOf(name string) bool {
	return slices.ContainsFunc(s.Wrongs(), func(own string) bool { return check.HarmOf(own).Compare(check.HarmOf(name)) <= 0 })
}

// finished compares the work that got done. A safer lock may finish less, but not nothing.
func (c CellDiff) finished(safer bool) Shift {
	if c.Was.Price == nil || c.Is.Price == nil {
		return Shift{Change: Unchanged}
	}
	of := func(s *Strategy) sample {
		return sample{s.Runs - s.UnknownRuns, s.Price.Finished, s.Price.FinishedSquares}
	}
	s := Shift{FinishedSections, c.Was.Price.Finished, c.Is.Price.Finished, Unchanged}
	switch z := rise(of(c.Was), of(c.Is)); {
	case z > beyondChance:
		s.Change = Better
	case z < -beyondChance && safer && s.Is > 0:
		s.Change = Otherwise
	case z < -beyondChance:
		s.Change = Worse
	}
	return s
}
