package defect

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var blockedConnection = rule.Entry{
	Name:     "blocked-connection",
	Mistake:  "a waiter blocks on a connection that is shared, or times out too soon",
	Harm:     "releases and acquires hang or fail although Redis is healthy",
	Evidence: "a call waits behind another caller's blocking command, or its own ends in a network error without a fault",
	Fix: rule.Fix{
		Summary: "give each blocking command its own connection, and time to finish",
		Steps: []string{
			"use a client for each waiter, or a pool with more connections than there are waiters",
			"set the client's socket timeout at least 1 s above the longest wait of that command",
		},
		By: rule.Caller,
	},
	AtCaller: true,
	Example:  rule.Example{Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 15s"},
	Rules: []rule.Rule{
		rule.On("blocking-command", func(b *question.BlockedConnection) *rule.Clue {
			command, call := strings.ToUpper(b.Command.Detail), history.InAcquire
			switch b.Step.Kind {
			case history.Refused:
				return rule.When(true, "%s's %s waits longer than its socket timeout of %s", b.Step.Client, command, rule.Span(b.Step.At-b.Command.Sent)).See(b.Command, b.Step)
			case history.Releasing:
				call = history.InRelease
			}
			return rule.When(true, "%s's %s waited for the connection behind another caller's %s", b.Step.Client, call, command).See(b.Command, b.Step)
		}),
	},
}
