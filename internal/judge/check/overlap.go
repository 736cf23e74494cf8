package check

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// overlap: two clients are in the critical section at once. Each overlapping pair of sections is one violation,
// complete when the first client leaves or dies. The size is how long both were inside. For a
// semaphore, all clients inside make one violation if they outnumber the permits. Two readers
// make none.
var overlapProperty = Property{
	Name: "overlap", Unit: Nanoseconds, Severity: Exclusion, LeaseLimit: true,
	Broken:    "two clients are in the critical section at once",
	DependsOn: "whether the next client enters before the last holder has learned of its loss and left",
	Turning:   history.Entered,
	watch:     func(b breaches) checker { return &overlap{b} },
}

type overlap struct{ breaches }

func (o *overlap) event(*attempt.Event) {
	if c := o.st.Exited; c != nil && o.st.Header.Permits > 1 {
		o.crowd(append([]*state.Client{c}, o.st.Inside...))
	} else if c != nil {
		for _, other := range o.st.Inside {
			o.pair(c, other)
		}
	}
}

func (o *overlap) end() []Violation {
	in := o.st.Inside
	if o.st.Header.Permits > 1 {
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
func (o *overlap) crowd(in []*state.Client) {
	permits := o.st.Header.Permits
	if len(in) <= permits {
		return
	}
	in = slices.SortedFunc(slices.Values(in), func(a, b *state.Client) int { return a.Entered.Seq - b.Entered.Seq })
	refs := []state.Ref{o.st.Now}
	for _, c := range in {
		refs = append(refs, c.Entered)
	}
	names := named(in...)
	size := o.st.Now.At - in[permits].Entered.At
	o.add(size, names, proof(refs...), "%s were in the critical section at once for %s, where the semaphore admits %d", strings.Join(names, ", "), span(size), permits)
}

func (o *overlap) pair(a, b *state.Client) {
	if a.SharesWith(b) {
		return
	}
	if b.Entered.Seq < a.Entered.Seq {
		a, b = b, a
	}
	culprit, other := a, b
	if !a.Lost.Known() && b.Lost.Known() {
		culprit, other = b, a
	}
	size := o.st.Now.At - b.Entered.At
	why, joint := "", state.Ref{}
	for _, c := range []*state.Client{a, b} {
		if owner := c.Joined; owner == a || owner == b {
			why, joint = ": to the lock, both are the owner "+owner.Name, c.Join
		}
	}
	o.add(size, named(culprit, other), proof(a.Entered, culprit.Lost, b.Locked, joint, b.Entered, o.st.Now),
		"%s and %s were both in the critical section for %s%s", a.Name, b.Name, span(size), why)
}
