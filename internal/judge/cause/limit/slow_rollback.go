package limit

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var slowRollback = rule.Entry{
	Name:       "slow-rollback",
	Harm:       "two holders if stopping takes longer than the lock's margin",
	When:       "a holder is slow to stop",
	MeasuredBy: "stop",
	Evidence:   "the holder was notified in time, and was still leaving when its lease ended",
	Fix:        rule.Fix{Summary: "make the lock's margin longer than your rollback; in package lock, WithDrift sets it"},
	Rules: []rule.Rule{
		rule.On("still-leaving", func(s *question.Stay) *rule.Clue {
			told := attempt.At(s.Noticed)
			if told-s.Entered.At <= s.Header.Trip() { // the holder looks only after its read
				told = s.Entered.At
			}
			return rule.When(s.Warned == nil && told < s.Due-s.Margin(), "%s was notified %s before the end of its lease", s.Thread, rule.Span(s.Due-told)).See(s.Noticed)
		}),
	},
}
