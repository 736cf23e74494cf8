package limit

import (
	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var pausedHolder = rule.Entry{
	Name:       "paused-holder",
	Harm:       "two holders if one is paused until its lease ends",
	MeasuredBy: "pause",
	When:       "a holder is paused",
	Evidence:   "the holder was paused when its lease ended, and stopped as soon as it could",
	Fix: rule.Fix{
		Summary:       "use fencing tokens, or a lease that outlasts your longest pause plus the time between renewals; compare the clock before each write",
		FencedSummary: "choose a lease that outlasts your longest pause plus the time between renewals",
	},
	Overrides: []string{"cut-off", "fixed-lease", "late-write"},
	Rules: []rule.Rule{
		rule.On("expiry", func(x *question.Expiry) *rule.Clue {
			pauses := x.Hindrances.With(chaos.Stops)
			return rule.When(pauses.Any() && x.Prevented(), "%s was %s when its lease ran out", x.Thread, howStopped(pauses)).See(pauses.Fired())
		}),
		rule.On("stay", func(s *question.Stay) *rule.Clue {
			pauses := s.FaultsBetween(min(s.Unaware, s.Due)-s.Grace, min(s.Until, s.Due+s.Slack), attempt.Standstills...)
			prompt := s.Warned == nil && s.Chance(s.Due) <= s.Grace
			return rule.When(pauses.Any() && prompt && s.Until > s.Due, "%s was frozen when its lease ended", s.Thread).See(pauses.Fired())
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			pauses := a.Hindrances.With(chaos.Stops)
			return rule.When(pauses.Any(), "%s was %s since its last renewal", a.Thread, howStopped(pauses)).See(pauses.Fired())
		}),
	},
}

func howStopped(faults attempt.Faults) string {
	if faults.Any() && history.FaultName(faults.Fired().Fault) == "block" {
		return "blocking its event loop"
	}
	return "paused"
}
