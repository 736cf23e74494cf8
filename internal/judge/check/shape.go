package check

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// This file applies what the probe has seen of a lock's shape.

const sharedClient = "all clients use the connections of one, as with a Redis client in a package variable; " +
	"keep Env.Redis in the lock that New returns, or use live mode, where each client is a process"

// unfit returns the reason why the run says nothing about the lock. With a shared Redis client,
// commands are credited to the wrong client and faults miss their victim. Only a calm and flawless
// run counts then. With a key that does not show the holder, violations and their causes are guesses.
func (j *Judge) unfit(r Report) (Finding, bool) {
	if i := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Class == Unfit }); i >= 0 {
		return Finding{Class: Unfit, Detail: r.Findings[i].Detail, Code: r.Findings[i].Code}, true
	}
	if t := j.st.Header.Traits; t != nil && t.PassesKey && len(r.Violations) > 0 {
		detail := "clients overwrite the key, and yet keep each other out; set " + j.st.Header.Terms().BySections + " (in a lock spec: by-sections: true)"
		return Finding{Class: PassedKey, Detail: detail}, true
	}
	shared := j.st.Header.Traits != nil && j.st.Header.Traits.SharedClient
	flawless := len(r.Violations)+len(r.Findings) == 0 && r.Unknown == ""
	return Finding{Class: Unfit, Detail: sharedClient}, shared && (j.st.Faulty || !flawless)
}

// blameOverdue makes a finding of a story that did not happen because the lock ignores its context.
func (j *Judge) blameOverdue(r *Report) {
	if t := j.st.Header.Traits; t != nil && t.Overdue > 0 && r.Story.Code == required.NoTimeout {
		detail := "the acquire does not give up in time; in a run without faults, one returned " + span(t.Overdue) + " after " + j.st.Header.Terms().HadEnded
		r.Findings = append(r.Findings, Finding{Class: "blocked", Detail: detail, Call: history.InAcquire})
		r.Story = required.Outcome{}
	}
}

// Undeclared is the class of the finding that a lock has a long lease of its own, and declares
// none, or a far shorter one.
const Undeclared = "undeclared-lease"

// blameUndeclared reports such a lease if the run was scaled to it, and a client died. The
// properties then take the lease for granted, although its unit may be wrong.
func (j *Judge) blameUndeclared(r *Report) {
	h := j.st.Header
	scaled := h.Traits != nil && h.Traits.Fixed && h.Traits.Lease == h.Lease
	died := slices.ContainsFunc(j.st.Clients, func(c *state.Client) bool { return c.Crashed })
	if scaled && died && h.Lease > h.Traits.Longest() {
		detail := "its key lives for " + text.Duration(time.Duration(h.Lease)) + ", and no such lease is declared"
		if declared := time.Duration(h.Traits.Declared); declared > 0 {
			detail = "its key lives for " + text.Duration(time.Duration(h.Lease)) + ", but the declared lease is " + text.Duration(declared)
		}
		r.Findings = append(r.Findings, Finding{Class: Undeclared, Detail: detail})
	}
}
