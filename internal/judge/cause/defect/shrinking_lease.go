package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var shrinkingLease = rule.Entry{
	Name:     "shrinking-lease",
	Mistake:  "each renewal gives the key a shorter life than the one before",
	Harm:     "a long hold loses its key, although every renewal succeeds",
	Evidence: "the key expires after a row of renewals, each with a shorter TTL",
	Fix: rule.Fix{
		Summary: "send the full lease with each renewal, not the time until the previous deadline",
		By:      rule.Caller,
	},
	Example:   rule.Example{Scenario: "clients: 1\nsections: 1\nthink: 0s\nwork: 280s\nfaults: [{toxic: {type: latency, stream: downstream, attributes: {latency: 900}, on: entered, after: 1s, for: 270s}}]"},
	Overrides: []string{rule.AllLimits, "gives-up-early", "renewal-stops"},
	Rules: []rule.Rule{
		rule.On("expiry", func(x *question.Expiry) *rule.Clue { return shrunk(x.Hold) }),
		rule.On("abort", func(a *question.Abort) *rule.Clue { return shrunk(a.Hold) }),
	},
}

func shrunk(h *attempt.Hold) *rule.Clue {
	if !h.Shrank() {
		return nil
	}
	return rule.When(true, "the renewals of %s shortened its lease from %s to %s", h.Thread, rule.Span(h.Locked.Dur), rule.Span(h.Set.Dur)).See(h.Locked, h.Set)
}
