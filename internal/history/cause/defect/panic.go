package defect

import (
	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
)

var panics = rule.Entry{
	Name:           "panic",
	Mistake:        "the lock's code panics, or ends its process",
	Harm:           "the service crashes",
	Evidence:       "the lock's code panics",
	Repair:         "fix the line at the top of the stack: return an error instead of ending the process, and check each error before you use its result; in Go, close a channel only once, for example with sync.OnceFunc",
	ForeignMistake: "{fatal} ends the process",
	ForeignRepair:  "{catch}",
	Consequences:   []string{"goroutine-leak", "subscription-leak"},
	Example:        rule.Example{Scenario: "renewal-fails-once"},
	Rules: []rule.Rule{
		rule.On("crash", func(f *question.Misbehaviour) *rule.Clue {
			// In a worker's language, an uncaught error ends the process as a panic does.
			return rule.When(f.Class == "panic" || f.Class == "died", "%s", f.Detail)
		}),
	},
}
