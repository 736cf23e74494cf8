package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var refusalIgnored = rule.Entry{
	Name:     "refusal-ignored",
	Mistake:  "the acquire ignores that Redis refused its last step",
	Harm:     "two holders if the key ends during an acquire of several steps",
	Evidence: "Redis refuses the acquire's last step, and the client enters",
	Fix: rule.Fix{
		Summary:  "acquire in one step, or check the reply to each step",
		Steps:    []string{"after a refusal, delete the keys that have this try's token, and start again with a new token"},
		SpecStep: "let each step of acquire fail if Redis refuses it, or acquire in one step, as in " + specAcquire,
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditAcquire},
	},
	Example:   rule.Example{Style: "fenced", Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 3s\nfaults: [pause: {for: 2s, on: locked}, delete: {keys: lock, on: locked, after: 10ms}]"},
	Overrides: []string{rule.AllLimits, "late-grant-trusted", "lease-counted-from-reply", "no-deadline"},
	Rules: []rule.Rule{
		rule.On("refused-step", func(s *question.Stay) *rule.Clue {
			return rule.When(s.Denied() != nil, "%s entered after %s had refused its last command", s.Thread, s.ServerName()).See(s.Denied()).Blame(s.Denied())
		}),
	},
}
