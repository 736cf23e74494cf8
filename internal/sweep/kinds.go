package sweep

import (
	"cmp"
	"slices"
)

// Kinds remembers which faults each kind of message has had. A nil Kinds remembers nothing.
type Kinds map[faultAtKind]bool

type faultAtKind struct {
	workload, fault string
	kind            Message
}

// NewHits is [Workload.Hits] without the faults that an earlier message of the kind has had. A workload
// with several seeds looks for a race, and keeps them all.
func (tried Kinds) NewHits(w *Workload, m Message) []Hit {
	if tried == nil || w.Seeds > 0 {
		return w.Hits(m)
	}
	return slices.DeleteFunc(w.Hits(m), func(h Hit) bool {
		key := faultAtKind{cmp.Or(w.Like, w.Name), h.Label(), m.Kind()}
		known := tried[key]
		tried[key] = true
		return known
	})
}
