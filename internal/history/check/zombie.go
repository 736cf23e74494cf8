package check

import "github.com/lockchaos/simrun/internal/history"

// zombie: a client renewed a key after its release had returned. Once the client asks for the lock
// again, only another client's key counts, because its own key may be the new grant.
var zombieProperty = Property{
	Name: "zombie", Unit: Count, Severity: Exclusion, NeedsKey: true, NeedsRenewals: true,
	Broken:    "a key was renewed by a client that had released it",
	DependsOn: "whether a renewal is under way when the release comes",
	watch:     each(zombie, history.Renewed),
}

func zombie(b *breaches, e *history.Event) {
	switch c := b.st.who; {
	case c == nil:
	case c.phase == released:
		b.add(1, named(c), proof(c.released, b.st.now),
			"%s renewed the key %s after it had released it", c.name, span(e.At-c.released.at))
	case c.phase.asking() && c.released.known() && foreign(e) && !c.counted:
		owner, whose := b.st.clientNamed(e.Owner), e.Owner
		if owner.crashed {
			whose = "the dead " + whose
		}
		b.add(1, named(c, owner), proof(owner.locked, owner.died, c.asked, b.st.now),
			"the key of %s was renewed by %s, which waits for it", whose, c.name)
	}
}
