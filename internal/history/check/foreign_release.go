package check

import "github.com/lockchaos/simrun/internal/history"

// foreign-release: a client removed a key that another client owned. It may remove a key that a
// release left behind (see orphan), or a key that it has joined as the same owner. A waiter may also
// take over from a holder that is dead, or whose key has outlived its lease.
var foreignReleaseProperty = Property{
	Name: "foreign-release", Unit: Count, Severity: Exclusion, NeedsKey: true,
	Broken:    "a client removed a key that another owner held",
	DependsOn: "whether the last holder releases before the next one has the key",
	watch:     each(foreignRelease, history.Unlocked),
}

func foreignRelease(b *breaches, e *history.Event) {
	if e.Client == "" || !foreign(e) {
		return
	}
	st, c, owner := b.st, b.st.who, b.st.clientNamed(e.Owner)
	// A lock that times the lease itself starts a little before Redis sees the key.
	overdue := st.watches(owner) && e.At >= st.leaseOver()-st.lease/100 && st.promisedUntil() > st.leaseOver()
	takesOver := c.waits() && (owner.abandoned() || overdue)
	if !owner.hasReleased() && !c.shares(owner) && !takesOver {
		b.add(1, named(c, owner), proof(owner.locked, st.now), "%s removed the key that %s owned", e.Client, e.Owner)
	}
}
