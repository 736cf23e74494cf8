package cause

import "github.com/lockchaos/simrun/internal/history"

var foreignKey = Entry{
	Name:     "foreign-key",
	Kind:     Limit,
	ByCaller: true,
	Harm:     "nobody gets the lock while another program uses its key",
	Evidence: "a third party wrote the key",
	Repair:   "give locks a key prefix of their own",
	rules: []rule{
		on(func(o *keyOutlivedLease) *clue {
			return when(o.locked.Client == history.Outsider, "a third party wrote the key").see(o.locked)
		}),
	},
}
