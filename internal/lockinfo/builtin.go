package lockinfo

import "slices"

// Design says how a built-in lock works. Advice on numbers and the notes on a cap depend on it.
type Design struct {
	IsReference   bool // it has the scenario's lease, and the formulas of docs/choosing.md describe it
	Renews        bool
	TakesCap      bool // it stops each holder when the scenario's cap and renew say so
	HasFixedCap   bool // it has a cap that no scenario changes
	DeletesAnyKey bool // its release does not check the owner
}

// builtin describes a lock that comes with simrun.
type builtin struct {
	name     string
	inLadder bool
	design   Design
	defects  []string // those of its design, and those that cannot make a lock worse than it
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
	renewing = Design{IsReference: true, Renews: true}
)

// builtins begins with the ladder, the simplest lock first.
var builtins = []builtin{
	{name: "naive", inLadder: true, design: Design{IsReference: true, DeletesAnyKey: true}, defects: likeNaive},
	{name: "token", inLadder: true, design: Design{IsReference: true}, defects: likeToken},
	{name: "watchdog", inLadder: true, design: renewing, defects: likeWatchdog},
	{name: "capped", inLadder: true, design: Design{IsReference: true, Renews: true, TakesCap: true}, defects: likeWatchdog},
	{name: "guarded", inLadder: true, design: renewing},
	{name: "fenced", inLadder: true, design: renewing},
	{name: "fair", design: renewing},
	{name: "redlock", design: renewing},
	{name: "published/capped", design: Design{Renews: true, HasFixedCap: true, DeletesAnyKey: true}, defects: slices.Concat(likeWatchdog, []string{
		"acquire-not-idempotent", "early-release", "release-hides-loss", "release-leaves-key", "release-not-retried",
		"renewal-result-ignored", "unchecked-release", "unchecked-renewal",
	})},
	{name: "published/queue", defects: []string{
		"check-then-delete", "key-leak", "no-expiry", "release-leaves-key", "release-not-retried", "reused-token",
	}},
	{name: "published/redisson-2.2.12", design: Design{Renews: true}, defects: slices.Concat(likeWatchdog, []string{
		"acquire-not-idempotent", "loss-not-reported", "release-hides-loss", "release-leaves-key", "release-not-retried",
		"renewal-stops", "renews-after-release", "reused-token", "unchecked-renewal",
	})},
}

// lookup returns the zero builtin for a user's lock.
func lookup(name string) builtin {
	if i := slices.IndexFunc(builtins, func(b builtin) bool { return b.name == name }); i >= 0 {
		return builtins[i]
	}
	return builtin{}
}

// IsBuiltin reports whether the lock comes with simrun.
func IsBuiltin(name string) bool { return lookup(name).name != "" }

// DesignOf returns the design of a built-in lock, for results, which store only its name. It is zero for other locks.
func DesignOf(name string) Design { return lookup(name).design }

// Ladder names the reference locks, the simplest first.
func Ladder() (names []string) {
	for _, b := range builtins {
		if b.inLadder {
			names = append(names, b.name)
		}
	}
	return names
}

// DefectsLike lists the defects that a lock accepts if its Like names a lock of the ladder.
func DefectsLike(name string) []string {
	if b := lookup(name); b.inLadder {
		return b.defects
	}
	return nil
}

// InComparison returns a built-in lock that accepts the defects which belong to its design.
func (l Lock) InComparison() Lock {
	l.Inherited = lookup(l.Name).defects
	return l
}
