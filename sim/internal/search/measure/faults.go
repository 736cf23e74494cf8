package measure

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
)

// This file finds the limit of a kind of fault: first at the weakest moment of a hold, and then at each request.

// weakness is the hold with the least slack among some runs without a fault.
type weakness struct {
	caseRun
	lease  time.Duration // the key's
	lead   time.Duration // a fault comes this long before the weakest moment, so that it precedes the request
	margin time.Duration // by which another run may have less slack; 0 if the seeds agree
}

// weakestHold runs a case without a fault. If a run shows no hold, the result has none, and says why.
func (m *measurer) weakestHold(c guarantee.Case) (w weakness) {
	var mostSlack time.Duration
	for seed := uint64(1); seed <= Seeds || w.margin > 0 && seed <= jitterSeeds; seed++ {
		run := m.play(c, seed)
		if run.hold == nil {
			return weakness{caseRun: caseRun{unknown: cmp.Or(run.unknown, nobodyEntered)}}
		}
		if w.hold == nil || run.hold.Slack < w.hold.Slack-w.hold.Slack/200 {
			w.caseRun = run
		}
		mostSlack = max(mostSlack, run.hold.Slack)
		if spread := mostSlack - w.hold.Slack; spread > c.Lease/100 {
			w.margin = spread / 8
		}
	}
	w.lease = cmp.Or(w.hold.Lease, m.traits.ShorterLease(c.Lease))
	w.lead = max(w.lease/1000, guarantee.ShortestWork/4)
	return w
}

// limitOfFault finds the longest fault of a kind that leaves one holder, wherever it begins.
func (m *measurer) limitOfFault(kind guarantee.Kind, w weakness) results.Limit {
	// A lock may guard against long faults alone, so shorter ones are tried as well.
	delays := append(around(w.hold.Slack+w.lead), w.lease-w.lease/50, 2*w.lease, m.longestFault(kind, w.lease))
	if toEntry := w.hold.Entered - w.hold.Locked; toEntry > w.lead { // B has its own steps between the grant and the work
		delays = append(delays, around(w.hold.Slack+w.lead+toEntry)...)
	}
	if kind == guarantee.LateGrant { // A then enters just after B, however short their work is
		delays = append(delays, w.lease+guarantee.ShortestWork/2)
	}
	// A client library's own few retries bridge a fault below least, which nobody can rely on.
	usual := series{seed: w.seed, lead: w.lead, least: min(w.lease/50, time.Second/2).Round(time.Millisecond)}
	if (w.Polled || w.margin > 0) && w.hold.Slack > w.margin { // B's last poll may come well before the lease ends
		usual.most = w.hold.Slack - w.margin
	}
	limit := results.Limit{Kind: kind}
	if c, applies := m.atWeakest(kind, w); applies {
		s := usual
		s.at, s.tries = varying(c), delays
		limit = m.find(kind, s)
	}
	if kind == guarantee.ClockJump && !w.Polled { // a rival may need more time to enter than that has left it
		s := usual
		s.at, s.tries, s.start = varying(earlyJump(w)), upTo(longestWithin(limit, delays), delays), "the start of the lease"
		return withMargin(lower(limit, m.find(kind, s)), w)
	}
	for _, at := range m.starts(kind, w) {
		isTooLong := limit.Unknown != "" && limit.BreaksMS == 0 && m.longestFault(kind, w.lease) > 2*w.lease // each such run is costly
		if isTooLong || limit.BreaksMS > 0 && limit.SafeMS == 0 {
			break
		}
		s := usual
		s.start, s.at = at.String(), func(length time.Duration, seed uint64) guarantee.Case { return with(m.aim(at, seed), length) }
		s.tries = m.lengthsAt(at, s, delays, limit)
		limit = lower(limit, m.find(kind, s))
	}
	return withMargin(m.withNextHold(limit, w, usual, delays), w)
}

func withMargin(l results.Limit, w weakness) results.Limit {
	l.Varies = l.Varies || w.margin > 0 && l.BreaksMS > 0
	return l
}

// earlyJump returns the case in which the clock jumps right after the last renewal before the weakest moment.
func earlyJump(w weakness) guarantee.Case {
	c := w.Case
	c.Kind, c.At = guarantee.ClockJump, (max(w.hold.Weakest-w.lease+w.hold.Slack, 0) + guarantee.ShortestWork/4).Truncate(time.Millisecond)
	c.Work = min(c.Work, c.At+polledLeases*w.lease)
	return c
}

// lower returns the worse of two limits. The second has been tried only within the first.
func lower(known, next results.Limit) results.Limit {
	unknown := cmp.Or(known.Unknown, next.Unknown)
	if next.BreaksMS > 0 || known.Replay == "" {
		known = next
	}
	known.Unknown = unknown
	return known
}

// atWeakest returns the case whose fault begins when least of the lease is left.
func (m *measurer) atWeakest(kind guarantee.Kind, w weakness) (c guarantee.Case, applies bool) {
	c = w.Case
	c.Kind, c.At, applies = kind, max(w.hold.Weakest-w.lead, 0), true
	switch {
	case kind == guarantee.Partition, kind == guarantee.Reset: // without renewals, no request follows
		applies = m.traits.HasRenewals()
	case kind == guarantee.LateGrant: // elsewhere no single reply grants the lock
		c.At, applies = 0, !c.Polled && !c.Quorum
	case kind == guarantee.ClockJump && c.Polled: // B needs time for a poll
		return earlyJump(w), true
	}
	c.At = c.At.Truncate(time.Millisecond)
	c.Work = min(c.Work, c.At+polledLeases*w.lease)
	return c, applies
}

// lengthsAt returns the lengths within a known limit that may do harm at one start.
func (m *measurer) lengthsAt(at start, s series, delays []time.Duration, known results.Limit) []time.Duration {
	longest := longestWithin(known, delays)
	var shorter []time.Duration
	delaysWork := at.Company == guarantee.Alone && at.request.Step == history.Waiting && at.Kind != guarantee.Reset
	if delaysWork {
		shorter = slices.Clone(delays)
	}
	// If the fault ends before the client gives up, Redis gets the request twice.
	c := s.at(longest, s.seed)
	if at.Failure == guarantee.Dropped {
		shorter = append(shorter, s.least)
	} else if hold := m.play(c, s.seed).hold; at.hitsReply && hold != nil && hold.Failed > 0 {
		shorter = append(shorter, max(hold.Failed-c.At, 0)+2*time.Millisecond)
	}
	return upTo(longest, shorter)
}

func longestWithin(known results.Limit, delays []time.Duration) time.Duration {
	if known.BreaksMS > 0 {
		return guarantee.FromMS(known.SafeMS)
	}
	return slices.Max(delays).Round(time.Millisecond)
}

// upTo returns a length, and those of the others that are shorter.
func upTo(longest time.Duration, others []time.Duration) []time.Duration {
	return append(slices.DeleteFunc(slices.Clone(others), func(d time.Duration) bool { return d >= longest }), longest)
}
