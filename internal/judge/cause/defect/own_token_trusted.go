package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var ownTokenTrusted = rule.Entry{
	Name:     "own-token-trusted",
	Mistake:  "the acquire counts a new lease on its own key without renewing it",
	Harm:     "two holders after a slow grant, because the key expires long before its holder expects",
	Evidence: "an acquire asks again and enters on the key of its earlier try, which it has not renewed",
	Fix: rule.Fix{
		Summary: "renew the key if a try finds its own token there",
		Steps: []string{
			"set the expiry to the full lease in the same script",
			"use a new random token for each try, and delete the key of a grant that came too late, if it has that token",
		},
		First:     warnOfNewValue,
		Condition: appendToken,
		By:        rule.Author,
	},
	Minor:     true,
	Example:   rule.Example{Scenario: "ask-again"},
	Overrides: []string{"lease-counted-from-reply", "no-deadline", "no-margin"},
	Rules: []rule.Rule{
		rule.On("old-key", func(s *question.Stay) *rule.Clue {
			again := s.AskedAgain()
			if again == nil || !s.Traits().Times {
				return nil
			}
			age := again.Sent - s.Set.At
			explains := s.Running(s.Due, s.Unaware) <= age+s.Grace
			return rule.When(explains, "%s asked again, and entered on a key that had used up %s of its lease", s.Thread, rule.Span(age)).See(s.Set, again).Blame(again)
		}),
	},
}
