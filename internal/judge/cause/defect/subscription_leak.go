package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var subscriptionLeak = rule.Entry{
	Name:     "subscription-leak",
	Mistake:  "a subscription is never closed",
	Harm:     "connections pile up in Redis",
	Evidence: "a subscription is left after the run",
	Fix: rule.Fix{
		Summary: "close each subscription",
		Steps: []string{
			"close it on every way out of the acquire, {finally}",
			"close one that all acquires share in {close}",
		},
		By: rule.Author,
	},
	Example: rule.Example{Style: "subscribed", Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Rules: []rule.Rule{
		rule.On("without-fault", func(b *question.Breach) *rule.Clue {
			return rule.When(b.Left == history.LeftSubscription && b.FirstFault() == nil, "%s", b.Text).Unless(b.HasBlockedCall())
		}),
		rule.On("after-fault", func(b *question.Breach) *rule.Clue {
			return rule.When(b.Left == history.LeftSubscription, "%s", b.Text).Unless(b.HasBlockedCall())
		}),
	},
}
