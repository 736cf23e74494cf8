package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// zombie: a client renewed a key after its release had returned. Its own key does not count if the
// renewal was already under way, or if the client asks for the lock again and the key may be the new grant.
// Nor does it count if the release goes on in the background, and removes the key right after that renewal.
var zombieProperty = Property{
	Name: "zombie", Unit: Count, Severity: Exclusion, Needs: KeyOwner | Renewals,
	Broken:    "a key was renewed by a client that had released it",
	DependsOn: "whether a renewal is under way when the release comes",
	watch:     func(b breaches) checker { return &zombies{breaches: b} },
}

type zombies struct {
	breaches
	ofOwnKey *attempt.Event // the renewal of the latest violation, while its client still has that key
}

func (z *zombies) event(e *attempt.Event) {
	switch before := len(z.found); {
	case e.Kind == history.Renewed:
		z.ofOwnKey = nil
		if zombie(&z.breaches, e); len(z.found) > before && !state.Foreign(e.Event) {
			z.ofOwnKey = e
		}
	case z.ofOwnKey != nil && z.st.Lost != nil:
		isRelease := e.Kind == history.Unlocked && attempt.SameProcess(e.Client, z.ofOwnKey.Client)
		if isRelease && e.At-z.ofOwnKey.At <= z.st.Header.Prompt() {
			z.found, z.seen = z.found[:before-1], min(z.seen, before-1)
		}
		z.ofOwnKey = nil
	}
}

func zombie(b *breaches, e *attempt.Event) {
	switch c := b.st.Who; {
	case c == nil:
	case b.st.HolderRenewed(): // one goroutine may renew for all threads
	case c.IsDone() && e.UnderWayAt(c.Released.At) && !state.Foreign(e.Event):
	case c.IsDone():
		b.add(1, named(c), proof(c.Released, b.st.Now),
			"%s renewed the key %s after it had released it", c.Name, span(e.At-c.Released.At))
	case c.Wants() && c.Released.Known() && state.Foreign(e.Event) && !c.Counted:
		owner, whose := b.st.ClientNamed(e.Owner), e.Owner
		if owner.Crashed {
			whose = "the dead " + whose
		}
		b.add(1, named(c, owner), proof(owner.Locked, owner.Died, c.Asked, b.st.Now),
			"the key of %s was renewed by %s, which waits for it", whose, c.Name)
	}
}
