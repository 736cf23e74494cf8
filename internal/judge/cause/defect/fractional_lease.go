package defect

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var fractionalLease = rule.Entry{
	Name:     "fractional-lease",
	Mistake:  "the lease is sent with a fraction, which Redis refuses",
	Harm:     "nobody gets the lock if the lease is not a whole number of seconds",
	Evidence: "the lease has a fraction of a second, and Redis answers the acquire that a value is not an integer",
	Fix: rule.Fix{
		Summary:  "send the lease as a whole number",
		Steps:    []string{sendMilliseconds},
		SpecStep: "send LEASE undivided, with PX or PEXPIRE, also in renew, as in " + specAcquire,
		By:       rule.Author,
		Instead: func(s rule.Setup) string {
			return s.Suggest(true, "if all your callers pass whole seconds, round up in the adapter: ", s.RoundUp)
		},
	},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nlease: 4900ms\nwork: 1s\nlimit: 20s"},
	Overrides: []string{rule.AllLimits, "renewal-stops"},
	Rules: []rule.Rule{
		rule.On("acquire", func(w *question.Wait) *rule.Clue { return refusedFraction(w.Run, w.Thread, w.Log) }),
		rule.On("renewal", func(x *question.Expiry) *rule.Clue {
			return refusedFraction(x.Run, x.Thread, x.Log().After(x.Set).Until(x.Due))
		}),
		rule.On("abort", func(a *question.Abort) *rule.Clue {
			return refusedFraction(a.Run, a.Thread, a.Log().After(a.Set).UpTo(a.GaveUp))
		}),
	},
}

// refusedFraction finds the error with which Redis refused a lease that has a fraction of a second.
func refusedFraction(r *attempt.Run, who string, l attempt.Log) *rule.Clue {
	if r.Header.Lease%int64(time.Second) == 0 {
		return nil
	}
	refusal := l.First(attempt.NotAnInteger)
	found := rule.When(refusal != nil, "%s refused %s's lease of %s", r.ServerName(), who, rule.Span(r.Header.Lease)).See(refusal)
	if refusal != nil && refusal.Kind == history.Errored {
		return found.Blame(refusal)
	}
	return found
}
