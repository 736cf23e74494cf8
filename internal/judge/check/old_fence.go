package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// old-fence: a lease got a fencing token no greater than that of an earlier lease, so the store
// cannot tell which holder is newer. Leases are ordered by when Redis created their keys, because
// replies may be late.
var oldFenceProperty = Property{
	Name: "old-fence", Unit: Count, Severity: Misinformation, Needs: OneHolder,
	Broken:    "a lease was given a fencing token no greater than that of an earlier one",
	DependsOn: "in what order things happen",
	watch:     func(b breaches) checker { return &oldFence{breaches: b} },
}

type oldFence struct {
	breaches
	top grant // the greatest token so far
}

// grant is a lease with a token.
type grant struct {
	client           *state.Client
	token            int64
	locked, acquired state.Ref
}

func (o *oldFence) event(e *attempt.Event) {
	c := o.st.Who
	if e.Kind != history.Acquired || e.Fence == 0 || c == nil {
		return
	}
	g := grant{client: c, token: e.Fence, locked: c.Locked, acquired: o.st.Now}
	switch {
	case g.token > o.top.token:
		if c.Asked.Seq < g.locked.Seq && g.locked.Seq < o.top.locked.Seq {
			o.add(1, named(c, o.top.client), proof(g.locked, o.top.locked, o.top.acquired, g.acquired),
				"%s was given the fencing token %d, although %s had the key after it and was given %d", c.Name, g.token, o.top.client.Name, o.top.token)
		}
		o.top = g
	case g.locked.Seq > o.top.locked.Seq && o.top.locked.Known():
		o.add(1, named(c, o.top.client), proof(o.top.locked, o.top.acquired, g.locked, g.acquired),
			"%s was given the fencing token %d, after %s had been given %d", c.Name, g.token, o.top.client.Name, o.top.token)
	}
}
