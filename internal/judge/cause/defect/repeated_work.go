package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// It shows only in virtual time, and only if the handler returns. A second call of failed work returns at once, so nothing
// checks that it has the lock.
var repeatedWork = rule.Entry{
	Name:     "repeated-work",
	Mistake:  "the caller runs the work again after it has completed",
	Harm:     "one request writes twice, as when a failed release looks like a refusal",
	Evidence: "within one call, the code around the work calls it again after its write was accepted",
	Fix: rule.Fix{
		Summary: "retry only if the work has not begun, or has itself failed",
		Steps: []string{
			"retry only the acquire; if one call also runs the work, set a flag as the work begins, and leave the loop if it is set",
			"pass on an error of the release, or a loss that you notice after the work, without a retry",
		},
		By: rule.Caller,
	},
	AtCaller: true,
	Example:  rule.Example{Style: "callback", Scenario: "clients: 1\nsections: 1\nwork: 1s\nfaults: [delete: {keys: lock, on: read}]"},
	Rules: []rule.Rule{
		rule.On("called-again", func(f *question.Misbehaviour) *rule.Clue {
			return rule.When(f.Class == check.CalledAgain, "%s", f.Detail)
		}),
	},
}
