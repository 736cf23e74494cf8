package defect

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/cause/question"
	"github.com/lockchaos/simrun/internal/history/cause/rule"
)

var uncheckedHeld = rule.Entry{
	Name:     "unchecked-held",
	Mistake:  "the lock says \"still held\" without checking the key's owner",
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
			return rule.When(true, "%s's lock sent %s, and did not compare the owner", a.Thread, strings.ToUpper(asked.Detail)).See(asked)
		}),
	},
}
