package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var zeroLease = rule.Entry{
	Name:     "zero-lease",
	Mistake:  "the lock uses a lease of 0",
	Harm:     "two holders, because a TTL of 0 removes the key; a key that was created without a TTL stays if its holder dies",
	Evidence: "in a run without faults, a holder gives its own key a TTL of 0",
	Fix: rule.Fix{
		Summary: "refuse a lease of 0 when the lock is made",
		Steps:   []string{"find where it becomes 0, such as in a missing setting or a conversion to whole seconds"},
		By:      rule.Caller,
	},
	Example:   rule.Example{Scenario: "expiry"},
	Overrides: []string{"early-release", "enters-without-grant", "fixed-lease", "no-expiry", "no-renewal", "unchecked-release"},
	Rules: []rule.Rule{
		rule.On("renewal", func(m *question.Removal) *rule.Clue {
			zeroed := m.Effect.SetsZeroTTL() && m.Own() && m.Phase == attempt.Holding
			return rule.When(zeroed, "%s renewed its key with a lease of 0, which removed it", m.Thread).See(m.Effect)
		}),
		rule.On("acquire", func(a *question.Admission) *rule.Clue {
			zeroed := a.Log().After(a.Asked).UpTo(a.Acquired).Last(attempt.By(a.Thread, history.Unlocked))
			return rule.When(zeroed != nil && zeroed.SetsZeroTTL(), "%s gave its key a lease of 0, which removed it", a.Thread).See(zeroed).Blame(zeroed)
		}),
		rule.On("no-expiry", func(o *question.StandingKey) *rule.Clue {
			return rule.When(o.Traits().ZeroLease && o.Locked.Dur == 0, "%s created the key with a lease of 0, so it has no expiry", o.Locked.Client).See(o.Locked)
		}),
		// Such a lock does renew, but no renewal can extend its key.
		rule.On("expiry", func(x *question.Expiry) *rule.Clue {
			return rule.When(x.Traits().ZeroLease, "%s's renewals send a lease of 0", x.Thread)
		}),
	},
}
