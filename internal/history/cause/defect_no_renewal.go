package cause

import "strings"

var noRenewal = Entry{
	Name:       "no-renewal",
	Kind:       Defect,
	Mistake:    "the lease is not renewed while the holder works",
	Harm:       "two holders if the work outlasts the lease",
	Evidence:   "the key of a healthy holder expires, and the lock does not renew in a probe run either",
	Repair:     "extend the key every third of the lease by a script that checks the token, and retry errors every 100 ms. Stop renewing at the release. Close the channel Methods.Lost if {server} refuses a renewal, or when 90 % of the lease has passed since you sent the last successful acquire or renewal",
	SpecRepair: "renew while the key has your token, as in " + specRenew + ", with `renew-every: 1/3`, `stop-on-loss: true` and `valid-for: 90%`",
	rules: []rule{
		on(func(x *expiry) *clue {
			if tried := x.log.after(x.entered).during(x.entered.At+x.grace, x.due).first(x.ownRequest()); tried != nil {
				return when(!x.traits().Renews, "%s sent %s while it was working, but that did not extend its key", x.who, strings.ToUpper(tried.Detail)).see(tried)
			}
			return when(!x.traits().Renews, "%s did not renew its key within the lease", x.who)
		}),
	},
}
