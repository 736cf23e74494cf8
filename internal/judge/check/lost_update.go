package check

import (
	"fmt"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// lost-update: the store accepted a write that was computed from an old version, which undid the
// writes in between. Versions start at 0, and each accepted write adds one. If no write did so, a
// final stock that does not match the sales is one violation.
var lostUpdateProperty = Property{
	Name: "lost-update", Unit: Count, Severity: Corruption, LeaseLimit: true, Needs: OneHolder,
	Broken:    "an accepted write overwrote another write that it had not seen",
	DependsOn: "whether two holders read the same version before either writes",
	watch:     func(b breaches) checker { return &lostUpdate{breaches: b} },
}

type lostUpdate struct {
	breaches
	version int64
	readers []*state.Visit // visits that have read since the last accepted write
	writer  *state.Client  // of the newest accepted write
	write   state.Ref
	stock   int64 // at the end
}

func (l *lostUpdate) event(e *attempt.Event) {
	if v := l.st.First; v != nil {
		for len(l.readers) > 0 && l.readers[0].Over() {
			l.readers = l.readers[1:]
		}
		l.readers = append(l.readers, v)
	}
	switch e.Kind {
	case history.End:
		l.stock = e.Value
	case history.Wrote:
		if e.Version != l.version {
			l.breach(e)
		}
		l.version++
		l.writer, l.write = l.st.Who, l.st.Now
		for _, v := range l.readers {
			v.Undoes, v.Undone = l.writer, l.write
		}
		l.readers = l.readers[:0]
	}
}

func (l *lostUpdate) breach(e *attempt.Event) {
	var read state.Ref
	writer, undone := l.writer, l.write
	if v := l.st.Answer; v != nil {
		read, writer, undone = state.RefOf(v.Read), v.Undoes, v.Undone
	}
	text := fmt.Sprintf("%s wrote what it had computed from version %d over version %d", e.Client, e.Version, l.version)
	if writer != nil {
		text += ", and so undid what " + writer.Name + " had written"
	}
	l.add(1, named(l.st.Who, writer), proof(read, undone, l.st.Now), "%s", text)
}

func (l *lostUpdate) end() []Violation {
	sold := l.st.Header.Stock - l.stock
	if l.st.Ended && len(l.found) == 0 && sold != l.version {
		l.add(1, named(l.writer), proof(l.write, l.st.Now), "gone from the stock: %d, accepted writes: %d", sold, l.version)
	}
	return l.found
}
