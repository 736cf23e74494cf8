package keyobserver

import (
	"regexp"
	"slices"
)

// series recognizes a release that hands the key to a waiter, as package lock's can. It maps the
// NAME of ids of the form NAME#NUMBER to the client that took the key with them, or to "" if several did.
type series map[string]string

// lockID matches only the ids of package lock. In another lock, a new number may be a renewal, and
// the name may be a mode that all clients use.
var lockID = regexp.MustCompile(`^((?:[^#]*:)?[0-9a-f]{26})#[0-9]+$`)

// seriesOf returns the NAME of the key's only entry, or "".
func seriesOf(s State) string {
	if len(s.Entries) != 1 {
		return ""
	}
	if match := lockID.FindStringSubmatch(s.Entries[0]); match != nil {
		return match[1]
	}
	return ""
}

// learn records that client has taken the key.
func (s series) learn(now State, client string) {
	name := seriesOf(now)
	if name == "" || client == "" {
		return
	}
	if earlier, known := s[name]; known && earlier != client {
		client = ""
	}
	s[name] = client
}

// heir returns the client whose id has replaced the id in was, or "".
func (s series) heir(was, now State) string {
	if !now.There || slices.Equal(was.Entries, now.Entries) || seriesOf(was) == "" {
		return ""
	}
	return s[seriesOf(now)]
}
