package check

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// overlap: two clients are inside at once. Each overlapping pair of sections is one violation,
// complete when the first client leaves or dies. The size is how long both were inside. For a
// semaphore, all clients inside make one violation if they outnumber the permits.
var overlapProperty = Property{
	Name: "overlap", Unit: Nanoseconds, Severity: Exclusion, LeaseLimit: true,
	Broken:    "two clients are inside at once",
	DependsOn: "whether the next client enters before the last holder has learned of its loss and left",
	turning:   history.Entered,
	watch:     func(b breaches) checker { return &overlap{b} },
}

type overlap struct{ breaches }

func (o *overlap) event(*history.Event) {
	if c := o.st.exited; c != nil && o.st.h.Permits > 1 {
		o.crowd(append([]*client{c}, o.st.inside...))
	} else if c != nil {
		for _, other := range o.st.inside {
			o.pair(c, other)
		}
	}
}

func (o *overlap) end() []Violation {
	in := o.st.inside
	if o.st.h.Permits > 1 {
		o.crowd(in)
		return o.found
	}
	for i, a := range in {
		for _, b := range in[i+1:] {
			o.pair(a, b)
		}
	}
	return o.found
}

// crowd judges the clients of a semaphore that were inside until the present event.
func (o *overlap) crowd(in []*client) {
	permits := o.st.h.Permits
	if len(in) <= permits {
		return
	}
	in = slices.SortedFunc(slices.Values(in), func(a, b *client) int { return a.entered.seq - b.entered.seq })
	refs := []ref{o.st.now}
	for _, c := range in {
		refs = append(refs, c.entered)
	}
	names := named(in...)
	size := o.st.now.at - in[permits].entered.at
	o.add(size, names, proof(refs...), "%s were inside at once for %s, where the semaphore admits %d", strings.Join(names, ", "), span(size), permits)
}

func (o *overlap) pair(a, b *client) {
	if b.entered.seq < a.entered.seq {
		a, b = b, a
	}
	culprit, other := a, b
	if !a.lost.known() && b.lost.known() {
		culprit, other = b, a
	}
	size := o.st.now.at - b.entered.at
	why, joint := "", ref{}
	for _, c := range []*client{a, b} {
		if owner := c.joined; owner == a || owner == b {
			why, joint = ": to the lock, both are the owner "+owner.name, c.join
		}
	}
	o.add(size, named(culprit, other), proof(a.entered, culprit.lost, b.locked, joint, b.entered, o.st.now),
		"%s and %s were both inside for %s%s", a.name, b.name, span(size), why)
}
