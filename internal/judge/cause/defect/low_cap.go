package defect

import (
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// lowCap has no rules, because it only replaces the limit cap and the defect silent-cap. See work.go in package cause.
var lowCap = rule.Entry{
	Name:     "low-cap",
	Mistake:  "the lock's cap is below the declared work",
	Harm:     "the longest jobs lose the lock, although nothing goes wrong",
	Evidence: "the lock ends a hold without an error or a fault, before the declared work can be over",
	Fix: rule.Fix{
		Summary:  "raise the cap above your longest work",
		Steps:    []string{"allow more renewals or a longer hold, so that the holder is stopped at least a tenth after the end of that work"},
		GoSteps:  []string{"allow more renewals or a longer hold, so that the holder is stopped at least a tenth after the end of that work; in package lock, raise WithMaxRenewals"},
		SpecStep: "raise max-renewals, as in `max-renewals: 30`, so that the renewals outlast max-work",
		By:       rule.Caller,
		Instead: func(s rule.Setup) string {
			return "if no job is meant to run for " + text.Duration(s.MaxWork) + ", declare shorter work"
		},
	},
	Example: rule.Example{Style: "long-job", Scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 2m"},
}
