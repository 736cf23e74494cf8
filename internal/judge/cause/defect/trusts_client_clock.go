package defect

import (
	"cmp"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// SteppedInHold names the rule for a timer that a step of the clock has delayed.
const SteppedInHold = "stepped-in-hold"

var trustsClientClock = rule.Entry{
	Name:     "trusts-client-clock",
	Mistake:  "the lock times the lease by a client's wall clock",
	Harm:     "two holders, or a lock that stays too long, if the clients' clocks differ, or one is set",
	Evidence: "the lock reads a client's wrong clock, and a lease then ends early or late without another reason",
	Fix: rule.Fix{
		Summary: "let {server} time the lease",
		Steps: []string{
			"give the key a TTL with PX, or call TIME in the script",
			"in the client, measure only durations, on a monotonic clock{monotonic}",
		},
		SpecStep:  "use NOW in no step, and let Redis time the lease, as in " + specAcquire,
		Condition: readsValue,
		By:        rule.Author,
	},
	Example:   rule.Example{Scenario: "skewed-clocks"},
	Overrides: []string{rule.AllLimits, "enters-without-grant", "late-grant-trusted", "long-lease", "no-deadline", "non-atomic-acquire", "waiter-deletes-key"},
	Rules: []rule.Rule{
		rule.On("takeover", func(m *question.Removal) *rule.Clue {
			return misclocked(m.Run, m.Thread, m.Phase == attempt.Asking && !m.Own(), m.Effect.At, m.Thread+" took the lock from "+m.Effect.Owner+" within its lease")
		}),
		rule.On("entered", func(a *question.Admission) *rule.Clue {
			return misclocked(a.Run, a.Thread, !a.LastTryFaults().Any(), a.Acquired.At, a.Thread+" entered without a key of its own")
		}),
		rule.On("early-end", func(x *question.EarlyEnd) *rule.Clue {
			return misclocked(x.Run, x.Thread, !x.Struck(chaos.LosesKey, chaos.SkewsClock).Any(), x.Gone, "the lease of "+x.Thread+" ended early")
		}),
		rule.On("stepped-in-acquire", steppedInAcquire),
		rule.On(SteppedInHold, steppedInHold),
		rule.On("long-life", func(o *question.StandingKey) *rule.Clue {
			return misclocked(o.Run, o.Locked.Client, o.Set.Dur > o.LeaseTime()+o.Slack, o.Set.At, "the key of "+o.Locked.Client+" outlived its lease")
		}),
	},
}

// misclocked returns a clue if the condition holds, and a lock had read a wrong clock by then. It
// prefers the clock of who.
func misclocked(r *attempt.Run, who string, condition bool, until int64, what string) *rule.Clue {
	if !condition || r.FirstFault() == nil {
		return nil
	}
	read := cmp.Or(r.LogOf(who).Until(until).Last(attempt.MayMislead), r.Latest(until, attempt.MayMislead))
	if read == nil {
		return nil
	}
	return rule.When(true, "%s, after %s had read a clock that is %s", what, read.Client, read.Detail).See(read)
}

func steppedInAcquire(s *question.Stay) *rule.Clue {
	return steppedDuring(s, s.GrantedAt() > s.Due, "accepted a grant whose lease was over").Blame(s.Locked)
}

func steppedInHold(s *question.Stay) *rule.Clue {
	return steppedDuring(s, s.GrantedAt() <= s.Due && s.Traits().Times, "was not stopped when its lease ended")
}

// isMisledByStep reports whether a stepped clock may have defeated a check of the time that the lock does have.
func isMisledByStep(s *question.Stay) bool {
	return steppedInAcquire(s) != nil || steppedInHold(s) != nil
}

// steppedDuring returns a clue if the condition holds, the holder's clock was stepped during its lease, and the lock read it then.
func steppedDuring(s *question.Stay, condition bool, what string) *rule.Clue {
	step := s.FaultsBetween(s.Asked.At, s.Due, chaos.SkewsClient).Fired()
	if !condition || step == nil || s.Until <= s.Due {
		return nil
	}
	read := s.LogOfProcess(s.Thread).After(step).Until(s.Until).First(attempt.MayMislead)
	return rule.When(read != nil, "%s %s, after it had read a wall clock that was set meanwhile", s.Thread, what).See(step, read)
}
