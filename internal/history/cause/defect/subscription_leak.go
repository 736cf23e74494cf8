package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
)

var subscriptionLeak = rule.Entry{
	Name:          "subscription-leak",
	Mistake:       "a subscription is never closed",
	Harm:          "connections pile up in Redis",
	Evidence:      "a subscription is left after the run",
	Repair:        "close the subscription on every way out of the acquire, for example with defer; close one that all acquires share in the lock's Close",
	ForeignRepair: "close the subscription on every way out of the acquire, in a finally block; close one that all acquires share in {close}",
	Example:       rule.Example{Style: "subscribed", Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Rules: []rule.Rule{
		rule.On("without-fault", func(b *question.Breach) *rule.Clue {
			return rule.When(b.Left == history.LeftSubscription && b.FirstFault() == nil, "%s", b.Text)
		}),
		rule.On("after-fault", func(b *question.Breach) *rule.Clue {
			return rule.When(b.Left == history.LeftSubscription, "%s", b.Text)
		}),
	},
}
