package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// stale-write: the store accepted a write after a later holder (see [visit.follows]) had read it,
// so that holder works on outdated data. A write belongs to the section that sent it, however late it
// arrives. The size is the time since the later holder's read.
var staleWriteProperty = Property{
	Name: "stale-write", Unit: Nanoseconds, Severity: Corruption, LeaseLimit: true, Needs: OneHolder,
	Broken:    "the store accepted a write after a later holder had read it",
	DependsOn: "whether the next holder has read before the last one's write arrives",
	watch:     each(staleWrite, history.Read, history.Noticed, history.Wrote),
}

func staleWrite(b *breaches, e *attempt.Event) {
	switch st, v := b.st, b.st.Answer; {
	case st.First != nil && st.First.Client.Reads: // it writes nothing, so the data stays right
	case st.First != nil:
		overtake(st, st.First)
	case e.Kind == history.Noticed && st.Who != nil && st.Who.Inside:
		withdraw(st, st.Who.Current)
	case v != nil && v.Overtaken != nil:
		later := v.Overtaken
		size := e.At - later.Read.At
		b.add(size, named(v.Client, later.Client), proof(state.RefOf(v.Entered), v.Lost, state.RefOf(later.Entered), state.RefOf(later.Read), st.Now),
			"the store accepted a write of %s %s after the later holder %s had read it", v.Client.Name, span(size), later.Client.Name)
	}
}

// overtake marks the older open visits of other clients as overtaken.
func overtake(st *state.State, by *state.Visit) {
	for _, c := range st.Clients {
		if c == by.Client {
			continue
		}
		for len(c.Order) > 0 && by.Follows(c.Order[0]) {
			c.Order[0].Overtaken = by
			c.Order = c.Order[1:]
		}
		if v := c.Current; v != nil && v.Overtaken == nil && by.Follows(v) {
			v.Overtaken = by
		}
	}
}

// withdraw forgets the read of a client that entered on an expired grant and now rolls back. The write
// of the key's real owner then harms nobody.
func withdraw(st *state.State, by *state.Visit) {
	owner := st.Owner
	if owner == nil || !owner.Inside || !by.Lost.Known() || by.Lost.Seq > by.Entered.Seq {
		return
	}
	if v := owner.Current; v.Overtaken == by && !v.Lost.Known() && st.Reader == by {
		v.Overtaken = nil
	}
}
