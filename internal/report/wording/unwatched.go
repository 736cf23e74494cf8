package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
)

// WithheldText returns what stands in place of a cell's findings, or "" unless all are withheld.
func WithheldText(cell results.Strategy) string {
	if !cell.Withheld || cell.Verdict != results.Unknown || cell.Probed == nil || cell.Probed.Unwatched == nil {
		return ""
	}
	keys := *cell.Probed.Unwatched
	change, code := formOf(cell.Name, false).keyChange(keys)
	return "unknown, which does not pass: " + keys.Reason() + ".\n" + text.Capital(change) + cmp.Or(text.Prefixed(":\n"+CodeIndent, code), ".")
}

// keyNote says the same beside findings.
func (form lockForm) keyNote(keys history.UnwatchedKeys) string {
	change, code := form.keyChange(keys)
	if code != "" {
		change += ": `" + code + "`"
	}
	return keys.Reason() + "; " + change
}

// keyChange returns the change to the adapter that lets simrun watch a lock with several keys.
func (form lockForm) keyChange(u history.UnwatchedKeys) (change, code string) {
	if u.OfClaim {
		return "claim each period by a key of its own, with SET NX and an expiry", ""
	}
	if setting := form.watchesSetting(u.Keys); setting != "" && !u.PerRequest {
		return "to watch them together, add to " + form.place, setting
	}
	return "in the test, let every request lock " + form.key + " alone, with no ID in the key; the work and its records keep their IDs", ""
}

// watchesSetting returns the setting that names these keys, or "" if the form cannot express them.
func (form lockForm) watchesSetting(keys []string) string {
	const placeholder = "KEY" // an adapter cannot escape it
	literal := func(key string) string { return strconv.Quote(strings.ReplaceAll(key, history.GivenKey, placeholder)) }
	switch {
	case form == goStrategy:
		literal = goKeyExpression
	case form.watches == "", slices.ContainsFunc(keys, func(key string) bool { return strings.Contains(key, placeholder) }):
		return ""
	}
	return fmt.Sprintf(form.watches, strings.Join(Map(keys, literal), ", "))
}

func goKeyExpression(key string) string {
	var terms []string
	for i, part := range strings.Split(key, history.GivenKey) {
		if i > 0 {
			terms = append(terms, "key")
		}
		if part != "" {
			terms = append(terms, strconv.Quote(part))
		}
	}
	return strings.Join(terms, " + ")
}
