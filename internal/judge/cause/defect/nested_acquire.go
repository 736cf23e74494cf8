package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// If a holder starts a further step that its own lock refuses, nothing reports that the step was dropped.
var nestedAcquire = rule.Entry{
	Name:     "nested-acquire",
	Mistake:  "the holder asks for its lock again, and waits for itself",
	Harm:     "nobody gets the lock until the inner acquire gives up or the lease ends",
	Evidence: "a call that has got the key asks for it again from another place, and does not enter",
	Fix: rule.Fix{
		Summary: "take the lock only once on each path",
		Steps:   []string{"split the inner function into one that locks and one that works, and call the second where the lock is already held"},
		By:      rule.Caller,
	},
	AtCaller: true,
	Example:  rule.Example{Style: "callback", Scenario: "clients: 2\nsections: 1\nwait: 8s\nwork: 1s\nclient: {attempts: 1}"},
	Rules: []rule.Rule{
		rule.On("waits-for-itself", func(s *question.SelfWait) *rule.Clue {
			return rule.When(true, "%s had the key, and waited for it in a second acquire", s.Grant.Client).See(s.Grant, s.Try)
		}),
	},
}
