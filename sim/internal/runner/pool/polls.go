package pool

import (
	"context"
	"slices"
	"sync"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// A rest may save time, but it never decides. This file repeats a run with true polls if it fails with rests.
// Which run counts depends only on the lock, the scenario and the seed, so a replay gives the same one.

const (
	// maxRepeats bounds the repeats of one seed. True polls change the timing, so one repeat may miss a race.
	maxRepeats = 3
	// maxPolls bounds the commands that a repeat is expected to need.
	maxPolls = limits.Idle / 2
)

// decide returns the outcome that counts for a seed: that of its first run, or that of a repeat.
// blamedAtOne returns the Blamed of seed 1 in the same scenario. What that has proven needs no repeat.
func decide(o Order, first *Outcome, blamedAtOne func() ([]string, error), play func(Order) (*Outcome, error)) (*Outcome, error) {
	restsDecide := len(first.Blamed) > 0 && (first.Skipped > 0 || first.Dead)
	if !restsDecide || first.Commands+first.Skipped > maxPolls {
		return first, nil
	}
	if first.Seed != 1 {
		proven, err := blamedAtOne()
		if err != nil || !slices.ContainsFunc(first.Blamed, func(name string) bool { return !slices.Contains(proven, name) }) {
			return first, err
		}
	}
	repeat := func(n int) (*Outcome, error) {
		o.First, o.Count, o.Repeat = first.Seed, 1, n
		if o.Proofs != nil {
			o.Proofs = &Proofs{} // any repeat may become the proof
		}
		return play(o)
	}
	same, err := repeat(1)
	if err != nil || len(same.Blamed) > 0 || same.Dead || !showsFailure(first) {
		return same, err
	}
	for n := 2; n <= maxRepeats; n++ {
		if other, err := repeat(n); err != nil || showsFailure(other) {
			return other, err
		}
	}
	if o.Record != "" { // the file has the history of the last repeat
		return repeat(1)
	}
	return same, nil
}

// showsFailure reports whether a run is blamed for more than being unknown.
func showsFailure(o *Outcome) bool {
	return slices.ContainsFunc(o.Blamed, func(name string) bool { return name != lockinfo.Unknown })
}

// Decide is [Player.Play] with the repeats that [Pool.Do] makes.
func (p *Player) Decide(j engine.Job, o Order) (*Outcome, engine.Outcome) {
	runs := map[*Outcome]engine.Outcome{}
	play := func(o Order) (*Outcome, error) {
		got, run := p.Play(j, o)
		runs[got] = run
		return got, nil
	}
	blamedAtOne := func() ([]string, error) {
		one := j
		one.Seed = 1
		got, _ := p.Decide(one, o)
		return got.Blamed, nil
	}
	first, _ := play(o)
	got, _ := decide(o, first, blamedAtOne, play) // neither function fails
	return got, runs[got]
}

// decide is the function decide, with runs in children.
func (p *Pool) decide(ctx context.Context, o Order, first *Outcome) (*Outcome, error) {
	play := func(o Order) (got *Outcome, err error) {
		err = p.do(ctx, o, func(one *Outcome) bool {
			got = blameDeath(o, one)
			return true
		})
		return got, err
	}
	blamedAtOne := func() ([]string, error) {
		return p.lock(o.Strategy).firstSeed(o).blamed(func() (*Outcome, error) {
			one := Order{Scenario: o.Scenario, Strategy: o.Strategy, First: 1, Count: 1, Optional: o.Optional, Traits: o.Traits, core: o.core}
			got, err := play(one)
			if err != nil {
				return nil, err
			}
			return p.decide(ctx, one, got)
		})
	}
	return decide(o, blameDeath(o, first), blamedAtOne, play)
}

// blameDeath sets Blamed for a run that ended its process, if its waiters may have rested until then.
func blameDeath(o Order, got *Outcome) *Outcome {
	if !got.Dead || o.Traits == nil {
		return got
	}
	if sc, err := o.Scenario.Read(); err == nil && (engine.Job{Scenario: sc, Traits: o.Traits}).MayRest() {
		for _, f := range got.Findings {
			got.Blamed = append(got.Blamed, f.Class)
		}
	}
	return got
}

// seedOne remembers what seed 1 of a scenario is blamed for, so that it seldom runs twice.
type seedOne struct {
	mu      sync.Mutex // held while the seed runs
	isKnown bool
	names   []string
}

func (l *lockState) firstSeed(o Order) *seedOne {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := o.Scenario.Name + "\n" + string(o.Scenario.Source)
	if l.seedOne[key] == nil {
		l.seedOne[key] = new(seedOne)
	}
	return l.seedOne[key]
}

// begin announces a run of seed 1. Call learn with its outcome, or with nil. Only the first call counts.
func (s *seedOne) begin() (learn func(*Outcome)) {
	s.mu.Lock()
	var once sync.Once
	return func(got *Outcome) {
		once.Do(func() {
			if got != nil {
				s.names, s.isKnown = got.Blamed, true
			}
			s.mu.Unlock()
		})
	}
}

// blamed returns what seed 1 is blamed for. It calls run unless that is known.
func (s *seedOne) blamed(run func() (*Outcome, error)) ([]string, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isKnown {
		got, err := run()
		if err != nil {
			return nil, err
		}
		s.names, s.isKnown = got.Blamed, true
	}
	return s.names, nil
}
