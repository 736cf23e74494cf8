package defect

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// onIntrusion makes the rules of a defect by which one side enters beside the other. match gets the
// hold that came first. The intrusion also explains why that holder stayed, and why either gave up.
func onIntrusion(match func(*attempt.Hold) *rule.Clue) []rule.Rule {
	return []rule.Rule{
		rule.On("entered-beside", func(x *question.EarlyEnd) *rule.Clue { return match(x.Hold) }),
		rule.On("stayed-beside", func(s *question.Stay) *rule.Clue {
			found := match(s.Hold)
			if found == nil {
				return nil
			}
			if _, early := question.Loss(s.Hold).(*question.EarlyEnd); !early {
				return nil
			}
			return found
		}),
		rule.On("gave-up-beside", func(a *question.Abort) *rule.Clue {
			first := a.Hold
			if left := question.FirstInside(a.Hold, question.OfOtherSide(a.Hold, history.Releasing)); left != nil && question.Intruder(a.Hold) == nil {
				first = cmp.Or(left.Attempt.Hold(), first)
			}
			return match(first)
		}),
	}
}
