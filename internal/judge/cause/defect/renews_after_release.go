package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// A release that shortens its key's expiry, as ShedLock's lockAtLeastFor does, can look like a renewal.
var renewsAfterRelease = rule.Entry{
	Name:     "renews-after-release",
	Mistake:  "the renewals go on after the release",
	Harm:     "renewals pile up, and can keep a released key alive",
	Evidence: "the lock renews, or tries to, after its release has returned",
	Fix: rule.Fix{
		Summary: "stop the renewals at the start of the release, whether that succeeds or not",
		Steps:   []string{"give each hold's renewals their own {signal}, and do not wait for a renewal that is under way"},
		GoSteps: []string{"give each hold's renewals their own context, and do not wait for a renewal that is under way"},
		By:      rule.Caller,
	},
	Cures:     []string{"goroutine-leak"},
	Example:   rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"},
	Overrides: []string{"goroutine-leak", "renewal-result-ignored"},
	YieldsTo:  []string{"late-request"},
	Rules: []rule.Rule{
		rule.On("renewed", func(n *question.Renewal) *rule.Clue {
			return rule.When(!n.Foreign(), "%s renewed its key after the release", n.Thread).See(n.Effect).Unless(n.Effect.SentIn(history.InAcquire))
		}),
		rule.On("left-goroutine", func(b *question.Breach) *rule.Clue {
			if b.Left != history.LeftGoroutine {
				return nil
			}
			return lingering(b.Run)
		}),
		rule.On("earlier-hold", func(s *question.Stay) *rule.Clue {
			if s.Warned == nil || !s.Traits().Signals { // the command may have been for an earlier hold
				return nil
			}
			return lingering(s.Run)
		}),
	},
}

// lingering finds a command that comes long after its attempt has ended.
func lingering(r *attempt.Run) *rule.Clue {
	sent := r.Latest(attempt.Never, attempt.IsRequest)
	hangs := r.Latest(attempt.Never, attempt.Is(history.Finding)) != nil // a call may still be running
	late := sent != nil && sent.Try == "" && sent.At > sent.IdleSince()+r.LeaseTime() && r.Latest(attempt.Never, attempt.Is(history.End)) != nil
	return rule.When(late && !hangs && r.Traits().Renews, "a client still sent commands more than a lease after its last release").See(sent).Blame(sent)
}
