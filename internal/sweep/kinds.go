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

// kindOf is equal for messages that do the same, whoever sends them. A write that follows the same command of its
// call differs, because the lock has waited or renewed by then.
func kindOf(m Message, f *Fault) Message {
	kind := Message{Call: m.Call, Command: m.Command, Script: m.Script, Effect: m.Effect, Reply: m.Reply, Server: m.Server}
	kind.Again = m.Again && (m.Effect != "" || f.testsState)
	kind.Reused = m.Reused && f.testsState
	return kind
}

// NewHits is [Workload.Hits] without the faults that an earlier message of the kind has had. A workload
// with several seeds looks for a race, and keeps them all.
func (tried Kinds) NewHits(w *Workload, m Message) []Hit {
	if tried == nil || w.Seeds > 0 {
		return w.Hits(m)
	}
	return slices.DeleteFunc(w.Hits(m), func(h Hit) bool {
		key := faultAtKind{cmp.Or(w.Like, w.Name), h.Label(), kindOf(m, h.Fault)}
		known := tried[key]
		tried[key] = true
		return known
	})
}
