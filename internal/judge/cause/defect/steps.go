package defect

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// The steps that several fixes have.
const (
	sendMilliseconds = "send it in whole milliseconds with PX or PEXPIRE, in the acquire and in each renewal"
	stopByTimer      = "{stop by timer} at 90 % of the lease, counted from before you sent the last successful acquire or renewal"
	compareClock     = "{compare clock}"
)

// The conditions that several fixes have. Redis Cluster hashes only the first {…} of a name, so these names are
// in the key's slot whether or not the key has a hash tag of its own.
const (
	outlastWork   = "the lease must outlast your longest work, unless you renew it"
	counterInSlot = "in a cluster, name the counter <key>:{<key>}:fence; if the counter is new, start it above any earlier token, and " + rule.StopOldCode
	readersInSlot = "in a cluster, name the readers' key <key>:{<key>}:readers; an old writer sees no reader in a new key or format, so then " + rule.StopOldCode
)

// appendToken is the condition of each fix that asks for a random token.
const appendToken = "if other code reads the key's value, append the token to that value, and let that code cut it off"

// readsValue is the condition of each fix that changes the key's value.
const readsValue = "if the old code reads a time from the key's value, it may take a new value for expired; then " + rule.StopOldCode

// warnOfNewValue comes first in each fix that stores another token, if the lock may keep its deadline in the value.
func warnOfNewValue(s rule.Setup) string {
	if t := s.Traits; t.TakesOver || t.PassesKey || t.OwnClock {
		return readsValue
	}
	return ""
}

// declareCap is the alternative for a lock that may end each hold on purpose.
func declareCap(s rule.Setup) string {
	hold := time.Duration(s.Traits.Cap.Hold)
	if s.Cap == nil || hold == 0 || hold < s.MaxWork || s.Traits.Cap.Meant {
		return ""
	}
	return "if each hold is meant to end after " + text.Duration(hold) + ", " + s.Cap(hold)
}

// raiseCap comes first for a lock whose probe has shown a cap below the declared work.
func raiseCap(s rule.Setup) string {
	if hold := time.Duration(s.Traits.Cap.Hold); hold == 0 || hold >= s.MaxWork {
		return ""
	}
	return "if the lock ends each hold on purpose, raise that cap above your longest work of " + text.Duration(s.MaxWork)
}
