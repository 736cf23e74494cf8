package defect

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var releaseNotRetried = rule.Entry{
	Name:     "release-not-retried",
	Mistake:  "a release that fails is not retried, or not for long enough",
	Harm:     "others wait for a whole lease after one failed release",
	Evidence: "a fault hits the release, and the key stays after Redis is reachable again",
	Fix: rule.Fix{
		Summary: "retry a release that has failed",
		Steps: []string{
			"retry in {background}, at pauses of 0.1 to 1 s, for at most one lease",
			"let the caller wait at most 1 s, and then {throw} an error that says so",
		},
		SpecStep:  "add `clean-up: true`; the release is then repeated for at most one lease, which is safe only if it checks TOKEN",
		Condition: "the release must check the token, or a retry deletes the next holder's key",
		By:        rule.Author,
		Edits:     []rule.Edit{rule.EditCleanUp},
	},
	Minor:     true,
	Example:   rule.Example{Scenario: "refused-release"},
	Overrides: []string{"release-leaves-key", "release-under-ended-context"},
	YieldsTo:  []string{"cut-off", "early-close", "forbidden-command", "lost-key"},
	Rules: []rule.Rule{
		rule.On("failed-release", func(o *question.Orphan) *rule.Clue {
			if !o.AfterRelease() {
				return nil
			}
			failed := releaseFailure(o)
			if aborted := abortedTransaction(o); failed == nil && aborted != nil {
				return rule.When(true, "%s aborted the transaction of %s's release, which was not repeated", o.ServerName(), o.Thread).See(aborted, o.Released)
			}
			return rule.When(failed != nil, "%s's release failed, and was not repeated in time", o.Thread).
				See(failed, o.Released).Unless(attempt.LacksScript.Match(failed)) // no retry cures that
		}),
	},
}

// releaseFailure returns the fault or the error that made the release fail, or nil.
func releaseFailure(o *question.Orphan) *attempt.Event {
	inTime := o.Released != nil && !o.Released.HasEndedContext()
	hit := o.ReleaseFaults(o.Until)
	switch {
	case inTime && o.Released.HasNetworkError():
		return cmp.Or(hit.Fired(), o.Released)
	case neverTriedRelease(o) && o.Released != nil && o.Released.Succeeded():
		return nil
	case hit.Any():
		return hit.Fired()
	}
	// A release may go on in the background, and then only Redis's reply shows its failure.
	if sent := o.SentSinceRelease().Until(o.Until).Oldest(); sent != nil && sent.Request.Failure() != nil {
		return sent.Request.Failure()
	}
	if hidesError := inTime && (!o.Released.Succeeded() || o.Header.SilentRelease); hidesError {
		return o.BrokeIdleConnection().Fired()
	}
	return nil
}

// neverTriedRelease reports whether the history shows that the release did not even try to reach Redis.
func neverTriedRelease(o *question.Orphan) bool {
	return o.Linked && o.Releasing.Sent == 0 && o.ReleaseRequests().Len() == 0
}

// abortedTransaction returns the EXEC with which the release ended, if a WATCH has aborted it. Otherwise it returns nil.
func abortedTransaction(o *question.Orphan) *attempt.Event {
	last := o.SentSinceRelease().Until(o.Until).Newest()
	if !attempt.IsCommand("exec").Match(last) || last.Result != history.NilResult {
		return nil
	}
	return last
}
