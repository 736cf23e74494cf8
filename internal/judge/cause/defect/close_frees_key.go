package defect

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var closeFreesKey = rule.Entry{
	Name:     "close-frees-key",
	Mistake:  "the shutdown frees the lock while its holder still works",
	Harm:     "two holders at each shutdown, because the lock frees its key while the work winds down",
	Evidence: "the key goes when the lock is closed or the job's context ends, and the holder is still working",
	Fix: rule.Fix{
		Summary: "at a shutdown, only ask the holder to stop",
		Steps:   []string{"leave the key to the holder's own release, or to its expiry"},
		By:      rule.Caller,
	},
	Example:   rule.Example{Scenario: "shutdown"},
	Overrides: []string{"early-release", "unchecked-release"},
	Rules: []rule.Rule{
		rule.On("key-removed", func(m *question.Removal) *rule.Clue {
			// A holder that closes its own lock records that when Close has returned.
			closing := attempt.At(m.Closed) <= m.Effect.At+m.Grace
			return rule.When(m.Own() && m.Phase == attempt.Holding && closing, "the shutdown of %s removed its key while it was working", m.Thread).See(m.Closed, m.Effect)
		}),
		rule.On("lock-freed", func(x *question.EarlyEnd) *rule.Clue {
			return rule.When(!x.Keyed() && attempt.At(x.Closed) <= x.Gone+x.Grace && x.TakenAway() == nil,
				"the shutdown of %s freed the lock while it was working", x.Thread).See(x.Closed)
		}),
	},
}
