// Package builtin lists the locks that come with simrun, as plain data.
package builtin

import "slices"

// Design says how a built-in lock works. Advice on numbers and the notes on a cap depend on it.
type Design struct {
	IsReference   bool // it has the scenario's lease, and the formulas of docs/choosing.md describe it
	Renews        bool
	TakesCap      bool // it stops each holder when the scenario's cap and renew say so
	HasFixedCap   bool // it has a cap that no scenario changes
	DeletesAnyKey bool // its release does not check the owner
	KeepsDeadline bool // it stops its holder by its own clock before the lease ends
	Fences        bool // it gives fencing tokens
}

// Lock describes a lock that comes with simrun.
type Lock struct {
	Name     string
	Extends  string // an earlier lock; a built-in scenario that does not name this one expects the same of both
	InLadder bool
	Design   Design
	Defects  []string // those of its design, and those that cannot make a lock worse than it

	Constructor string // in package lock, if simrun choose may recommend it; such locks stand in the order of their simplicity
}

var (
	likeWatchdog = []string{"no-deadline", "no-margin", "lease-counted-from-reply", "late-grant-trusted", "own-token-trusted"}
	likeToken    = slices.Concat(likeWatchdog, []string{
		"no-renewal", "renewal-stops", "renewal-under-acquire-context", "gives-up-early",
		"loss-not-reported", "renewal-result-ignored", "renewal-retakes-key",
		"release-not-retried", "acquire-not-idempotent", "lease-rounded-down",
	})
	likeNaive = slices.Concat(likeToken, []string{
		"unchecked-release", "check-then-delete", "shared-token", "reused-token", "unchecked-held",
		"release-hides-loss", "release-under-ended-context", "acquire-leaves-key",
	})
	guarded = Design{IsReference: true, Renews: true, KeepsDeadline: true}
	fenced  = Design{IsReference: true, Renews: true, KeepsDeadline: true, Fences: true}
)

// Locks begins with the ladder, the simplest lock first.
var Locks = []Lock{
	{Name: "naive", InLadder: true, Design: Design{IsReference: true, DeletesAnyKey: true}, Defects: likeNaive},
	{Name: "token", Extends: "naive", Constructor: "NewToken", InLadder: true, Design: Design{IsReference: true}, Defects: likeToken},
	{Name: "watchdog", Extends: "token", Constructor: "NewWatchdog", InLadder: true, Design: Design{IsReference: true, Renews: true}, Defects: likeWatchdog},
	{Name: "capped", Extends: "watchdog", Constructor: "NewCapped", InLadder: true, Design: Design{IsReference: true, Renews: true, TakesCap: true}, Defects: likeWatchdog},
	{Name: "guarded", Extends: "watchdog", Constructor: "NewGuarded", InLadder: true, Design: guarded},
	{Name: "fenced", Extends: "guarded", Constructor: "NewFenced", InLadder: true, Design: fenced},
	{Name: "fenced-capped", Extends: "fenced", Constructor: "NewFenced", Design: Design{IsReference: true, Renews: true, TakesCap: true, KeepsDeadline: true, Fences: true}},
	{Name: "fair", Extends: "fenced", Design: fenced},
	{Name: "redlock", Extends: "guarded", Design: guarded},
	{Name: "published/capped", Extends: "capped", Design: Design{Renews: true, HasFixedCap: true, DeletesAnyKey: true}, Defects: slices.Concat(likeWatchdog, []string{
		"acquire-not-idempotent", "early-release", "release-hides-loss", "release-leaves-key", "release-not-retried",
		"renewal-result-ignored", "unchecked-release", "unchecked-renewal",
	})},
	{Name: "published/queue", Extends: "naive", Defects: []string{
		"check-then-delete", "key-leak", "no-expiry", "release-leaves-key", "release-not-retried", "reused-token",
	}},
	{Name: "published/redisson-2.2.12", Extends: "watchdog", Design: Design{Renews: true}, Defects: slices.Concat(likeWatchdog, []string{
		"acquire-not-idempotent", "loss-not-reported", "release-hides-loss", "release-leaves-key", "release-not-retried",
		"renewal-stops", "renews-after-release", "reused-token", "unchecked-renewal",
	})},
}
