package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var releaseUnderEndedContext = rule.Entry{
	Name:     "release-under-ended-context",
	Mistake:  "the release gives up when the caller's context has ended",
	Harm:     "others wait for a whole lease after a cancelled request",
	Evidence: "the context ends before the release has reached Redis, and the key stays",
	Fix: rule.Fix{
		Summary: "release even if the caller has been cancelled",
		Steps:   []string{"give the release a timeout of its own, such as 5 s"},
		GoSteps: []string{"whatever the work returns, release under context.WithoutCancel(ctx), with a timeout of its own, such as 5 s"},
		By:      rule.Caller,
	},
	ForeignMistake: "the release gives up when its caller has been cancelled",
	Example:        rule.Example{Scenario: "cancelled-release"},
	Overrides:      []string{"acquire-not-idempotent", "release-leaves-key"},
	Rules: []rule.Rule{
		rule.On("gave-up", func(o *question.Orphan) *rule.Clue {
			endedByShutdown := o.AfterRelease() && o.JobEnded() && o.Releasing.HasEndedContext()
			ended := o.Released != nil && (o.Released.HasEndedContext() || endedByShutdown)
			// A release that reached Redis was not stopped by its context, unless it needed a further request.
			sent := o.ReleaseRequests().Len() > 0 && !o.Releasing.HasEndedContext()
			return rule.When(o.AfterRelease() && ended && (!sent || !o.Released.Succeeded()), "%s's context had ended, and its release gave up", o.Thread).See(o.Released)
		}),
		rule.On("ended-with-unlock", func(o *question.Orphan) *rule.Clue {
			cancelled := o.AfterRelease() && o.Releasing.HasEndedContext() && o.SentSinceRelease().Len() == 0
			return rule.When(cancelled, "%s's release made its request under a context that had ended, by its deadline or once the release had returned", o.Thread).
				See(o.Released)
		}),
		rule.On("cancelled-work", func(f *question.FailedWork) *rule.Clue {
			return rule.When(f.KeptKeyAfterCancel(), "%s releases after other errors, but not if its context has ended", f.Thread).See(f.Failed, f.Released)
		}),
	},
}
