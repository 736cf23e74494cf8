package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// foreign-release: a client removed a key that another client owned. It may remove a key that a
// release left behind (see orphan), or a key that it has joined as the same owner. A waiter or a cleaner
// may also take over from a holder that is dead, or whose key has outlived its lease.
var foreignReleaseProperty = Property{
	Name: "foreign-release", Unit: Count, Severity: Exclusion, Needs: KeyOwner,
	Broken:    "a client removed a key that another owner held",
	DependsOn: "whether the last holder releases before the next one has the key",
	watch:     each(foreignRelease, history.Unlocked),
}

func foreignRelease(b *breaches, e *attempt.Event) {
	if e.Client == "" || !state.Foreign(e.Event) {
		return
	}
	st, c, owner := b.st, b.st.Who, b.st.ClientNamed(e.Owner)
	// A lock that times the lease itself starts a little before Redis sees the key.
	overdue := st.Watches(owner) && e.At >= st.LeaseOver()-st.Lease/100 && st.PromisedUntil() > st.LeaseOver()
	mayBeCleaner := e.SentIn(history.InBackground) || e.SentIn(history.InCleanUp)
	takesOver := (c.Waits() || mayBeCleaner) && (owner.Abandoned() || overdue)
	if !owner.HasReleased() && !c.Shares(owner) && !takesOver {
		b.add(1, named(c, owner), proof(owner.Locked, st.Now), "%s removed the key that %s owned", e.Client, e.Owner)
	}
}
