package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

var panics = rule.Entry{
	Name:     "panic",
	Mistake:  "the lock's code panics, or ends its process",
	Harm:     "the service crashes",
	Evidence: "the lock's code panics",
	Fix: rule.Fix{
		Summary: "handle the error instead of ending the process",
		Steps:   []string{"{catch}"},
		By:      rule.Caller,
	},
	ForeignMistake: "{fatal}, or an exit, ends the process",
	Example:        rule.Example{Scenario: "renewal-fails-once"},
	Rules: []rule.Rule{
		rule.On("crash", func(f *question.Misbehaviour) *rule.Clue {
			if f.Code == check.ExitWithoutError {
				return rule.When(true, "%s, although no fault or failed request came before", f.Detail)
			}
			// In a worker's language, an uncaught error ends the process as a panic does.
			return rule.When(f.Class == "panic" || f.Class == "died", "%s", f.Detail)
		}),
	},
}
