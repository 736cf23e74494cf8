package thresholds

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// This file judges the threshold data.

// DataFaults lists the kinds of fault through which that threshold keeps the data right.
var DataFaults = slices.Concat([]guarantee.Kind{guarantee.Pause, guarantee.Hang}, guarantee.Outages)

// dataLimit returns the lowest limit for right data among those kinds. A lost update counts even if another is unknown.
func (c Check) dataLimit() (lowest results.Limit) {
	var unknown string
	for _, kind := range DataFaults {
		l, _ := c.Guarantee.Limit(kind)
		if l.Data == nil {
			unknown = cmp.Or(unknown, l.Unknown, "lost updates cannot be judged for this lock")
			continue
		}
		unknown = cmp.Or(unknown, l.Data.Unknown)
		isKnown := l.Data.Unknown == "" || l.Data.BreaksMS > 0
		if isKnown && (lowest.Kind == "" || l.Data.SafeMS < lowest.SafeMS) {
			lowest = results.Limit{Kind: kind, SafeMS: l.Data.SafeMS, BreaksMS: l.Data.BreaksMS, Replay: l.Data.Replay, Varies: l.Varies}
		}
	}
	lowest.Unknown = unknown
	return lowest
}

// judgeData decides whether a fault of the needed length can lose an update. pause is the row of that fault.
func (c Check) judgeData(t *results.Threshold, pause results.GuaranteeRow) {
	limit := c.dataLimit()
	outage, _ := c.Guarantee.Row(results.Outage)
	also := slices.Concat(pause.Also, outage.Also)
	switch isCovered := t.NeededMS <= limit.SafeMS; {
	case !isCovered && limit.BreaksMS > 0:
		t.Status, t.Reason = results.ThresholdMissed, "a run with "+limit.Kind.Noun()+" for "+guarantee.FormatMS(limit.BreaksMS)+" lost an update"
		t.GuaranteedMS, t.Replay = limit.SafeMS, limit.Replay
		t.Fix = "give each holder a fencing token that the store checks, as fenced does; without one, only a longer lease raises that limit"
	case limit.Unknown != "", !isCovered:
		t.Reason, t.Fix = cmp.Or(limit.Unknown, "no fault longer than "+guarantee.FormatMS(limit.SafeMS)+" could be tried"), resolveRun
	case !c.Guarantee.CoversDeclaredWork() && !c.Traits.HasRenewals() && limit.BreaksMS > 0:
		t.Reason, t.Fix = "the limit of "+guarantee.FormatMS(limit.SafeMS)+" is for the work and the fault together", c.askForWork()
	case len(also) > 0:
		t.Reason = text.List(also) + " led to two holders in another run, and the shortest such fault is not known"
		t.Replay, t.Fix = c.replayOfDefect(also), cmp.Or(fixDefects(also), avoidRisks(also))
	default:
		t.Status, t.GuaranteedMS = results.ThresholdMet, limit.SafeMS
	}
}
