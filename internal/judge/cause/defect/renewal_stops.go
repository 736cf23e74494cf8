package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var renewalStops = rule.Entry{
	Name:     "renewal-stops",
	Mistake:  "the renewals stop while the holder still works",
	Harm:     "the lease runs out although Redis is reachable",
	Evidence: "a lock that renews in a probe run lets this key run out, with time to spare after any fault",
	Fix: rule.Fix{
		Summary: "renew until you release or lose the lock",
		Steps: []string{
			"renew each hold every third of the lease, also during a shutdown; after any error, retry every 100 ms",
			"stop the holder if {server} refuses a renewal",
			stopByTimer,
		},
		SpecStep: "renew with `renew-every: 1/3`; when the renewals end, as they do after max-renewals, stop the holder with `stop-on-loss: true` and `valid-for: 90%`",
		By:       rule.Caller,
		Edits:    []rule.Edit{rule.EditRenew},
		First:    raiseCap,
		Instead:  declareCap,
	},
	Cures:    []string{"no-deadline"},
	Example:  rule.Example{Scenario: "renewal-fails-once"},
	YieldsTo: []string{"cap", "clock-skew", "cut-off", "early-close", "lost-key", "paused-holder", "slow-network"},
	Rules: []rule.Rule{
		rule.On("abandoned", func(x *question.Expiry) *rule.Clue { return abandonment(x.Hold, x.Due, x.Hindrances) }),
		rule.On("abandoned-abort", func(a *question.Abort) *rule.Clue { return abandonment(a.Hold, a.End(), a.Hindrances) }),
		rule.On("silent", func(x *question.Expiry) *rule.Clue {
			since := max(x.Set.At, x.Hindrances.End())
			return rule.When(x.Traits().Renews, "%s did not renew in the last %s of its lease", x.Thread, rule.Span(x.Due-since)).
				See(x.Hindrances.Fired(), longWait(x.Hold)).ProvenIf(x.Run, x.Silent(since, x.Due) && !answeredLate(x.Hold))
		}),
		rule.On("silent-abort", func(a *question.Abort) *rule.Clue {
			answersFailure := a.Blip() || a.StaleReply != nil
			hadLeaseLeft := a.Remaining > attempt.LongestRenewalPause(a.Life) || answersFailure && a.Hasty()
			return rule.When(a.Traits().Renews, "%s let its lease run out although it could reach %s", a.Thread, a.ServerName()).
				See(a.Hindrances.Fired()).ProvenIf(a.Run, a.Silent(max(a.Set.At, a.Hindrances.End()), a.GaveUp.At)).Unless(hadLeaseLeft)
		}),
	},
}

// longWait returns the start of an acquire that waited for more than a lease, or nil. A lock that counts its
// lease from then never renews.
func longWait(h *attempt.Hold) *attempt.Event {
	if h.Asked == nil || h.Acquired.At-h.Asked.At <= h.Life {
		return nil
	}
	return h.Asked
}

// answeredLate reports whether the answer to the grant or the last renewal was slow. A lock that counts from
// that answer renews too late, although its renewals have not stopped.
func answeredLate(h *attempt.Hold) bool {
	return h.Set.Kind != history.Command && h.Set.Request != nil && h.Set.Request.Answered > h.Set.At+h.Grace
}

// abandonment returns a clue if the hold was abandoned. It blames the line at which Close waits.
func abandonment(h *attempt.Hold, due int64, hindrances attempt.Faults) *rule.Clue {
	if hindrances.Any() || !question.Abandoned(h, due) {
		return nil
	}
	found := rule.When(true, "the shutdown of %s ended its renewals, and left it at work until its lease ran out", h.Thread).See(h.Closed)
	if h.Closed.Site != nil {
		found.Blame(h.Closed)
	}
	return found.ProvenIf(h.Run, h.Silent(h.Closed.At, min(due, attempt.At(h.Noticed))))
}
