// Package lockinfo describes a lock under test as plain data, and knows the defects that it accepts.
//
// Verdicts, searches and reports need nothing else of a lock.
package lockinfo

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/scenarios"
)

// Lock is a strategy without its functions. A field without a comment is a copy of the strategy's.
type Lock struct {
	Name, Summary string
	Accept        []string
	Like          string
	Inherited     []string // the defects that the lock accepts because Like names another user's lock

	Keys       int  // the number of Redis keys that hold the lock
	HasHolders bool // the strategy has Holders
	OwnServer  bool // the strategy has Serve
	Spec       bool // the lock is a lock spec or a preset

	Design // known only of a built-in lock

	Permits       int
	Quorum        bool
	BySections    bool
	ShutsDown     bool
	SilentRelease bool
	Claim         bool
	UntilExit     bool
	Processes     bool `json:"-"`

	Lease            time.Duration `json:"-"`
	MaxHold, MaxWork time.Duration
	Thresholds       Thresholds `json:"-"`
}

// Worker is the name of a worker's lock, unless the user gives another.
const Worker = "worker"

// IsPath reports whether a lock's name is the path of a file: a lock spec, or an adapter in Python, Node or Java.
func IsPath(name string) bool { return IsSpecPath(name) || history.LanguageOf(name) != "" }

// IsSpecPath reports whether a lock's name is the path of a lock spec.
func IsSpecPath(name string) bool {
	return slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(filepath.Ext(name)))
}

// Keyed reports whether the key or Holders identifies the holder.
func (l Lock) Keyed() bool {
	keyNamesHolder := !l.BySections && !l.OwnServer
	return l.Permits <= 1 && (keyNamesHolder || l.HasHolders)
}

// HasShim reports whether each client is a simulated process, and no goroutine in the bubble.
func (l Lock) HasShim() bool { return l.Processes || history.LanguageOf(l.Name) != "" }

// OwnLease returns the lease that the lock declares, or else its fixed TTL. It is 0 if neither is known. t may be nil.
func (l Lock) OwnLease(t *history.Traits) time.Duration { return cmp.Or(l.Lease, t.FixedLease()) }

// Releases reports whether a holder gives the lock back.
func (l Lock) Releases() bool { return !l.Claim && !l.UntilExit }

// HidesHolders reports whether no lock's key identifies the holders among such clients. A key cannot
// name all readers.
func HidesHolders(c scenarios.Client) bool { return c.Readers > 0 }

// Describe records in a history's header how to judge the lock.
func (l Lock) Describe(h *history.Header) {
	h.BySections, h.Told = !l.Keyed(), l.Keyed() && l.HasHolders
	h.SilentRelease, h.Claim, h.OwnServer = l.SilentRelease, !l.Releases(), l.OwnServer
	if l.Keys > 1 {
		h.Parts = l.Keys
	}
	if l.Permits > 1 {
		h.Permits = l.Permits
	}
}

// NotJudged lists the properties that cannot be judged for this lock in a scenario.
func (l Lock) NotJudged(sc *scenarios.Scenario, live bool) []string {
	if HidesHolders(sc.Client) {
		l.BySections, l.HasHolders = true, false
	}
	h := history.Header{Version: history.FormatVersion}
	if live {
		h.Mode = history.Live
	}
	l.Describe(&h)
	return check.NotJudged(h)
}

// Same reports whether two names mean one lock. A path has many spellings.
func Same(a, b string) bool { return a == b || IsPath(a) && text.SamePath(a, b) }

// Expected returns what a scenario expects of a lock, and whether it names that lock.
func Expected(sc *scenarios.Scenario, lock string) (map[string]scenarios.Expectation, bool) {
	for name, expected := range sc.Expect {
		if Same(lock, name) {
			return expected, true
		}
	}
	return nil, false
}

// CheckExpect fails if a scenario's expect names a lock that is not known, or one lock twice.
func CheckExpect(sc *scenarios.Scenario, known []string) error {
	named := sc.Strategies()
	for i, name := range named {
		isSame := func(other string) bool { return Same(name, other) }
		if first := slices.IndexFunc(named, isSame); first < i {
			return fmt.Errorf("%s: in expect, %s and %s are the same lock; join their entries", sc.File, named[first], name)
		}
		if !slices.Contains(known, name) && slices.ContainsFunc(known, isSame) {
			known = append(slices.Clip(known), name)
		}
	}
	return sc.CheckStrategies(known)
}
