package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var wrongAnswer = rule.Entry{
	Name:     "wrong-answer",
	Mistake:  "the release reports a failure although it has removed its key",
	Harm:     "finished work ends in an error, so its caller may repeat it",
	Evidence: "a release removes its own key and fails, without any fault",
	Fix: rule.Fix{
		Summary: "report success if the release has removed your key",
		Steps:   []string{"compare the reply with the type and the value that {server} sends, such as the integer 1, and release each hold only once"},
		By:      rule.Caller,
	},
	AtCaller: true,
	Example:  rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Rules: []rule.Rule{
		rule.On("denied-removal", func(d *question.Denial) *rule.Clue {
			return rule.When(true, "%s's release removed its key, and reported a failure", d.Thread).See(d.Removal, d.Released)
		}),
	},
}
