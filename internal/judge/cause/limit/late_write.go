package limit

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var lateWrite = rule.Entry{
	Name:     "late-write",
	Harm:     "wrong data if a write reaches the store after the release or the lease",
	When:     "a write lands after the release",
	Evidence: "the holder decided to write under a valid lease, and the write took effect later",
	Fix: rule.Fix{
		Summary:       "commit before the release, and use fencing tokens",
		FencedSummary: "commit before the release",
	},
	Rules: []rule.Rule{
		rule.On("after-check", func(s *question.Stay) *rule.Clue {
			delays := s.WriteDelays(s.Until)
			late := delays.Any() || attempt.At(s.Left) < s.Until || s.SlowNetwork()
			return rule.When(s.Committed() && late, "%s's write took effect %s after its last check", s.Thread, rule.Span(s.Until-attempt.At(s.Checked))).See(delays.Fired())
		}),
	},
}
