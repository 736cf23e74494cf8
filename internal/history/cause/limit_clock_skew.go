package cause

import "github.com/lockchaos/simrun/chaos"

var clockSkew = Entry{
	Name:         "clock-skew",
	Kind:         Limit,
	Harm:         "a key expires early or late if Redis's clock jumps or drifts",
	Evidence:     "a clock fault hit Redis during the key's life",
	Repair:       "keep the server's clock accurate, so that it neither drifts nor jumps; use fencing tokens",
	FencedRepair: "keep the server's clock accurate, so that it neither drifts nor jumps",
	rules: []rule{
		on(func(x *earlyEnd) *clue {
			skew := x.struck(chaos.SkewsClock)
			return when(skew.any(), "%s's clock ended the key of %s early", x.server(), x.who).see(skew.fired())
		}),
		on(func(a *abort) *clue {
			skew := a.struck(chaos.SkewsClock)
			return when(skew.any() && (a.partial() || a.life > a.lease()), "%s's clock changed the life of %s's key", a.server(), a.who).see(skew.fired())
		}),
		on(func(o *keyOutlivedLease) *clue {
			skew := o.hit("", o.set.At, o.until, chaos.SkewsClock)
			return when(skew.any() && !o.endless() && !o.tooLong(o.traits().Lease), "%s's clock kept the key of %s alive", o.server(), o.locked.Client).see(skew.fired())
		}),
		on(func(w *wait) *clue {
			// The history shows neither the keys of some locks, nor the times in a queue.
			hidden := !w.keyed() || w.spread || !w.asleep()
			skew := w.hit("", w.from-w.longestLockOut(), w.At, chaos.SkewsClock)
			return when(skew.any() && hidden, "%s's clock was wrong while %s waited", w.server(), w.who).see(skew.fired())
		}),
	},
}
