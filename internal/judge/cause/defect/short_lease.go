package defect

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var shortLease = rule.Entry{
	Name:     "short-lease",
	Mistake:  "the key's TTL is far shorter than the lease",
	Harm:     "two holders at once, because the key expires almost immediately",
	Evidence: "the key lives for a tiny part of the lease",
	Fix: rule.Fix{
		Summary:  "give the key the lease as its TTL, in the unit that each call takes",
		Steps:    []string{sendMilliseconds},
		SpecStep: "send LEASE with PX or PEXPIRE, also in renew, as in " + specAcquire,
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditAcquire},
	},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Overrides: []string{rule.AllLimits},
	Rules: []rule.Rule{
		rule.On("short-life", func(x *question.EarlyEnd) *rule.Clue {
			if !x.Keyed() || x.LastFaultOn("", x.Set.LeaseStart(), x.Set.At, chaos.SkewsClock) != nil { // a fast clock shortens any life
				return nil
			}
			life := x.Set.FullLife()
			beliesDeclaration := x.IsBelowDeclared(life) && !x.EndedEarly()
			return rule.When(x.TooShort(life) || beliesDeclaration, "%s's key lived for %s, and the lease is %s%s",
				x.Thread, rule.Span(life), rule.Span(x.Header.Lease), declaration(x.Header, life)).See(x.Set)
		}),
	},
}
