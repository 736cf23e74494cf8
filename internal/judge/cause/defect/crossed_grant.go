package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var crossedGrant = rule.Entry{
	Name:     "crossed-grant",
	Mistake:  "a waiter mistakes the release of another lock for its own grant",
	Harm:     "two holders if a lock with another key or database is in use",
	Evidence: "an acquire succeeds without the key, right after the release of another lock",
	Fix: rule.Fix{
		Summary: "enter only if {server} grants the key",
		Steps: []string{
			"take a message only as a hint to try again",
			"put the key and the database into the name of each queue and Pub/Sub channel, because those span all databases",
		},
		Condition: "old waiters get no message under a new name, so " + rule.StopOldCode,
		By:        rule.Author,
	},
	Example:   rule.Example{Style: "subscribed", Scenario: "clients: 2\nsections: 5\nwork: 20ms..200ms\nthink: 10ms..30ms\nwait: 10s\nclient: {neighbours: database}"},
	Overrides: []string{"absolute-expiry", "enters-without-grant"},
	Rules: []rule.Rule{
		rule.On("entered", func(a *question.Admission) *rule.Clue { return crossed(a.Attempt) }),
		rule.On("rival-entered", func(x *question.EarlyEnd) *rule.Clue { // without a key to watch, the rival's entry is all that shows
			if x.Keyed() || x.Header.Keys > 1 {
				return nil
			}
			entry := x.Latest(attempt.At(x.Left), attempt.ByOthers(x.Thread, history.Entered))
			if entry == nil {
				return nil
			}
			return crossed(entry.Attempt)
		}),
	},
}

// crossed returns a clue if the acquire succeeded just after a neighbour's release, by a message or
// without a new request.
func crossed(t *attempt.Attempt) *rule.Clue {
	if t.Acquired == nil {
		return nil
	}
	release := t.Latest(t.Acquired.At, attempt.Where("neighbour's release", func(e *attempt.Event) bool {
		return e.Detail == string(history.Releasing)
	}, history.Neighbour))
	if release == nil || release.At < t.Acquired.At-t.HandOver() {
		return nil
	}
	since := t.Log().After(release).UpTo(t.Acquired)
	gotMessage := since.First(attempt.Is(history.Published)) != nil
	neverWaited := attempt.At(t.Asked) >= max(release.At, t.Acquired.At-t.Slack)
	return rule.When(gotMessage || since.First(attempt.IsRequest) == nil, "%s took a release at %s for its own grant", t.Thread, release.Text).
		See(release).Unless(neverWaited && !gotMessage)
}
