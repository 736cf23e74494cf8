package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var entersWithoutGrant = rule.Entry{
	Name:     "enters-without-grant",
	Mistake:  "a client enters although Redis did not grant it the key",
	Harm:     "two holders when a client runs out of time or tries",
	Evidence: "the acquire succeeds although Redis never granted the key",
	Fix: rule.Fix{
		Summary: "do the work only if the acquire has got the key",
		Steps: []string{
			"return success only if {server} has granted the key to this try",
			"return an error when the tries or the time are used up, and let each caller check that result before the work",
		},
		SpecStep: "let the acquire fail unless it has set the key, as in " + specAcquire,
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditAcquire},
	},
	AdmitsAll: true,
	Cures:     []string{"fails-open"},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 5s"},
	YieldsTo:  []string{"lost-key"},
	Rules: []rule.Rule{
		rule.On("no-key", func(a *question.Admission) *rule.Clue {
			return rule.When(a.Keyless(), "%s's acquire succeeded after %s without the key", a.Thread, rule.Span(a.Acquired.At-a.Asked.At)).
				Unless(a.MayHaveBeenGranted() || a.LostGrantUnseen())
		}),
	},
}
