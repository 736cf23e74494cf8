package check

import "github.com/lockchaos/simrun/internal/history"

// foreign-renewal: a holder lost its key and then extended another client's key. A key that a release
// left behind belongs to nobody. For renewals after a release, see zombie.
var foreignRenewalProperty = Property{
	Name: "foreign-renewal", Unit: Count, Severity: Exclusion, NeedsKey: true, NeedsRenewals: true,
	Broken:    "a holder that had lost its key renewed the key of another client",
	DependsOn: "whether the next client has the key when the last holder renews",
	watch:     each(foreignRenewal, history.Renewed),
}

func foreignRenewal(b *breaches, e *history.Event) {
	c := b.st.who
	if c == nil || c.phase != held || !c.lost.known() {
		return
	}
	if owner := b.st.clientNamed(e.Owner); owner != nil && owner != c && !owner.hasReleased() {
		b.add(1, named(c, owner), proof(c.lost, owner.locked, b.st.now), "%s renewed the key that %s owned", c.name, owner.name)
	}
}
