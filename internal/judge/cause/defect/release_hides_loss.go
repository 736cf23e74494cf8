package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var releaseHidesLoss = rule.Entry{
	Name:     "release-hides-loss",
	Mistake:  "the release reports success although the lock was lost",
	Harm:     "the caller never learns that it worked without the lock",
	Evidence: "a release succeeds although the key was lost before",
	Fix: rule.Fix{
		Summary:   "report an error if the release finds the key gone or taken",
		Steps:     []string{"so that a resent release still succeeds, let the script that deletes the key also set <key>:{<key>}:released:<token> for one lease, and succeed if that exists"},
		SpecStep:  "let the release fail unless it deletes your token, as in " + specRelease,
		Condition: "keep the braces, which put it into the key's slot of a cluster",
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditRelease},
		Instead: func(s rule.Setup) string {
			isMute := s.Live || s.Traits.MuteRelease // live mode does not probe that
			return s.Suggest(isMute, "if your release has no result, ", s.SilentRelease)
		},
	},
	Minor:    true,
	AtCaller: true,
	Example:  rule.Example{Scenario: "pause-before-write"},
	YieldsTo: []string{"cut-off"},
	Rules: []rule.Rule{
		rule.On("silent-release", func(r *question.Receipt) *rule.Clue {
			lost := r.Log().UpTo(r.Releasing).Last(attempt.EndsKeyOf(r.Thread))
			return rule.When(lost != nil, "%s's release removed nothing, and reported success", r.Thread).See(lost)
		}),
	},
}
