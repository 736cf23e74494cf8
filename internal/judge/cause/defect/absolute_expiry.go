package defect

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var absoluteExpiry = rule.Entry{
	Name:     "absolute-expiry",
	Mistake:  "the key's expiry is a point in time, computed from the client's clock",
	Harm:     "everybody enters if Redis's clock is more than a lease ahead of the client's",
	Evidence: "after a clock fault, Redis accepts the acquire and keeps no key",
	Fix: rule.Fix{
		Summary:  "send the lease as a duration, never as a point in time",
		Steps:    []string{sendMilliseconds},
		SpecStep: "use LEASE, also in renew, as in " + specAcquire,
		By:       rule.Author,
	},
	Example:   rule.Example{Scenario: "clock-jump"},
	Overrides: []string{"enters-without-grant"},
	YieldsTo:  []string{"lost-key"},
	Rules: []rule.Rule{
		rule.On("gone-at-once", func(a *question.Admission) *rule.Clue {
			if a.LastTryFaults().Any() || a.WasRefused() {
				return nil
			}
			skew := a.LastFaultOn(a.Thread, 0, a.Acquired.At, chaos.SkewsClock)
			keptNoKey := question.KeyAt(a.Run, a.Acquired.At) == nil
			setNothing := a.LastRequest(a.Acquired) == nil || question.IsRefusedSet(a.LastTry())
			return rule.When(skew != nil && keptNoKey, "%s's key was gone at once, after %s's clock had moved", a.Thread, a.ServerName()).See(skew).Unless(setNothing)
		}),
	},
}
