package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// A waiter that drops its pause only after many tries can pass, because simrun skips its polls before that.
var busyLoop = rule.Entry{
	Name:     "busy-loop",
	Mistake:  "a goroutine loops without ever waiting",
	Harm:     "a goroutine uses a whole CPU core",
	Evidence: "a goroutine of the lock runs on and never waits",
	Fix: rule.Fix{
		Summary: "wait in each round of the loop",
		Steps: []string{
			"block on a timer of 50 ms to 1 s, or on the end of the context",
			"leave the loop when its context ends or its channel is closed",
		},
		By:    rule.Caller,
		Edits: []rule.Edit{rule.EditRetry},
	},
	Example: rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Rules: []rule.Rule{
		rule.On("spin", func(f *question.Misbehaviour) *rule.Clue {
			return rule.When(f.Class == "spin", "%s", f.Detail)
		}),
	},
}
