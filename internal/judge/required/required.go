// Package required checks from a history that the scenario's story happened, so that a run which never
// tested the lock does not pass. It also recognizes the steps of any lock, so that faults can hit them.
package required

import (
	"cmp"
	"fmt"
	"slices"
)

// Outcome says why the story did not happen in a run. At most one sentence is set, and none
// if it happened.
type Outcome struct {
	Missing       string `json:"missing,omitempty"`        // what did not happen
	NotApplicable string `json:"does_not_apply,omitempty"` // why it cannot happen to this lock
	Code          Kind   `json:"code,omitempty"`           // of that sentence
}

// Kind identifies the reasons that affect a verdict or its advice. Results and shards store it.
type Kind string

// The kinds of reason.
const (
	Other       Kind = ""
	NoWork      Kind = "no-work"     // the lock aborted every section, for no known cause
	LongLease   Kind = "long-lease"  // the lock chose a longer lease than the scenario is timed for
	NoTimeout   Kind = "no-timeout"  // no acquire failed when its time was up
	Unconfirmed Kind = "unconfirmed" // the lock prefers no holder to a grant that a failover could undo
)

// Outcome returns the outcome of the events so far. The first fact that is not shown decides.
func (w *Witness) Outcome() Outcome {
	if why := w.header.NotApplicable; why != "" {
		return Outcome{NotApplicable: why}
	}
	if w.replicates && w.sections == 0 {
		return Outcome{NotApplicable: "the lock lets nobody in until a replica confirms the grant, and none does in time", Code: Unconfirmed}
	}
	idle := w.noWork()
	if idle.Missing != "" {
		return idle
	}
	for _, name := range w.header.Happens {
		f, known := Lookup(name)
		if !known {
			return Outcome{Missing: fmt.Sprintf("the history names the fact %q, which this simrun does not know", name)}
		}
		if f.shown(w) {
			continue
		}
		for _, excuse := range f.excuses {
			switch why := excuse(w); {
			case why.code == LongLease && w.life > int64(longestTested):
				return Outcome{Missing: why.text + "; pass " + w.header.Terms().Lease + " (a worker's lease_ms) to the lock", Code: LongLease}
			case why.applies():
				return Outcome{NotApplicable: why.text, Code: why.code}
			}
		}
		return cmp.Or(idle, Outcome{Missing: f.missing.text, Code: f.missing.code})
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
	if w.gaveUp == 0 || w.aborted < w.sections || capped(w).applies() {
		return Outcome{}
	}
	if why := givesUp(w); why.applies() {
		return Outcome{NotApplicable: why.text}
	}
	const idle = "no work was done: the lock aborted every section, even without a fault"
	if w.triedRenewal && !w.renewed && w.keyed && !w.header.Told {
		return Outcome{Missing: idle + "; its renewals never extended the key, so Redis may have rejected them"}
	}
	return Outcome{Missing: idle, Code: NoWork}
}
