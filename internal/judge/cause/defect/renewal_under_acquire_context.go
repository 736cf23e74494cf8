package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var renewalUnderAcquireContext = rule.Entry{
	Name:     "renewal-under-acquire-context",
	Mistake:  "the renewals end with the context of the acquire",
	Harm:     "the lease ends early, because the renewals stop when the acquire returns",
	Evidence: "the lock renews in a probe run that keeps the acquire's context alive, and only there",
	Fix: rule.Fix{
		Summary: "let the renewals outlive the context of the acquire",
		Steps:   []string{"run them and the timer under context.WithCancel(context.WithoutCancel(ctx)), and cancel that at the start of the release and at a loss"},
		By:      rule.Caller,
	},
	Example:   rule.Example{Scenario: "overrun"},
	Overrides: []string{"false-alarm", "no-deadline", "no-renewal", "renewal-retakes-key", "renewal-result-ignored", "renewal-stops"},
	YieldsTo:  []string{"cut-off", "paused-holder"},
	Rules: []rule.Rule{
		rule.On("expiry", func(x *question.Expiry) *rule.Clue {
			return rule.When(x.Traits().NeedsContext, "no renewal of %s came after the context of its acquire had ended", x.Thread)
		}),
		rule.On("stay", func(s *question.Stay) *rule.Clue {
			return rule.When(s.Traits().NeedsContext && s.Traits().Signals, "%s's lock stopped watching its lease when the context of its acquire ended", s.Thread)
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			return rule.When(a.Traits().NeedsContext, "%s's hold ended with the context of its acquire", a.Thread)
		}),
	},
}
