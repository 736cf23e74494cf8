package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var goroutineLeak = rule.Entry{
	Name:     "goroutine-leak",
	Mistake:  "a goroutine of the lock outlives the last release",
	Harm:     "memory grows with each use of the lock",
	Evidence: "a goroutine of the lock is still there long after the last release",
	Fix: rule.Fix{
		Summary: "end each goroutine with its hold",
		Steps: []string{
			"let it also wait for a context that the release, a loss or Close cancels; stopping a ticker does not end a loop over its channel",
			"end retries after one lease",
		},
		By: rule.Caller,
	},
	Example: rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Rules: []rule.Rule{
		rule.On("left-goroutine", func(b *question.Breach) *rule.Clue {
			return rule.When(b.Left == history.LeftGoroutine, "%s", b.Text).Unless(b.HasBlockedCall())
		}),
	},
}
