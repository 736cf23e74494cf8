package cause

import "github.com/lockchaos/simrun/chaos"

var lostCounter = Entry{
	Name:     "lost-counter",
	Kind:     Limit,
	Harm:     "fencing tokens repeat after Redis loses its data",
	Evidence: "a restart, flush or failover came between two tokens",
	Repair:   "get the tokens from the store that checks them",
	rules: []rule{
		on(func(t *tokens) *clue {
			lost := t.newer.faults(t.older.asked.At, t.newer.acquired.At, chaos.LosesData)
			return when(t.disordered() && lost.any(), "%s lost the counter of the fencing tokens", t.newer.server()).see(lost.fired())
		}),
	},
}
