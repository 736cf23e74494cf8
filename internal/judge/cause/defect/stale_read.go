package defect

import (
	"strings"

	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// A monitor that asks the replica for its key can stop a rightful holder, and still not get this name.
var staleRead = rule.Entry{
	Name:     "stale-read",
	Mistake:  "the lock asks a replica who holds the key",
	Harm:     "a holder leaves its key or gives up its work, or another client takes a held lock",
	Evidence: "the lock acts on the answer of a replica that does not have the latest grant yet",
	Fix: rule.Fix{
		Summary: "read the lock's key only on the primary",
		Steps: []string{
			"give the lock a client that reads no replica",
			"if a write depends on the read, do both in one script or command",
		},
		By: rule.Caller,
	},
	AtCaller: true,
	Example:  rule.Example{Scenario: "lagging-replica"},
	Rules: []rule.Rule{
		rule.On("lacks-grant", func(s *question.StaleRead) *rule.Clue {
			return rule.When(true, "%s sent %s to a replica that was %s behind, and lacked the key of %s",
				s.Read.Client, strings.ToUpper(s.Read.Detail), rule.Span(s.Read.Dur), s.Grant.Client).See(s.Grant, s.Read)
		}),
	},
}
