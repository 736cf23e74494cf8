package defect

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var uncheckedHeld = rule.Entry{
	Name:     "unchecked-held",
	Mistake:  "the lock says \"still held\" although the key is not its own",
	Harm:     "a former holder is told that it still holds the lock",
	Evidence: "\"still held?\" is answered with yes after the loss",
	Fix: rule.Fix{
		Summary: "answer \"still held\" only if the key has this hold's token",
		Steps:   []string{"ask the primary with GET, and do not answer yes after an error"},
		By:      rule.Author,
	},
	Example: rule.Example{Scenario: "still-held"},
	Rules: []rule.Rule{
		rule.On("said-yes", func(a *question.Assurance) *rule.Clue {
			if a.Checked == nil {
				return nil
			}
			asked := a.CheckRequest()
			switch {
			case asked == nil:
				return rule.When(true, "%s's lock answered without asking %s", a.Thread, a.ServerName())
			case asked.Kind == history.AtReplica:
				return rule.When(true, "%s's lock asked a replica", a.Thread).See(asked)
			}
			return rule.When(true, "%s's lock sent %s, %s", a.Thread, strings.ToUpper(asked.Detail), groundsOfYes(asked)).See(asked)
		}),
	},
}

// groundsOfYes says what the lock had learned from its request.
func groundsOfYes(asked *attempt.Event) string {
	switch {
	case asked.Request.Failure() != nil:
		return "and said yes although that failed"
	case asked.Result == history.NilResult:
		return "and said yes although the reply was nil"
	case attempt.IgnoresOwner.Match(asked):
		return "which does not show the owner"
	}
	return "and said yes although it had lost the key"
}
