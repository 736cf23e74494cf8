package margin

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file finds the limits of the experiment. It runs the cases of the guarantee, so both give the same numbers.

// cases loads those of one lock, with the user's numbers. It is for one goroutine at a time.
type cases struct {
	calm    guarantee.Case
	changes runner.Changes
	loaded  map[guarantee.Case]runner.Input
}

func (e Experiment) casesOf(s subject, traits *history.Traits) *cases {
	if traits == nil { // the runs report a probe that fails
		traits = new(history.Traits)
	}
	c := &cases{calm: guarantee.FaultFree(traits, s.lock.Quorum), loaded: map[guarantee.Case]runner.Input{}}
	c.calm.Lease = s.Scenario.Lease
	// A case has the clients that its limit needs.
	set := slices.DeleteFunc(slices.Clone(e.Changes.Set), func(s runner.Setting) bool { return s.Name == "clients" || s.Name == "sections" })
	c.changes = runner.Changes{Renew: e.Changes.Renew, Cap: s.Scenario.Cap, Set: set}
	return c
}

func (c *cases) load(one guarantee.Case) (_ limit.Scenario, err error) {
	in, isLoaded := c.loaded[one]
	if !isLoaded {
		if in, err = caseInput(one, c.changes); err != nil {
			return limit.Scenario{}, err
		}
		c.loaded[one] = in
	}
	return in.ForLimit(), nil
}

// findLimits finds those of some rows of one lock that have the same work, and so the same holds.
func findLimits(s *limit.Search, rows []*experimentRow) {
	cases := rows[0].cases
	if row := rows[0]; row.kinds == nil {
		row.limits = limitsOf(s, limit.OfOneRun(1, cases.load, row.longest, cases.calm.With))
		row.add(row.limits.rises(row.shoulder())...)
		row.hungLockOut = row.measureHungLockOut(s)
		return
	}
	c := cases.calm.AtAnyMoment(rows[0].work.Max)
	holds := limit.Holds{Unknown: limit.NobodyEntered}
	sc, err := cases.load(c)
	if s.Fail(err); err == nil {
		holds = s.Holds(sc, 0)
	}
	for _, row := range rows {
		if len(holds.All) == 0 {
			row.limits = limits{{Unknown: holds.Unknown}, {Unknown: holds.Unknown}, {Unknown: holds.Unknown}}
		} else {
			row.findLeast(s, c, holds)
		}
	}
}

// measureHungLockOut lets the first holder hang from its start, for as long as the row's longest work.
func (r *experimentRow) measureHungLockOut(s *limit.Search) results.CurveLimit {
	c := r.cases.calm
	c.Kind, c.Length, c.At, c.Work = guarantee.Hang, r.longest, guarantee.ShortestWork/2, guarantee.ShortestWork
	sc, err := r.cases.load(c)
	s.Fail(err)
	var longest time.Duration
	for _, run := range s.PlayAll(sc, []uint64{1, 2, 3}) {
		if run.Hold == nil || run.Hold.KeptOut == 0 {
			return results.CurveLimit{Harm: results.HarmUnknown}
		}
		longest = max(longest, run.Hold.KeptOut)
	}
	if longest >= c.Length {
		return results.CurveLimit{Harm: results.HarmNotSeen, UpToMS: millis(int64(c.Length))}
	}
	return results.CurveLimit{Harm: results.HarmBeyond, UpToMS: millis(int64(roundTime(longest)))}
}

// findLeast gives the row the least limits of its kinds of fault.
func (r *experimentRow) findLeast(s *limit.Search, c guarantee.Case, holds limit.Holds) {
	var all []limit.Series
	for _, c.Kind = range r.kinds {
		all = append(all, s.OfCase(c, r.cases.load, r.longest, holds)...)
	}
	r.limits = limitsOf(s, all[0])
	r.add(r.limits.rises(r.shoulder())...) // the points have the first kind
	for _, series := range all[1:] {
		r.limits = r.limits.lowered(s, series)
	}
}

func (r *experimentRow) withLimits(c results.Curve, o runner.Options) results.Curve {
	c.OneHolder, c.Finishes = r.stated(r.limits[oneHolder], o), r.stated(r.limits[finishes], o)
	c.HungLockOut = r.hungLockOut
	if !slices.Contains(r.lock.NotJudged(r.Scenario, false), results.LostUpdate) {
		c.RightData = r.stated(r.limits[rightData], o)
	}
	return c
}

// stated returns a limit with the run that shows it.
func (r *experimentRow) stated(found limit.Limit, o runner.Options) results.CurveLimit {
	l, run := results.CurveLimit{Harm: results.HarmNotSeen, UpToMS: millis(found.Safe)}, found.Passed
	switch {
	case found.Unknown != "":
		return results.CurveLimit{Harm: results.HarmUnknown}
	case found.Culprit != nil && found.HasSafe:
		l.Harm, run = results.HarmBeyond, *found.Culprit
	case found.Culprit != nil:
		l.Harm, run = results.HarmAtAny, *found.Culprit
	}
	c, _ := guarantee.Parse(run.Scenario.Name)
	if found.Culprit != nil && len(r.kinds) > 1 {
		l.Kind = c.Kind
	}
	l.Replay = o.ReplayOf(r.cases.loaded[c], r.lock.Name, "seed", run.Seed)
	return l
}
