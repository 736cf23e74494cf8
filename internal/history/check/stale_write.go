package check

import "github.com/lockchaos/simrun/internal/history"

// stale-write: the resource accepted a write after a later holder (see [visit.follows]) had read it,
// so that holder works on outdated data. A write belongs to the section that sent it, however late it
// arrives. The size is the time since the later holder's read.
var staleWriteProperty = Property{
	Name: "stale-write", Unit: Nanoseconds, Severity: Corruption, DefeatsFence: true, LeaseLimit: true, NeedsOneHolder: true,
	Broken:    "the resource accepted a write after a later holder had read it",
	DependsOn: "whether the next holder has read before the last one's write arrives",
	watch:     each(staleWrite, history.Read, history.Noticed, history.Wrote),
}

func staleWrite(b *breaches, e *history.Event) {
	switch st, v := b.st, b.st.answer; {
	case st.first != nil:
		overtake(st, st.first)
	case e.Kind == history.Noticed && st.who != nil && st.who.inside:
		withdraw(st, st.who.current)
	case v != nil && v.overtaken != nil:
		later := v.overtaken
		size := e.At - later.read.at
		b.add(size, named(v.client, later.client), proof(v.entered, v.lost, later.entered, later.read, st.now),
			"the resource accepted a write of %s %s after the later holder %s had read it", v.client.name, span(size), later.client.name)
	}
}

// overtake marks the older open visits of other clients as overtaken.
func overtake(st *state, by *visit) {
	for _, c := range st.clients {
		if c == by.client {
			continue
		}
		for len(c.order) > 0 && by.follows(c.order[0]) {
			c.order[0].overtaken = by
			c.order = c.order[1:]
		}
		if v := c.current; v != nil && v.overtaken == nil && by.follows(v) {
			v.overtaken = by
		}
	}
}

// withdraw forgets the read of a client that entered on an expired grant and now rolls back. The write
// of the key's real owner then harms nobody.
func withdraw(st *state, by *visit) {
	owner := st.owner
	if owner == nil || !owner.inside || !by.lost.known() || by.lost.seq > by.entered.seq {
		return
	}
	if v := owner.current; v.overtaken == by && !v.lost.known() && st.reader == by {
		v.overtaken = nil
	}
}
