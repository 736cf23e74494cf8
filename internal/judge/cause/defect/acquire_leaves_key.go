package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var acquireLeavesKey = rule.Entry{
	Name:     "acquire-leaves-key",
	Mistake:  "an acquire that does not succeed leaves its key behind",
	Harm:     "others wait for a whole lease after an acquire that failed or was cancelled",
	Evidence: "Redis grants the key, the acquire does not succeed, and the key stays",
	Fix: rule.Fix{
		Summary: "remove the key of an acquire that does not succeed",
		Steps: []string{
			"if {server} has granted the lock, keep it",
			"after a try that fails or is abandoned, delete the key in {background}, if it has that try's own token",
			"send that after 0.1 s, and retry each second for at most one lease",
			"after an error reply{refusals}, retry only if the try did set the key",
		},
		SpecStep: "add `clean-up: true`; the release then also follows each failed acquire, which is safe only if it checks TOKEN",
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditCleanUp},
	},
	Minor:    true,
	Example:  rule.Example{Scenario: "cancelled-acquire"},
	YieldsTo: []string{"cut-off", "late-request", "lock-order", "lost-key", "forbidden-command"},
	Rules: []rule.Rule{
		rule.On("unconfirmed-by-replica", func(o *question.Orphan) *rule.Clue {
			wait := o.Confirming()
			return rule.When(o.AfterAcquire() && wait != nil, "%s got the key, and left it when WAIT did not confirm it", o.Thread).See(wait)
		}),
		rule.On("late-try", func(o *question.Orphan) *rule.Clue {
			return rule.When(o.OfEarlierTry(), "an earlier try of %s arrived late and created the key", o.Thread).See(o.Locked)
		}),
		rule.On("discarded-grant", func(o *question.Orphan) *rule.Clue {
			if !o.AfterAcquire() || o.Refused == nil {
				return nil
			}
			if needsOneGrant := o.Header.Keys <= 1 && !o.Spread; !needsOneGrant || !o.Locked.Request.Linked() {
				return nil
			}
			discarded := o.Locked.Request.Reply != history.Error && o.Locked.WasAnswered() && o.ReadBeforeRefusal(o.Locked.Request)
			step := o.ServiceSends(o.Locked.At, o.Refused.At).Newest()
			return rule.When(discarded, "%s had the grant, and gave up without a release", o.Thread).See(step.WithFault()...).
				Advise(step != nil && o.Requests().After(o.Locked).Len() == 0, "release the lock on every path after the grant, also on an early return").Unless(!isOfOwnTry(o.Locked))
		}).OfCaller(rule.Fix{
			Summary: "release the lock on every path after the acquire has succeeded",
			Steps:   []string{"begin the try block right after the acquire, before any check that can return or fail, and release in its finally block"},
			GoSteps: []string{
				"defer the release right after the acquire, before any check that can return",
				"release under context.WithoutCancel(ctx), because an ended context sends nothing",
			},
		}),
		rule.On("unseen-grant", func(o *question.Orphan) *rule.Clue {
			if o.AfterRelease() {
				return rule.When(o.EnteredAfterRefusal() && neverTriedRelease(o), "a try of %s took the key, but its acquire saw only refusals", o.Thread).Blame(o.Locked)
			}
			if !o.AfterAcquire() || o.RecognizedAtOnce() {
				return nil
			}
			// An acquire of several keys renews and releases the earlier ones, so a renewal may have left this key.
			gaveBack := o.Header.Keys > 1 && o.Log().After(o.Asked).UpTo(o.Locked).First(attempt.By(o.Thread, history.Unlocked)) != nil
			byOwnTry := isOfOwnTry(o.Locked) && !o.Retaken()
			enteredLate := o.Locked.WasAnswered() && attempt.At(o.Acquired) == o.Until
			return rule.When(!gaveBack, "%s got the key, and neither entered nor removed it", o.Thread).Unless(!byOwnTry || enteredLate)
		}),
	},
}

// isOfOwnTry reports whether a grant answers a try of its owner, and no entry in a queue.
func isOfOwnTry(grant *attempt.Event) bool {
	return grant.HandedOverBy() == nil && !grant.IsGift() && grant.ServedEntry() == nil
}
