package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

var renewalFlood = rule.Entry{
	Name:     "renewal-flood",
	Mistake:  "the renewals have no pause between them",
	Harm:     "each holder sends Redis as many requests as the network carries",
	Evidence: "a holder renews its key hundreds of times in a row, each time within a thousandth of the lease",
	Fix: rule.Fix{
		Summary: "wait a third of the lease between two renewals",
		Steps: []string{
			"set the whole lease in each renewal, and count the pause from when you sent it",
			"check the unit of that pause{duration}",
		},
		By: rule.Caller,
	},
	Example: rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 20s"},
	Rules: []rule.Rule{
		rule.On("no-pause", func(f *question.Misbehaviour) *rule.Clue {
			return rule.When(f.Class == check.RenewalFlood, "%s", f.Detail)
		}),
	},
}
