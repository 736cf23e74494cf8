package engine

import (
	"fmt"
	"maps"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// LeftInRedis returns the event for a key without an expiry, or for a subscription, and notes it for [Survey].Left. size
// counts the key's entries, or the subscribers. given is the key of the run's lock.
func (r *Recorder) LeftInRedis(thing, name string, size int, given string) history.Event {
	name = history.KeyText(name)
	said, unit := "key "+name+" is left without expiry", "entries"
	if thing == history.LeftSubscription {
		said, unit = "subscription to "+name+" is still there", "subscribers"
	}
	if size > 1 {
		said += fmt.Sprintf(", with %d %s", size, unit)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.left == nil {
		r.left = map[string]int{}
	}
	r.left[strings.ReplaceAll(name, given, history.GivenKey)] = size
	return history.NewResidue(thing, said)
}

// Left returns [Survey].Left.
func (r *Recorder) Left() map[string]int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.left)
}
