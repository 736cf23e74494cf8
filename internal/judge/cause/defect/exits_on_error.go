package defect

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

var exitsOnError = rule.Entry{
	Name:     "exits-on-error",
	Mistake:  "the lock's code ends its process on purpose",
	Harm:     "the whole service stops, and a key that it holds stays for its lease",
	Evidence: "the lock's code calls exit after a fault or a failed request",
	Fix: rule.Fix{
		Summary: "fail only the call that met the error, and keep the process running",
		Steps: []string{
			"replace the exit: in a call, {throw} an error; elsewhere, log it and let the client reconnect",
			"at start-up, try again until {server} answers",
			"if the exit stops a holder that cannot renew, retry the renewal, and stop only the work, before its lease ends",
		},
		By: rule.Caller,
		Instead: func(s rule.Setup) string {
			return s.Accept + " if the exit is meant, and a supervisor starts the process again"
		},
	},
	Example:   rule.Example{Scenario: "renewal-fails-once"},
	CoveredBy: "panic",
	Overrides: []string{"panic"},
	Rules: []rule.Rule{
		rule.On("exit", func(f *question.Misbehaviour) *rule.Clue {
			return rule.When(f.Code == check.Exit, "%s", f.Detail)
		}),
	},
}
