package defect

import (
	"cmp"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var lateGrantTrusted = rule.Entry{
	Name:       "late-grant-trusted",
	Mistake:    "the acquire trusts a grant that arrives after the lease is over",
	Harm:       "two holders if the answer to an acquire takes longer than the lease",
	When:       "a grant is seen after its lease",
	MeasuredBy: "late-grant",
	Evidence:   "the acquire succeeds after its key has expired",
	Fix: rule.Fix{
		Summary: "do not enter on a grant that arrives after 90 % of the lease",
		Steps: []string{
			"note the time before each try, and count the lease from then",
			"after such a grant, delete the key in the background if it has your token, and try again with a new token",
		},
		SpecStep: "write `valid-for: 90%`, which refuses a grant that arrives later",
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditValidFor},
	},
	Minor:       true,
	CuresAtLine: []string{"lease-counted-from-reply"},
	Example:     rule.Example{Scenario: "late-grant"},
	Overrides:   []string{rule.AllLimits, "no-deadline"},
	Rules: []rule.Rule{
		rule.On("late-grant", func(s *question.Stay) *rule.Clue {
			if s.GrantedAt() <= s.Due || s.Header.Keys > 1 {
				return nil
			}
			// A pause that begins after the last answer comes too late for the lock to see.
			last := cmp.Or(s.Log().UpTo(s.Acquired).Last(attempt.IsRequest), s.Locked)
			unseen := last.Undisturbed() && last.At < s.Due && s.FaultsAt(s.Due, chaos.Stops).Any()
			return rule.When(!unseen, "%s's acquire succeeded %s after the end of its lease", s.Thread, rule.Span(s.GrantedAt()-s.Due)).
				See(s.Locked, s.Lost, s.FaultsBetween(s.Locked.At, s.Due, attempt.Hindrances...).Fired()).Blame(s.Locked).
				Unless(s.Denied() != nil || isMisledByStep(s))
		}),
	},
}
