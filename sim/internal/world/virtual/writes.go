package virtual

import (
	"slices"
	"strings"
	"sync"
)

// This file finds the polls that write beside the lock's key. They may keep a place in a queue, so they are not skipped.

// writes notes a command that may change data. The observers report what happens to the lock's keys.
func (s *redisServer) writes(name string, args []string) {
	besideLock := len(args) == 0 || !slices.Contains(s.keys, args[0])
	if besideLock && s.links() && !s.serving.Load().IsOfService() && !s.draft.explains(name, args) {
		s.recorder.Rests.Wrote()
	}
}

// draft follows a key that is set and removed again, as by a try that prepares a private key and renames it.
// Such a try leaves nothing behind.
type draft struct {
	mu     sync.Mutex
	key    string // the latest that was set
	stands bool
}

// explains reports whether a write makes or removes a draft. A key that stays shows with the next write.
func (d *draft) explains(name string, args []string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	switch strings.ToLower(name) {
	case "set":
		earlierStands := d.stands
		d.key, d.stands = args[0], true
		return !earlierStands
	case "renamenx": // it fails in a futile try
		return args[0] == d.key
	case "del", "unlink":
		isRemoval := len(args) == 1 && args[0] == d.key
		d.stands = d.stands && !isRemoval
		return isRemoval
	}
	return false
}
