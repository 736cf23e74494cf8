package pool

import (
	"context"
	"slices"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// A rest may save time, but it never decides. This file repeats a run with true polls if it fails with rests.
// The result depends only on the lock, the scenario and the seed, so a replay gives the same one.

const (
	// maxRepeats bounds the repeats of one seed. True polls change the timing, so one repeat may miss a race.
	maxRepeats = 3
	// MaxPolls bounds the commands that a repeat is expected to need.
	MaxPolls = limits.Idle / 2
)

// CanRepeat reports whether a run needs a repeat with true polls, and that stays within the bound.
func CanRepeat(run *verdict.Run) bool {
	return len(run.Unconfirmed) > 0 && run.Commands+run.Skipped <= MaxPolls
}

// withTruePolls returns the outcome that takes the place of an unconfirmed run.
func withTruePolls(o Order, first *verdict.Run, play func(Order) (*Outcome, error)) (*Outcome, error) {
	if o.Reason != engine.ForPreview {
		o.Reason = engine.ForFullPolling
	}
	repeat := func(n int) (*Outcome, error) {
		o.First, o.Count, o.Repeat = first.Seed, 1, n
		if o.Proofs != nil {
			o.Proofs = &Proofs{} // any repeat may become the proof
		}
		return play(o)
	}
	same, err := repeat(1)
	if err != nil || len(same.Blamed) > 0 || same.Dead || !showsFailure(first.Unconfirmed) {
		return same, err
	}
	for n := 2; n <= maxRepeats; n++ {
		if other, err := repeat(n); err != nil || showsFailure(other.Blamed) {
			return other, err
		}
	}
	if o.Record != "" { // the file has the history of the last repeat
		return repeat(1)
	}
	return same, nil
}

// showsFailure reports whether a run is blamed for more than being unknown.
func showsFailure(blamed []string) bool {
	return slices.ContainsFunc(blamed, func(name string) bool { return name != lockinfo.Unknown })
}

// Decide is [Player.Play] with the repeats that [Pool.Do] makes.
func (p *Player) Decide(j engine.Job, o Order) (*Outcome, engine.Outcome) {
	runs := map[*Outcome]engine.Outcome{}
	play := func(o Order) (*Outcome, error) {
		got, run := p.Play(j, o)
		runs[got] = run
		return got, nil
	}
	got, _ := play(o)
	if CanRepeat(&got.Run) {
		got, _ = withTruePolls(o, &got.Run, play) // play does not fail
	}
	return got, runs[got]
}

// Repeat makes up for [Order].KeepRests. It returns the outcome that the seed of a run has without that.
func (p *Pool) Repeat(ctx context.Context, o Order, first *verdict.Run) (*Outcome, error) {
	done, err := p.begin(ctx, &o)
	if err != nil {
		return nil, err
	}
	defer done()
	return p.repeat(ctx, o, first)
}

func (p *Pool) repeat(ctx context.Context, o Order, first *verdict.Run) (*Outcome, error) {
	return withTruePolls(o, first, func(o Order) (got *Outcome, err error) {
		err = p.do(ctx, o, func(one *Outcome) bool {
			got = blameDeath(o, one)
			return true
		})
		return got, err
	})
}

// blameDeath blames a run that ended its process, if its waiters may have rested until then.
func blameDeath(o Order, got *Outcome) *Outcome {
	if !got.Dead || o.Traits == nil {
		return got
	}
	if sc, err := o.Scenario.Read(); err == nil && (engine.Job{Scenario: sc, Traits: o.Traits}).MayRest() {
		for _, f := range got.Findings {
			got.Blamed = append(got.Blamed, f.Class)
		}
	}
	if o.Repeat == 0 {
		got.Unconfirmed = got.Blamed
	}
	return got
}
