// Package kit has the locks that simrun's own tests run: sound ones, and the same with planted mistakes.
//
// Most names have the form STYLE/CHANGE+CHANGE, such as "third/plain-delete". The style is one of
// [Styles]. A change is one of [Mistakes] or [Habits], an entry of variants.go or fixes.go, or a declaration such as lease=2s.
// Locks of another structure have a name of their own; see [Lock].
package kit

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
	"github.com/lockchaos/simrun/sim/internal/suites/kit/subtle"
	"github.com/lockchaos/simrun/sim/simtest"
)

var namedLocks = sync.OnceValue(func() map[string]simtest.Strategy {
	all := map[string]simtest.Strategy{}
	for _, some := range []map[string]simtest.Strategy{
		formLocks(), subtle.Locks(), readWriteLocks(), closingLocks(), startingLocks(), neighbourLocks(), sharedLocks(), semaphores(), takeOvers(),
		setupLocks(), pollers(), LongWaiters(), stateSharers(), everydayLocks(), callerLocks(), failureLocks(), lossLocks(), misnamedLocks(), lookalikes(),
		DecidingSteps(), requestLocks(), queueLocks(), originLocks(), quorumLocks(), designLocks(), strainedLocks(), OwnTimeouts(), HandlersWithKeys(),
		overstatedLocks(), Breakers(),
	} {
		maps.Copy(all, some)
	}
	return all
})

// Lock returns the lock with a name. It panics if there is none.
func Lock(name string) strategy.Strategy { return strategy.Of(Public(name)) }

// Public is [Lock] for the public API.
func Public(name string) simtest.Strategy {
	s, named := namedLocks()[name]
	if !named {
		s = compose(name)
	}
	s.Name, s.OnRequest = name, true
	return s
}

// Register makes locks known by their names. It skips those that are known already, such as the built-in ones.
func Register(names ...string) {
	for _, name := range names {
		if _, known := strategy.Lookup(name); known {
			continue
		}
		if text, isSpec := specText(name); isSpec {
			RegisterSpec(name, text)
		} else {
			strategy.Register(Lock(name))
		}
	}
}

// RegisterSpec makes a lock spec known by a name. It panics if the spec is not valid.
func RegisterSpec(name string, text []byte) {
	s, err := lockspec.Parse(name, text)
	if err != nil {
		panic(err)
	}
	s.OnRequest = true
	strategy.RegisterSpec(s)
}

// compose builds the lock STYLE/CHANGE+CHANGE. It tells simrun no more than a user would.
func compose(name string) simtest.Strategy {
	styleName, changes, _ := strings.Cut(name, "/")
	s := simtest.Strategy{Keeps: func(key string) []string { return []string{fenceKey(keyAfter(strings.Split(changes, "+"), key))} }}
	var plants, around, last []func(*mutex)
	for change := range strings.SplitSeq(changes, "+") {
		if declare(&s, change) {
			continue
		}
		if m, ok := mistakeNamed(change); ok {
			s.Summary, plants = m.Summary, append(plants, m.plant)
		} else if plant, ok := variants[change]; ok {
			plants = append(plants, plant)
		} else if defect, ok := strings.CutPrefix(change, "fix="); ok && fixes[defect] != nil {
			plants = append(plants, fixes[defect]...)
		} else if habit, ok := habits[change]; ok {
			around = append(around, habit)
		} else if change == "as-handler" {
			last = append(last, asHandler)
		} else {
			panic(fmt.Sprintf("kit: lock %q: %q is no mistake, variant, habit or declaration", name, change))
		}
	}
	return styleNamed(styleName).with(s, slices.Concat(plants, around, last)...)
}

// declare sets a field of the strategy, and reports whether the change is such a declaration.
func declare(s *simtest.Strategy, change string) bool {
	switch key, value, _ := strings.Cut(change, "="); key {
	case "accept":
		s.Accept = append(s.Accept, value)
	case "like":
		s.Like = value
	case "by-sections":
		s.BySections = true
	case "silent-release":
		s.SilentRelease = true
	case "claim":
		s.Claim = true
	case "lease":
		var err error
		s.Lease, err = time.ParseDuration(value)
		return err == nil
	case "max-work":
		var err error
		s.MaxWork, err = time.ParseDuration(value)
		return err == nil
	default:
		return false
	}
	return true
}

// with gives a strategy the lock of this style, with changes.
func (s Style) with(declared simtest.Strategy, plants ...func(*mutex)) simtest.Strategy {
	if s.Renewals > 0 {
		declared.MaxHold = time.Duration(s.Renewals+1) * 3 * time.Second
	}
	if d := s.design; d != nil {
		declared.Permits, declared.Claim = d.permits, d.claim
	}
	declared.New = func(e simtest.Env) (lock.Locker, error) {
		return &s.build(e, func(m *mutex) {
			for _, plant := range plants {
				plant(m)
			}
		}).Methods, nil
	}
	return declared
}

func styleNamed(name string) Style {
	all := slices.Concat(Styles, Designs, otherStyles)
	i := slices.IndexFunc(all, func(s Style) bool { return s.Name == name })
	if i < 0 {
		panic(fmt.Sprintf("kit: there is no lock or style %q", name))
	}
	return all[i]
}

func mistakeNamed(name string) (Mistake, bool) {
	if i := slices.IndexFunc(Mistakes, func(m Mistake) bool { return m.Name == name }); i >= 0 {
		return Mistakes[i], true
	}
	return Mistake{}, false
}

func soundMutex(e simtest.Env) *mutex { return styleNamed("third").build(e, None.plant) }
