package cause

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

var lateRequest = Entry{
	Name:     "late-request",
	Kind:     Limit,
	Harm:     "the key stays for a lease if a request arrives after its client has cleaned up",
	Evidence: "a delayed request was overtaken by the client's later ones, or took longer than a lease",
	Repair:   "choose a lease that you can afford to wait for",
	rules: []rule{
		on(func(o *orphan) *clue {
			if !o.afterAcquire() {
				return nil
			}
			delays := o.delays(o.locked)
			if !delays.any() {
				return nil
			}
			overtaken := slices.ContainsFunc(o.log.after(delays[0].fired).upTo(o.locked).all(isRequest).events, func(e *event) bool {
				return e != o.creator.request && (e.Call == "" || e.Sent > o.locked.Sent)
			})
			// A client cannot clean up for ever, and one lease is what locks allow for it.
			ancient := o.locked.At-max(delays[0].fired.At, o.locked.Sent) > o.lease()
			return when(overtaken || ancient, "a request of %s reached %s after the client had given it up", o.who, o.server()).see(delays.fired())
		}),
		on(func(o *orphan) *clue {
			renewed := o.latest(o.until, is(history.Renewed))
			if !o.afterAcquire() || renewed == nil || renewed.Seq < o.locked.Seq || !sameProcess(renewed.Client, o.who) {
				return nil
			}
			// Without the late copy, the key would have expired before its client could reach Redis again.
			delays, firstEnd := o.delays(renewed), o.locked.At+o.locked.Dur
			helpless := o.locked.Dur > 0 && o.faults(o.from, firstEnd, hinders...).spare(o.from, firstEnd) <= o.bound
			return when(delays.any() && helpless, "a late request of %s renewed the key of a try that it had given up", o.who).see(delays.fired(), renewed)
		}),
		on(func(n *renewal) *clue {
			delays := n.delays(n.event)
			return when(delays.any() && !n.foreign(), "a request of %s reached %s after its release", n.who, n.server()).see(delays.fired())
		}),
		on(func(o *keyOutlivedLease) *clue {
			delays := o.originOf(o.set).delays(o.set)
			return when(delays.any() && o.until <= o.set.At+min(o.set.Dur, o.lease()), "a late request of %s renewed its key", o.set.Client).see(delays.fired())
		}),
	},
}
