package defect

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var renewalDropsExpiry = rule.Entry{
	Name:     "renewal-drops-expiry",
	Mistake:  "the renewal removes the key's expiry",
	Harm:     "nobody gets the lock again if its holder dies after a renewal",
	Evidence: "a renewal leaves the key without an expiry",
	Fix: rule.Fix{
		Summary:  "keep an expiry on the key with each renewal",
		Steps:    []string{"renew by one script that compares the token and calls PEXPIRE with the lease in milliseconds; a SET without PX removes the expiry"},
		SpecStep: "renew with PEXPIRE, as in " + specRenew,
		By:       rule.Author,
		Edits:    []rule.Edit{rule.EditRenew},
	},
	Example:   rule.Example{Scenario: "crash-after-renewal"},
	Overrides: []string{"no-expiry"},
	Rules: []rule.Rule{
		rule.On("expiry-removed", func(o *question.StandingKey) *rule.Clue {
			return rule.When(o.Endless() && o.Set != o.Locked, "a renewal of %s removed the key's expiry", o.Set.Client).
				See(o.Set).Unless(o.Set.SentIn(history.InRelease) || o.Traits().WritesData)
		}),
	},
}
