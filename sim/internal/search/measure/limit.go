package measure

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// This file searches for one limit of a guarantee. It bisects and retreats as a [Finder] does, but it begins with
// estimates in place of a grid, and so needs only a few runs.

// measurer is the state of one guarantee.
type measurer struct {
	Guarantee
	ctx    context.Context
	traits history.Traits
	calm   guarantee.Case
	played map[trial]caseRun
	runs   int
	err    error // the first; each later run is unknown
}

type trial struct {
	guarantee.Case
	seed uint64
}

// caseRun is what one run shows.
type caseRun struct {
	harm    check.Harm // "" if there was one holder
	unknown string
	hold    *guarantee.Hold
}

// play runs a case, unless it has done that before.
func (m *measurer) play(c guarantee.Case, seed uint64) caseRun {
	run, done := m.played[trial{c, seed}]
	if done {
		return run
	}
	run.unknown = "the run did not end"
	if m.err == nil {
		order := pool.Order{Scenario: pool.Definition{Name: c.Name()}, Strategy: m.Lock.Name, First: seed, Count: 1, Hold: true, KeepRests: true}
		m.err = m.Options.Pool.Do(m.ctx, order, func(got *pool.Outcome) bool {
			run = caseRun{harm: harmOf(c, got), unknown: got.Trial().Unknown, hold: got.Hold}
			return true
		})
	}
	if m.played == nil {
		m.played = map[trial]caseRun{}
	}
	m.played[trial{c, seed}] = run
	m.runs++
	m.report(false)
	return run
}

// harmOf returns the harm that ends a limit, or "". A fault may stop the holder, but its work alone may not.
func harmOf(c guarantee.Case, got *pool.Outcome) check.Harm {
	switch {
	case got.Breaches[results.Overlap].Count+got.Breaches[results.LostUpdate].Count+got.Breaches["no-lease"].Count > 0:
		return check.TwoInside
	case c.Kind == guarantee.Work && got.Aborted > 0:
		return check.OtherFlaw
	}
	return ""
}

func (m *measurer) report(done bool) {
	const usualRuns = 40
	if m.Options.Progress != nil {
		m.Options.Progress(runner.Progress{Runs: max(usualRuns, m.runs), Ran: m.runs, Done: done})
	}
}

func (m *measurer) replay(c guarantee.Case, seed uint64) string {
	in, err := inputOf(c)
	if m.err = cmp.Or(m.err, err); err != nil {
		return ""
	}
	return m.Options.ReplayOf(in, m.Lock.Name, "seed", seed)
}

// with returns the case with another value of what its limit measures.
func with(c guarantee.Case, value time.Duration) guarantee.Case {
	value = min(max(value, time.Millisecond), guarantee.LongestTime).Truncate(time.Microsecond)
	if c.Kind == guarantee.Work {
		c.Work = value
	} else {
		c.Length = value
	}
	return c
}

// search finds the limit of a case. The first of the tries that does harm bounds it. A safe value is at most most.
func (m *measurer) search(c guarantee.Case, seed uint64, tries []time.Duration, most time.Duration) results.Limit {
	const precision = 50
	l := results.Limit{Kind: c.Kind}
	var holds, breaks time.Duration
	try := func(value time.Duration, seed uint64) (held bool) {
		at := with(c, value)
		switch run := m.play(at, seed); {
		case run.harm != "":
			breaks, l.BreaksMS, l.Harm, l.Replay = value, ms(value), run.harm, m.replay(at, seed)
		case run.unknown != "":
			l.Unknown = run.unknown
		default:
			return true
		}
		return false
	}
	for _, value := range slices.Sorted(slices.Values(tries)) {
		if value = value.Round(time.Millisecond); value > 0 && breaks == 0 && l.Unknown == "" && try(value, seed) {
			holds = value
		}
	}
	if breaks == 0 {
		l.SafeMS, l.Replay = ms(holds), m.replay(with(c, holds), seed)
		return l
	}
	for l.Unknown == "" && breaks-holds > max(breaks/precision, time.Millisecond) {
		if value := ((holds + breaks) / 2).Round(time.Millisecond); try(value, seed) {
			holds = value
		}
	}
	for value := roundBelow(min(breaks, most)); value > 0; value = roundBelow(value) {
		held := true
		if value > holds {
			continue
		}
		for s := uint64(1); s <= Seeds && held; s++ {
			held = try(value, s)
		}
		if held {
			l.SafeMS = ms(value)
		}
		if held || l.Unknown != "" {
			break
		}
	}
	return l
}

// roundBelow returns the next round time below d. Such times are 2 to 5 % apart.
func roundBelow(d time.Duration) time.Duration {
	step := time.Millisecond
	for unit := step; unit <= d/20; unit *= 10 {
		for _, digit := range []time.Duration{1, 2, 5} {
			if digit*unit <= d/20 {
				step = digit * unit
			}
		}
	}
	return max(d-1, 0).Truncate(step)
}
