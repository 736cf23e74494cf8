package defect

import (
	"time"

	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var leaseRoundedDown = rule.Entry{
	Name:     "lease-rounded-down",
	Mistake:  "the lease is rounded down to whole seconds",
	Harm:     "two holders in the last second of a lease; a lease below one second becomes 0",
	Evidence: "the key lives for the whole seconds of the lease, and its holder counts on the rest",
	Fix: rule.Fix{
		Summary:  "keep the fraction of the lease, or round it up",
		Steps:    []string{sendMilliseconds},
		SpecStep: "send LEASE with PX or PEXPIRE, also in renew, as in " + specAcquire,
		By:       rule.Author,
		Instead: func(s rule.Setup) string {
			return s.Suggest(true, "if the lock takes whole seconds, round up: ", s.RoundUp)
		},
	},
	Omission:  true,
	Example:   rule.Example{Scenario: "odd-lease"},
	Overrides: []string{rule.AllLimits, "no-deadline", "no-renewal", "refusal-ignored", "late-grant-trusted"},
	Rules: []rule.Rule{
		rule.On("early-expiry", func(x *question.Expiry) *rule.Clue {
			t := x.Traits()
			return roundedDown(x.Hold, !t.Renews && !t.Times && attempt.At(x.Left) < x.Set.At+x.Header.Lease)
		}),
		rule.On("late-notice", func(s *question.Stay) *rule.Clue {
			late := s.Unaware > s.Due+s.Margin()+s.Header.Trip() && s.Unaware < s.Set.At+s.Header.Lease
			return roundedDown(s.Hold, s.Traits().Times && late && !s.FaultsBetween(s.Set.At, s.Until, attempt.Standstills...).Any())
		}),
	},
}

// roundedDown returns a clue if the lost fraction of a second mattered.
func roundedDown(h *attempt.Hold, mattered bool) *rule.Clue {
	cut := h.Traits().RoundsDown && h.Keyed() && h.Header.Lease%int64(time.Second) > 0
	return rule.When(cut && mattered, "%s's key lived for %s, and the lease is %s: the lock or its adapter drops the fraction", h.Thread, rule.Span(h.Life), rule.Span(h.Header.Lease)).See(h.Set)
}
