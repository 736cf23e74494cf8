package defect

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

var longLease = rule.Entry{
	Name:     "long-lease",
	Mistake:  "the key's TTL is far longer than the lease",
	Harm:     "a dead holder blocks the lock for far longer than the lease",
	Evidence: "the key lives much longer than the lease",
	Fix: rule.Fix{
		Summary: "give the key the lease as its TTL, in the unit that each call takes",
		Steps: []string{
			sendMilliseconds,
			"do not use EX or EXPIRE, which take seconds{duration}",
		},
		SpecStep:  "send LEASE with PX or PEXPIRE, also in renew, as in " + specAcquire,
		Condition: outlastWork,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditAcquire},
		First:     askForLease,
	},
	Example:  rule.Example{Scenario: "crash-between-commands"},
	YieldsTo: []string{"clock-skew"},
	Rules: []rule.Rule{
		rule.On("long-life", func(o *question.StandingKey) *rule.Clue {
			life := max(o.Set.Dur, o.Locked.Dur)
			readWrongClock := o.Latest(o.Set.At, attempt.MayMislead) != nil
			return rule.When(life > o.LeaseTime(), "%s gave its key a life of %s, and the lease is %s",
				o.Set.Client, text.Duration(time.Duration(life)), rule.Span(o.Header.Lease)).See(o.Set).Unless(readWrongClock)
		}),
		rule.On("undeclared", func(f *question.Misbehaviour) *rule.Clue {
			return rule.When(f.Class == check.Undeclared, "%s", f.Detail)
		}).WithFix(rule.Fix{Summary: "if so long a wait after a crash is not meant, take a shorter lease", Condition: outlastWork}),
	},
}

// declaration tells how to declare a key's life, if that is the lock's usual one.
func declaration(h history.Header, life int64) string {
	if !attempt.IsUsualLife(life, h.Traits) {
		return ""
	}
	return h.Traits.Declaration(history.LanguageOf(h.Strategy))
}

func askForLease(s rule.Setup) string {
	lease := time.Duration(s.Traits.Lease)
	mayBeMeant := s.Traits.Declared == 0 || s.Traits.TestedLease(time.Duration(s.Traits.Declared)) == lease
	if !s.Traits.Fixed || !mayBeMeant || s.Lease == nil || s.Traits.Lease <= s.Traits.Longest() {
		return ""
	}
	return "if a lease of " + text.Duration(lease) + " is meant, " + s.Lease(lease) + s.Misses(lease)
}
