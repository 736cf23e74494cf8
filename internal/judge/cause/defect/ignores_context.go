package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var ignoresContext = rule.Entry{
	Name:     "ignores-context",
	Mistake:  "a call blocks long after its context has ended",
	Harm:     "a caller hangs long after its deadline",
	Evidence: "a call has not returned a minute after its context ended, or keeps trying under that context",
	Fix: rule.Fix{
		Summary: "return from each call when its caller's time is up",
		Steps: []string{
			"end the acquire's retries, and each sleep or wait, at the caller's deadline",
			"give each request a timeout ({timeout}) above the wait of any blocking command",
			"{replace client}",
			"move the retries of a clean-up or release to {background}, for at most one lease",
		},
		GoSteps: []string{
			"pass the context to each request, and return from each sleep or wait when it ends",
			"move the retries of a clean-up or release to {background}, for at most one lease",
		},
		By: rule.Caller,
		Instead: func(s rule.Setup) string {
			if outlasted := int64(s.LockOut) > s.Traits.GivesUp; outlasted || !s.Traits.HasOwnTimeout() {
				return ""
			}
			return s.Accept + " if the lock's own timeout of " + s.Traits.OwnTimeout() + " is enough"
		},
	},
	ForeignMistake: "a call blocks long after its time is up",
	Example:        rule.Example{Scenario: "two-keys"},
	Overrides:      []string{"goroutine-leak", "subscription-leak"},
	Rules: []rule.Rule{
		rule.On("blocked-call", func(f *question.Misbehaviour) *rule.Clue {
			hasContext := f.Call != history.InNew
			return rule.When(f.Class == "blocked" && hasContext, "%s", f.Detail)
		}),
		rule.On("hung-after-grant", func(w *question.Wait) *rule.Clue {
			return rule.When(w.Asleep() && w.Hung() != nil, "%s took the key, and its acquire never returned", w.Thread).See(w.Hung())
		}),
		rule.On("no-reply", func(w *question.Wait) *rule.Clue {
			lost := w.AwaitedForever()
			return rule.When(w.Asleep() && lost != nil, "%s's request got no reply, and its acquire never returned", w.Thread).See(lost)
		}).OfTimeout(),
		rule.On("overdue", func(w *question.Wait) *rule.Clue {
			late := w.Overdue()
			if late == nil {
				return nil
			}
			return rule.When(w.Asleep(), "%s's acquire waited for a lost request until %s after its deadline", w.Thread, rule.Span(late.Dur)).See(late)
		}).OfTimeout(),
		rule.On("heedless-tries", func(w *question.Wait) *rule.Clue {
			asked := w.Heedless()
			return rule.When(asked != nil, "%s's acquire went on after %s, and each of its requests failed", w.Thread, w.Header.Terms().HadEnded).See(asked)
		}),
		rule.On("leak-of-blocked-call", func(b *question.Breach) *rule.Clue {
			return rule.When(b.Property == "leak" && b.HasBlockedCall(), "a call that never returned left this behind")
		}),
		rule.On("abandoned-acquire", func(a *question.AbandonedAcquire) *rule.Clue {
			return rule.When(true, "%s abandoned a running acquire, which still asked for the lock %s later", a.Thread, rule.Span(a.Try.Sent-a.Refused.At)).See(a.Refused, a.Try)
		}).WithFix(rule.Fix{
			Summary: "end the acquire when its caller gives up",
			Steps:   []string{"give the acquire the caller's timeout, and wait for its result; release a lock that comes too late"},
			GoSteps: []string{"pass the caller's context to the acquire, and wait for its result; release a lock that comes too late"},
		}),
	},
}
