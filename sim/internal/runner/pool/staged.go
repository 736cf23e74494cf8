package pool

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file runs a seed that stands for a [moment.Moment]: without the fault, with it, with rivals, and with shorter work.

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
	at, lease := o.At, j.Scenario.Lease
	if at == nil || j.TruePolls { // skipped polls change the points
		key := holdKey{j.Scenario.Name, string(o.Scenario.Source), j.Strategy.Name, m.Staging, j.TruePolls}
		hold := p.holds[key]
		if at = hold.At(m.Nth); at == nil {
			var calm engine.Job
			calm, out = run(j, engine.ForMoments)
			if entry := j.StagedEntry(out.Events); entry >= 0 {
				hold = moment.Observe(out.Header, out.Events, entry, m.Kind)
			} else if out.Report.Unknown == "" && m.After > 0 {
				out.Report.Unknown = "a client did not get the lock " + text.Count(m.EarlierHolds()+1, "time") + " in a row"
			}
			p.remember(key, hold, o)
			if at = hold.At(m.Nth); at == nil {
				return calm, out, staged{text: "left out" + m.Text(lease), hold: hold}
			}
		}
	}
	j.Staged.Point = &at.Point
	j, out = run(j, o.Reason)
	s.effect = moment.EffectOn(out.Header, out.Events, j.Staged.Point.Client, j.StagedEntry(out.Events))
	j, out = contest(j, out, at.Acquire, run)
	j, out = cutWork(j, out, at.Acquire, run)
	if s.text = j.Staged.Point.Text + m.Text(lease); len(j.Staged.Cuts) > 0 {
		s.text += ", with work of " + text.Duration(j.Staged.Cuts[0].Work.Round(time.Millisecond))
	}
	return j, out, s
}

func (p *Player) remember(key holdKey, hold *moment.Hold, o Order) {
	if p.holds == nil || len(p.holds) == maxHolds {
		p.holds = map[holdKey]*moment.Hold{}
	}
	if o.Scenario.Name != "" { // without a name, the scenario is unknown
		p.holds[key] = hold
	}
}

// cutWork repeats a run that has only two holders with shorter work, if the scenario has that and it loses an update.
func cutWork(j engine.Job, out engine.Outcome, acquire moment.Acquire, run runFunc) (engine.Job, engine.Outcome) {
	if harmOf(out) != twoHolders || len(j.Staged.Arrivals) == 0 || j.Strategy.Permits > 1 {
		return j, out
	}
	next, c := j, moment.Contest{Header: out.Header, Events: out.Events, Victim: j.Victim()}
	cut := c.CutAtOverlap()
	if at := *j.Staged.Point; j.HaltsWork() && at.Phase != moment.Acquiring && at.Phase != moment.Releasing {
		cut, at = c.CutAt(at, j.StagedEntry(out.Events))
		next.Staged.Point = &at
	}
	if next.Staged.Arrivals, next.Staged.Cuts = nil, withinWork(j, cut); len(next.Staged.Cuts) == 0 {
		return j, out
	}
	next, got := run(next, engine.ForShorterWork)
	next, got = contest(next, got, acquire, run)
	if cuts := withinWork(j, moment.Contest{Events: got.Events}.CutsOfRollbacks()...); len(cuts) > 0 && harmOf(got) == twoHolders {
		next.Staged.Cuts = append(next.Staged.Cuts, cuts...)
		next, got = run(next, engine.ForShorterWork)
	}
	if harmOf(got) == lostUpdate {
		return next, got
	}
	return j, out
}

// withinWork lengthens cuts to the scenario's shortest work, and leaves out those that shorten nothing.
func withinWork(j engine.Job, cuts ...moment.Cut) (possible []moment.Cut) {
	for _, cut := range cuts {
		if cut.Work = max(cut.Work, j.Scenario.Work.Min, time.Nanosecond); cut.Work < j.Scenario.Work.Max {
			possible = append(possible, cut)
		}
	}
	return possible
}

// contest repeats a run with a further rival, wherever its latest holder has left room for one.
func contest(j engine.Job, out engine.Outcome, acquire moment.Acquire, run runFunc) (engine.Job, engine.Outcome) {
	if len(j.Staged.Arrivals) == j.MostArrivals() || len(out.Events) == 0 {
		return j, out
	}
	next, earlier := j, j.Staged.Arrivals
	c := moment.Contest{Header: out.Header, Events: out.Events, Victim: j.Victim(), Holder: j.LatestHolder(), Acquire: acquire, Traits: j.Traits}
	c.AsksAtOnce = j.Staged.Kind == moment.BeforeNext && j.Staged.Parts == 0
	for _, arrival := range c.Arrivals() {
		if harmOf(out) == lostUpdate {
			break
		}
		next.Staged.Arrivals = append(slices.Clip(earlier), arrival)
		withRival, got := run(next, engine.ForRival)
		if withRival, got = contest(withRival, got, acquire, run); harmOf(out) == noHarm || isWorse(got, out) {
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

// isWorse reports whether a run does more harm than another, or has its two holders sooner.
func isWorse(a, b engine.Outcome) bool {
	overlap := func(out engine.Outcome) int64 {
		v := out.Report.Violations[slices.IndexFunc(out.Report.Violations, func(v check.Violation) bool { return v.Property == results.Overlap })]
		return v.At - v.Size
	}
	if harmOf(a) == twoHolders && harmOf(b) == twoHolders {
		return overlap(a) < overlap(b)
	}
	return harmOf(a) > harmOf(b)
}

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
