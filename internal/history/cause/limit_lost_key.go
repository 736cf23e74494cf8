package cause

import "github.com/lockchaos/simrun/chaos"

var lostKey = Entry{
	Name:         "lost-key",
	Kind:         Limit,
	Harm:         "two holders if Redis loses the key in a failover, a restart or an eviction",
	Evidence:     "an eviction, restart or failover took the key, brought an old one back, or left two primaries; after a planned failover, the old one confirms renewals for about 10 s",
	Repair:       "keep a constraint in the database, or use fencing tokens that do not come from Redis; turn eviction off",
	FencedRepair: "turn eviction off, and keep a constraint in the database",
	rules: []rule{
		on(func(t *twoPrimaries) *clue {
			return when(true, "after a failover, the old primary still answered %s", t.answered.Client).see(t.answered)
		}),
		on(func(q *ruleBreach) *clue {
			loss := q.dataLoss()
			return when(loss != nil, "%s may have lost what the application had recorded in it", q.server()).see(loss)
		}),
		on(func(x *earlyEnd) *clue {
			lost := x.struck(chaos.LosesKey)
			return when(lost.any(), "%s lost the key of %s", x.server(), x.who).see(lost.fired())
		}),
		on(func(a *abort) *clue {
			lost := a.struck(chaos.LosesKey)
			return when(a.partial() && lost.any(), "%s lost the key of %s", a.server(), a.who).see(lost.fired())
		}),
		on(func(a *admission) *clue {
			lost := a.faults(a.asked.At, a.entered.At, chaos.LosesKey, chaos.SkewsClock)
			return when(a.h.Servers > 1 && lost.any(), "a server lost the key that it had granted to %s", a.who).see(lost.fired())
		}),
		on(func(o *orphan) *clue {
			restored := o.restored(o.locked)
			return when(restored.any(), "a failover brought back an old key of %s", o.who).see(restored.fired())
		}),
	},
}

// restored returns the faults that may have brought an old key back. The key's creation may be nil.
func (t *turn) restored(created *event) faults {
	return t.faults(at(created)-t.slack, at(created)+t.slack, chaos.LosesData)
}
