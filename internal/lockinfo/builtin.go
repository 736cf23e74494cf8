package lockinfo

import (
	"slices"

	"github.com/lockchaos/simrun/internal/builtin"
)

// Design says how a built-in lock works.
type Design = builtin.Design

// lookup returns the zero value for a user's lock.
func lookup(name string) builtin.Lock {
	if i := slices.IndexFunc(builtin.Locks, func(b builtin.Lock) bool { return b.Name == name }); i >= 0 {
		return builtin.Locks[i]
	}
	return builtin.Lock{}
}

// IsBuiltin reports whether the lock comes with simrun.
func IsBuiltin(name string) bool { return lookup(name).Name != "" }

// DesignOf returns the design of a built-in lock, for results, which store only its name. It is zero for other locks.
func DesignOf(name string) Design { return lookup(name).Design }

// Ladder names the reference locks, the simplest first.
func Ladder() (names []string) {
	for _, b := range builtin.Locks {
		if b.InLadder {
			names = append(names, b.Name)
		}
	}
	return names
}

// DefectsLike lists the defects that a lock accepts if its Like names a lock of the ladder.
func DefectsLike(name string) []string {
	if b := lookup(name); b.InLadder {
		return b.Defects
	}
	return nil
}

// InComparison returns a built-in lock that accepts the defects which belong to its design.
func (l Lock) InComparison() Lock {
	l.Inherited = lookup(l.Name).Defects
	return l
}

// Recommendable names the reference locks among which simrun choose picks, the simplest first.
func Recommendable() (names []string) {
	for _, b := range builtin.Locks {
		if b.Constructor != "" {
			names = append(names, b.Name)
		}
	}
	return names
}
