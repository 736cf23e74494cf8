package pool

import (
	"slices"

	"github.com/lockchaos/simrun/internal/guarantee/moment"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file runs a seed that stands for a [moment.Moment]: without the fault, with it, and then with rivals.

// runFunc runs a job with its repeats, and returns the last job with its outcome.
type runFunc func(engine.Job, engine.Reason) (engine.Job, engine.Outcome)

// holdKey has all that decides a staging's run without the fault.
type holdKey struct {
	scenario, source, lock string
	moment.Staging
	truePolls bool
}

// maxHolds bounds the holds that a player remembers.
const maxHolds = 256

// staged is what a run at a moment shows beyond its report.
type staged struct {
	text   string
	hold   *moment.Hold // without the fault; nil if the holder never entered
	effect moment.Effect
}

// playMoment returns the most harmful run of a moment.
func (p *Player) playMoment(j engine.Job, m moment.Moment, o Order, run runFunc) (_ engine.Job, out engine.Outcome, s staged) {
	j.Staged, j.Seed, j.Record, j.ConnectsFirst = engine.Staged{Staging: m.Staging}, uint64(m.Draw)+1, true, true
	key, lease := holdKey{j.Scenario.Name, string(o.Scenario.Source), j.Strategy.Name, m.Staging, j.TruePolls}, j.Scenario.Lease
	hold, isKnown := p.holds[key]
	hasPoint := func() bool { return hold != nil && m.Nth > 0 && m.Nth <= len(hold.Points) }
	if !isKnown || !hasPoint() {
		var calm engine.Job
		calm, out = run(j, engine.ForMoments)
		if entry := j.StagedEntry(out.Events); entry >= 0 {
			hold = moment.Observe(out.Header, out.Events, entry)
		}
		if p.holds == nil || len(p.holds) == maxHolds || o.Scenario.Name == "" { // without a name, the scenario is unknown
			p.holds = map[holdKey]*moment.Hold{}
		}
		if o.Scenario.Name != "" {
			p.holds[key] = hold
		}
		if !hasPoint() {
			return calm, out, staged{text: "left out" + m.Text(lease), hold: hold}
		}
	}
	j.Staged.Point = &hold.Points[m.Nth-1]
	s.text = j.Staged.Point.Text + m.Text(lease)
	j, out = run(j, o.Reason)
	s.effect = moment.EffectOn(out.Header, out.Events, j.Staged.Point.Client, j.StagedEntry(out.Events))
	j, out = contest(j, out, hold.Acquire, run)
	return j, out, s
}

// contest repeats a run with a further rival, wherever its latest holder has left room for one.
func contest(j engine.Job, out engine.Outcome, acquire moment.Acquire, run runFunc) (engine.Job, engine.Outcome) {
	if len(j.Staged.Arrivals) == j.MostArrivals() || len(out.Events) == 0 {
		return j, out
	}
	next, earlier := j, j.Staged.Arrivals
	c := moment.Contest{Header: out.Header, Events: out.Events, Victim: j.Victim(), Holder: j.LatestHolder(), Acquire: acquire}
	for _, arrival := range c.Arrivals() {
		if harmOf(out) == lostUpdate {
			break
		}
		next.Staged.Arrivals = append(slices.Clip(earlier), arrival)
		withRival, got := run(next, engine.ForRival)
		if withRival, got = contest(withRival, got, acquire, run); harmOf(got) >= harmOf(out) {
			j, out = withRival, got
		}
	}
	return j, out
}

// The harms that a rival can do, the least first.
const (
	noHarm = iota
	twoHolders
	lostUpdate
)

func harmOf(out engine.Outcome) int {
	has := func(property string) bool {
		return slices.ContainsFunc(out.Report.Violations, func(v check.Violation) bool { return v.Property == property })
	}
	switch {
	case has(results.LostUpdate):
		return lostUpdate
	case has(results.Overlap):
		return twoHolders
	}
	return noHarm
}
