package history

import (
	"slices"
)

// Same reports whether two runs of one seed agree in this event. The wording of an error
// does not count, as it may quote a random token that looks like a word.
func (e Event) Same(other Event) bool {
	if e.Kind != Finding && e.Kind != Residue {
		e.Text, other.Text = "", ""
	}
	return e == other
}

// Values returns copies of the events without their sites, key names and error replies, or nil if there are none.
func Values(events []*Event) (all []Event) {
	all = slices.Grow(all, len(events))
	for _, e := range events {
		all = append(all, *e)
		last := &all[len(all)-1]
		last.Site, last.Thrown, last.KeyName, last.ErrorText = nil, nil, "", ""
	}
	return all
}
