package defect

import (
	"cmp"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var acquireNotIdempotent = rule.Entry{
	Name:     "acquire-not-idempotent",
	Mistake:  "the acquire goes wrong if its request is sent twice",
	Harm:     "everybody waits for a lease if an acquire is sent twice",
	Evidence: "the answer to an acquire is lost, and its second copy finds the key taken or counts twice",
	Fix: rule.Fix{
		Summary: "let an acquire succeed once if it is sent twice",
		Steps: []string{
			"acquire by one script: if the key is absent or has this try's token, set it with the full lease and succeed",
			"use a new random token for each try; a reentrant lock sets its count, and does not add to it",
		},
		SpecStep:  "let an acquire that finds its own token succeed without counting twice: in a hash, use HSET for HINCRBY; for a plain key, write " + specAcquire,
		First:     warnOfNewValue,
		Condition: appendToken,
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditAcquire},
	},
	Minor:     true,
	Example:   rule.Example{Scenario: "reply-lost"},
	Overrides: []string{"acquire-leaves-key", "release-leaves-key"},
	YieldsTo:  []string{"cut-off", "late-request"},
	Rules: []rule.Rule{
		rule.On("late-try-counted", func(o *question.Orphan) *rule.Clue {
			late := o.LateEntry()
			return rule.When(late != nil && o.ReleaseWorks(), "one release did not undo %s's late try, which counted too", o.Thread).See(late).Blame(late)
		}),
		rule.On("copy-counted", func(o *question.Orphan) *rule.Clue {
			if !o.AfterRelease() || neverTriedRelease(o) {
				return nil
			}
			// The surplus entry may come from an earlier attempt, or from another thread.
			l := o.LogOfProcess(o.Thread).UpTo(o.Releasing)
			if ended := l.Last(attempt.Is(history.Unlocked, history.Expired)); ended != nil {
				l = l.After(ended)
			}
			since := min(attempt.At(o.Asked), attempt.At(l.First(attempt.Is(history.Locked))))
			lost := o.FaultsOnRequests(o.Thread, since, o.Releasing.At)
			resent := cmp.Or(l.During(since, attempt.Never).First(resentAcquire), lost.With(chaos.Repeats).Fired())
			// The first reply may have come after the client had stopped waiting for it.
			resent = cmp.Or(resent, l.During(since, attempt.Never).First(grantedAgain))
			if resent != nil && !lost.Any() { // a pause loses no reply, but the client's timeout may end during it
				lost = resent.Attempt.AcquireFaults().With(chaos.Stops)
			}
			frees := o.Latest(attempt.Never, attempt.Where("own release", func(e *attempt.Event) bool { return e.Client == e.Owner }, history.Unlocked)) != nil
			succeeded := o.Released != nil && o.Released.Succeeded()
			return rule.When(lost.Any() && succeeded && (frees || o.ReleaseWorks()) && (resent != nil || !o.Linked), "one release did not undo %s's repeated request%s", o.Thread, whoResends(resent)).
				See(lost.Fired(), resent).Blame(resent).ProvenIf(o.Run, resent != nil)
		}),
		rule.On("own-key-refused", func(o *question.Orphan) *rule.Clue {
			if !o.AfterAcquire() || o.Confirming() != nil { // after WAIT, it knew that it had the key
				return nil
			}
			lost := o.Locked.Hits()
			if !lost.Any() {
				return nil
			}
			// A late request may belong to an earlier acquire, which had another token.
			if o.Log().After(lost[0].Fired).UpTo(o.Locked).First(attempt.Is(history.Refused)) != nil {
				return nil
			}
			waited := lost.Spare(o.From, min(attempt.At(o.Refused), o.Until)) > o.Bound
			asking := o.Log().After(o.Asked).UpTo(o.Refused).During(lost[0].Fired.At, o.Until)
			resent := cmp.Or(asking.First(resentAcquire), lost.With(chaos.Repeats).Fired())
			// Another connection may carry the copy while the fault still hits the first.
			copyRefused := resent != nil && resent.Kind == history.Command && resent.Undisturbed() && resent.WasAnswered() && turnedAway(o, resent.At)
			return rule.When(waited || copyRefused || turnedAway(o, lost.End()), "%s did not recognize its own key%s", o.Thread, whoResends(resent)).
				See(lost.Fired(), resent).ProvenIf(o.Run, resent != nil && !o.RecognizedAtOnce())
		}),
	},
}

// whoResends completes the evidence if a fault, and not the lock's client, has made the copy. resent may be nil.
func whoResends(resent *attempt.Event) string {
	if resent == nil || resent.Kind != history.Fired {
		return ""
	}
	return "; this needs a proxy, or a client that is set to resend"
}

// resentAcquire selects the copies of a request that an acquire may have sent.
var resentAcquire = attempt.Where("resent by an acquire", func(e *attempt.Event) bool {
	return e.IsResent() && attempt.IsRequest.Match(e) && e.Call != history.InRelease
}, history.Command)

// grantedAgain selects the requests by which an acquire that has the key gets it once more.
var grantedAgain = attempt.Where("granted again", func(e *attempt.Event) bool {
	return attempt.AskedAgain.Match(e) && e.Reply == history.Held
}, history.Command)

// turnedAway reports whether the acquire failed because Redis said, after a time, that the key was taken.
func turnedAway(o *question.Orphan, after int64) bool {
	switch {
	case o.Refused == nil || o.Refused.At <= after:
		return false
	case o.Refused.HasEndedContext():
		return o.Log().After(o.Locked).During(after, o.Refused.At).First(attempt.IsRequest) != nil
	}
	// An error is no answer.
	return history.Busy(o.Refused.Event) && !o.LostConnection() && !attempt.QuotesGenericError.Match(o.Refused)
}
