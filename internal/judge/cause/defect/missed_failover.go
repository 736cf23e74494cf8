package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var missedFailover = rule.Entry{
	Name:     "missed-failover",
	Mistake:  "the lock's client keeps the address of a dead primary",
	Harm:     "the client cannot use the lock long after a failover",
	Evidence: "the client dials the old primary for over 5 s, and sends nothing to the new one",
	Fix: rule.Fix{
		Summary: "let the client find the new primary",
		Steps: []string{
			"send each request through the client for Sentinel or Cluster, and keep no node's address",
			"let a Cluster client reload its slots every second{reload}",
		},
		By: rule.Caller,
	},
	AtCaller: true,
	Example:  rule.Example{Scenario: "clients: 1\nsections: 2\nwork: 1s\nthink: 2s\nlimit: 40s\nfaults: [failover: {lag: 1ms, on: released, after: 1s}]"},
	Rules: []rule.Rule{
		rule.On("dials", func(m *question.MissedFailover) *rule.Clue {
			return rule.When(true, "%s dialled the dead primary for %s, although the new one was up", m.First.Client, rule.Span(m.Last.At-m.First.At)).See(m.First, m.Last)
		}),
	},
}
