package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var leaseCountedFromReply = rule.Entry{
	Name:     "lease-counted-from-reply",
	Mistake:  "the lease is counted from the reply, not from the request",
	Harm:     "two holders after a slow answer, for as long as that answer took",
	Evidence: "the answer to the last grant or renewal was slow, and the holder is stopped that much too late",
	Fix: rule.Fix{
		Summary: "count the lease from before each request",
		Steps:   []string{"note the time before you send an acquire or renewal; if it succeeds, set the timer that stops the holder to that time plus 90 % of the lease"},
		By:      rule.Caller,
	},
	Minor:      true,
	MeasuredBy: "late-grant",
	Example:    rule.Example{Scenario: "slow-replies"},
	Overrides:  []string{"no-deadline"},
	YieldsTo:   []string{"late-write"},
	Rules: []rule.Rule{
		rule.On("slow-reply", func(s *question.Stay) *rule.Clue {
			slow := s.Set.ReplyDelays().Where(func(f *attempt.Fault) bool { return f.Until < s.Due }) // otherwise no answer came
			if !s.Traits().Times || !slow.Any() {
				return nil
			}
			delay := slow.End() - s.Set.At
			explains := s.Running(s.Due, s.Unaware) <= delay+s.Grace
			enteredOnLaterAnswer := s.AskedAgain() != nil || s.Denied() != nil
			return rule.When(explains, "%s's lease began %s before the answer reached it", s.Thread, rule.Span(delay)).
				See(s.Set, slow.Fired()).Blame(s.Set).Unless(enteredOnLaterAnswer)
		}),
	},
}
