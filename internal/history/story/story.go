// Package story checks from a history that the scenario's story happened, so that a run which never
// tested the lock does not pass. It also recognizes the steps of any lock, so that faults can hit them.
package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Outcome says why the story did not happen in a run. At most one field is set, and none
// if it happened.
type Outcome struct {
	Missing       Reason `json:"missing,omitempty"`        // what did not happen
	NotApplicable Reason `json:"does_not_apply,omitempty"` // why it cannot happen to this lock
}

// Reason says why a story did not happen. Results and shards store only this sentence.
type Reason string

// Kind identifies the reasons that affect a verdict.
type Kind uint8

// The kinds of reason.
const (
	Other     Kind = iota
	NoWork         // the lock aborted every section, for no known cause
	LongLease      // the lock chose a longer lease than the scenario is timed for
)

// Stored results depend on this wording.
const (
	noWorkDone   = "no work was done: the lock aborted every section, even without a fault"
	choosesLease = "the lock chooses a lease of "
)

// Unconfirmed is the reason of a lock that prefers no holder to a grant that a failover could undo.
const Unconfirmed Reason = "the lock lets nobody in until a replica confirms the grant, and none does in time"

// Kind classifies a new or stored reason.
func (r Reason) Kind() Kind {
	switch {
	case r == noWorkDone:
		return NoWork
	case strings.HasPrefix(string(r), choosesLease):
		return LongLease
	}
	return Other
}

// Outcome returns the outcome of the events so far. The first fact that is not shown decides.
func (w *Witness) Outcome() Outcome {
	if why := Reason(w.header.NotApplicable); why != "" {
		return Outcome{NotApplicable: why}
	}
	if w.replicates && w.sections == 0 {
		return Outcome{NotApplicable: Unconfirmed}
	}
	idle := w.noWork()
	if idle.Missing != "" {
		return idle
	}
	for _, name := range w.header.Happens {
		f, known := Lookup(name)
		if !known {
			return Outcome{Missing: Reason(fmt.Sprintf("the history names the fact %q, which this simrun does not know", name))}
		}
		if f.shown(w) {
			continue
		}
		for _, excuse := range f.excuses {
			switch why := excuse(w); {
			case why.Kind() == LongLease && w.life > int64(longestTested):
				return Outcome{Missing: why + "; pass Env.Lease (a worker's lease_ms) to the lock"}
			case why != "":
				return Outcome{NotApplicable: why}
			}
		}
		return cmp.Or(idle, Outcome{Missing: f.missing})
	}
	return idle
}

// Renews reports whether the lock has tried to renew a lease.
func (w *Witness) Renews() bool { return w.triedRenewal }

// Unasked reports whether the story relies on a question that the lock cannot answer. Its
// holders then write unprotected, which is not the lock's mistake.
func (w *Witness) Unasked() bool {
	return w.unsupported != "" && slices.Contains(w.header.Happens, Asked)
}

// noWork returns the outcome of a run that aborted every section, at least once without a fault and
// within the first lease. Such a run violates nothing, but proves nothing either.
func (w *Witness) noWork() Outcome {
	if w.gaveUp == 0 || w.aborted < w.sections || capped(w) != "" {
		return Outcome{}
	}
	if why := givesUp(w); why != "" {
		return Outcome{NotApplicable: why}
	}
	return Outcome{Missing: noWorkDone +
		when(w.triedRenewal && !w.renewed && w.keyed && !w.header.Told, "; its renewals never extended the key, so Redis may have rejected them")}
}
