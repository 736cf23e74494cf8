package attempt

import (
	"regexp"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// This file classifies the texts of Redis's errors. No other part of the judge reads them.

// LacksScript selects the events that say that Redis did not know a script.
var LacksScript = Where("lacks a script", func(e *Event) bool {
	return e.Detail == "NOSCRIPT" || (e.Kind == history.Errored && strings.HasPrefix(e.Text, "NOSCRIPT"))
})

// IsDenial selects the errors by which an ACL denied a command, or a call inside a script.
var IsDenial = Where("denied by an ACL", func(e *Event) bool {
	return strings.HasPrefix(e.Text, "NOPERM") || strings.Contains(e.Text, "ACL failure")
}, history.Errored)

// IsDenialInScript selects the errors by which an ACL denied a call inside a script.
var IsDenialInScript = Where("denied in a script", func(e *Event) bool {
	return IsDenial.Match(e) && strings.Contains(e.Text, "script")
}, history.Errored)

// NotAnInteger selects the errors by which Redis rejected a number, and the failed acquires that quote one.
var NotAnInteger = Where("not an integer", func(e *Event) bool {
	return strings.Contains(e.Text, "not an integer")
}, history.Errored, history.Refused)

// QuotesGenericError selects the failed acquires that quote an error with the code ERR, which has no class of its own.
var QuotesGenericError = Where("quotes ERR", func(e *Event) bool { return strings.Contains(e.Text, "ERR ") }, history.Refused)

// SlotError matches a Cluster's refusal of keys in different slots, and that of a client which checks them itself.
var SlotError = regexp.MustCompile(`\bsame (key |hash ?)?slot\b`)

// MixesSlots selects those errors, and the failed calls and exceptions that quote one.
var MixesSlots = Where("mixes slots", func(e *Event) bool {
	return strings.Contains(e.Text, "slot") && SlotError.MatchString(e.Text)
}, history.Errored, history.Refused, history.Released, history.Raised)

// HasWrongType selects the errors by which Redis itself said that a key holds another kind of value.
var HasWrongType = Where("wrong type", func(e *Event) bool {
	return strings.Contains(e.Text, "WRONGTYPE") && !e.Hits().Any()
}, history.Errored)
