//go:build ci

package secondopinion

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// exception is a kind of history about which the two are meant to disagree.
type exception struct {
	name     string
	question string
	ours     bool // package check sees the breach, not porcupine
	applies  func([]history.Event) bool
}

// exceptions has each with its reason.
var exceptions = []exception{
	// A lock may remove its client's key although the client has not called Release: at the
	// cap of its renewals, or in one of several releases of a lock entered several deep.
	// In the model only Release frees the lock, so whoever gets it next gets it too early.
	// Package check blames no release for it, as nobody took anything from the client; if
	// harm follows, it shows as overlap or late-notice.
	{"the lock let go by itself", "lease", false, letGo},
	// Threads share a key, so the history does not say whose it was when it vanished. The model
	// misses that loss, and package check does not judge these properties.
	{"a key without an owner was lost", "lease", false, lostUnowned},
	// The model grants the lock to one thread at a time. Package check does not judge these
	// properties among threads, and reports the same breach as overlap.
	{"two threads of one process were inside", "lease", false, threadsOverlapped},
	// A client enters without the key, which is that of another one that does not hold by it:
	// its release is on its way, and may have freed the lock already, or it never heard that
	// it was granted the lock. Package check does not take that for no-lease, and waits for
	// harm, which shows as overlap. In the model the client has the lock from then on, and
	// the next one that is granted it gets it too early.
	{"entered on a key that nobody held by", "lease", false, enteredOnIdleKey},
	// The same client's release succeeds, and until then nobody else was granted the lock:
	// what it was told is wrong, but no client could tell.
	{"released a key that it never had", "lease", true, enteredOnIdleKey},
	// A client enters without a key, and nobody is granted the lock before it gives it up: it
	// was alone by chance. Redis never held a key for it, and package check knows.
	{"had no key, and was alone", "lease", true, enteredWithoutKey},
	// The key never existed, so the lock may use another one. Package check does not judge these
	// properties then, and reports two holders as overlap.
	{"nobody ever had the key", "lease", false, neverLocked},
	// A client removed the key of another, and no client was told anything that is not so:
	// the culprit's release failed or was never answered, and nobody got the lock before the
	// victim gave it up. Redis saw it, and so does package check.
	{"a foreign release that no client could see", "lease", true, removedAnothers},
	// A client hears late that it has the lock, and enters after the next holder. The model goes by
	// who entered. Package check goes by their fencing tokens, which stop the client from writing.
	{"read with an outdated fencing token", "order", false, readOutdated},
	// Without tokens, the same client notices its loss and rolls back before the key's owner writes.
	{"entered on a late grant, and rolled back", "order", false, withdrew},
}

// withdrew reports whether a client entered while another had the key, and then noticed.
func withdrew(events []history.Event) bool {
	owner, late := "", map[string]bool{}
	for _, e := range events {
		switch e.Kind {
		case history.Locked:
			owner = e.Client
		case history.Entered:
			late[e.Client] = owner != e.Client
		case history.Noticed:
			if late[e.Client] {
				return true
			}
		}
	}
	return false
}

func readOutdated(events []history.Event) bool {
	newest := int64(0)
	for _, e := range events {
		if e.Kind == history.Acquired {
			newest = max(newest, e.Fence)
		}
		if e.Kind == history.Read && e.Fence > 0 && e.Fence < newest {
			return true
		}
	}
	return false
}

// letGo reports whether an owner's own command removed its key outside of Release.
func letGo(events []history.Event) bool {
	releasing := map[string]bool{}
	for _, e := range events {
		switch e.Kind {
		case history.Releasing:
			releasing[e.Client] = true
		case history.Released:
			releasing[e.Client] = false
		case history.Unlocked:
			if e.Client != "" && e.Client == e.Owner && !releasing[e.Client] {
				return true
			}
		}
	}
	return false
}

// enteredOnIdleKey reports whether a client entered while the key was that of another one
// that had no lease, or was releasing it.
func enteredOnIdleKey(events []history.Event) bool {
	owner, holds := "", map[string]bool{}
	for _, e := range events {
		switch e.Kind {
		case history.Acquired:
			holds[e.Client] = true
		case history.Releasing, history.Crashed:
			holds[e.Client] = false
		case history.Locked:
			owner = e.Client
		case history.Unlocked, history.Expired:
			owner = ""
		case history.Entered:
			if owner != "" && owner != e.Client && !holds[owner] {
				return true
			}
		}
	}
	return false
}

// enteredWithoutKey reports whether a client entered although no key came to be for it
// since it asked, and there was none.
func enteredWithoutKey(events []history.Event) bool {
	owner, granted := "", map[string]bool{}
	for _, e := range events {
		switch e.Kind {
		case history.Waiting:
			granted[e.Client] = false
		case history.Locked:
			owner, granted[e.Client] = e.Client, true
		case history.Unlocked, history.Expired:
			owner = ""
		case history.Entered:
			if owner == "" && !granted[e.Client] {
				return true
			}
		}
	}
	return false
}

func neverLocked(events []history.Event) bool {
	return !slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == history.Locked })
}

func removedAnothers(events []history.Event) bool {
	for _, e := range events {
		if e.Kind == history.Unlocked && e.Client != "" && e.Owner != "" && e.Client != e.Owner {
			return true
		}
	}
	return false
}

// threadsOverlapped reports whether a thread, such as A.1, entered while another of its process was inside.
func threadsOverlapped(events []history.Event) bool {
	inside := map[string]int{} // by process
	for _, e := range events {
		process, _, isThread := strings.Cut(e.Client, ".")
		switch {
		case !isThread:
		case e.Kind == history.Entered:
			if inside[process]++; inside[process] > 1 {
				return true
			}
		case e.Kind == history.Left, e.Kind == history.Crashed:
			inside[process] = 0
		}
	}
	return false
}

func lostUnowned(events []history.Event) bool {
	return slices.ContainsFunc(events, func(e history.Event) bool { return e.Kind == history.Changed && e.Client == "" })
}
