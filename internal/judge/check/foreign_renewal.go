package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// foreign-renewal: a holder lost its key and then extended another client's key. A key that a release
// left behind belongs to nobody. For renewals after a release, see zombie.
var foreignRenewalProperty = Property{
	Name: "foreign-renewal", Unit: Count, Severity: Exclusion, Needs: KeyOwner | Renewals,
	Broken:    "a holder that had lost its key renewed the key of another client",
	DependsOn: "whether the next client has the key when the last holder renews",
	watch:     each(foreignRenewal, history.Renewed),
}

func foreignRenewal(b *breaches, e *attempt.Event) {
	c := b.st.Who
	if c == nil || !c.Holds() || !c.Lost.Known() {
		return
	}
	if owner := b.st.ClientNamed(e.Owner); owner != nil && owner != c && !owner.HasReleased() {
		b.add(1, named(c, owner), proof(c.Lost, owner.Locked, b.st.Now), "%s renewed the key that %s owned", c.Name, owner.Name)
	}
}
