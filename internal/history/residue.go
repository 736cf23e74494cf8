package history

import "strings"

// The Detail of a [Residue]. The first line of its Text describes the thing, and a stack may follow.
const (
	LeftGoroutine    = "goroutine"
	LeftKey          = "key"      // one without expiry
	LeftRenewals     = "renewals" // only in a violation, because the history has their commands
	LeftSubscription = "subscription"
)

// NewResidue returns the event for a thing that a run has left behind.
func NewResidue(thing, description string) Event {
	return Event{Kind: Residue, Detail: thing, Text: description}
}

// Leftover returns the description and the stack of a [Residue].
func (e *Event) Leftover() (description, stack string) {
	description, stack, _ = strings.Cut(e.Text, "\n\n")
	if description == "" {
		return e.Detail, stack
	}
	return description, stack
}
