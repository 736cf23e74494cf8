package cause

import "github.com/lockchaos/simrun/chaos"

var absoluteExpiry = Entry{
	Name:       "absolute-expiry",
	Kind:       Defect,
	Mistake:    "the key's expiry is a point in time, computed from the client's clock",
	Harm:       "everybody enters if Redis's clock is more than a lease ahead of the client's",
	Evidence:   "after a clock fault, Redis accepts the acquire and keeps no key",
	Repair:     "send the lease as a duration in whole milliseconds (PX, PEXPIRE), in the acquire and in each renewal; never as a point in time",
	SpecRepair: "send the lease as a duration, also in renew, as in " + specAcquire,
	rules: []rule{
		on(func(a *admission) *clue {
			skew := a.lastHit(a.who, 0, a.acquired.At, chaos.SkewsClock)
			return when(skew != nil && !a.failed().any() && a.keyAt(a.acquired.At) == nil,
				"%s's key was gone at once, after %s's clock had moved", a.who, a.server()).see(skew)
		}),
	},
}
