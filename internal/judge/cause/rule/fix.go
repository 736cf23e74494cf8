package rule

import (
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
)

// Fix is all that simrun advises about a defect or a limit. Its texts may have the braces of language.go.
// The sound locks in examples/forms and examples/testing follow each fix.
type Fix struct {
	// Summary says in one line what must happen. It is true in each language, and for a library's caller too.
	Summary string
	Steps   []string // how to do that, with all bounds and margins
	GoSteps []string // replace Steps in Go, if braces are not enough
	// SpecStep replaces Steps in a lock spec, if a spec can have the defect. Each line of YAML to write
	// stands in backquotes.
	SpecStep  string
	Condition string // what else must be true, or the fix does harm
	By        Role   // who can take the steps

	FencedSummary string // replaces a limit's advice to use fencing tokens, for a lock that has them
	CappedSummary string // replaces a limit's advice to get a cap, for a lock that has one
	Edits         []Edit // that may apply the fix to a lock spec, the smallest first
	// First returns what to declare or to check before the fix, or "".
	First func(Setup) string
	// Instead returns what to declare or accept if the lock only seems to have the defect, or has it by design,
	// or else "". A declaration turns checks off, so the probe must have seen that the lock is of that kind.
	Instead func(Setup) string
}

// Role says who can apply a fix.
type Role int

// The roles.
const (
	Caller Role = iota // anybody, also around the calls of a library
	Author             // only who writes the lock's commands
)

// HungHolder is the condition of each fix that adds renewals.
const HungHolder = "a holder that hangs then keeps the lock for ever, so give the work a timeout"

// StopOldCode ends the condition of each fix after which old and new code no longer keep each other out.
const StopOldCode = "stop all old processes before the first new one starts"

// RenamedKey is the condition of each fix that gives a lock another key.
const RenamedKey = "old and new code then lock different keys, so " + StopOldCode

// Setup is what [Fix].First and Instead know of a lock. The settings are in the words of the user's test, and are
// empty if that kind of test lacks them.
type Setup struct {
	Traits history.Traits
	Live   bool

	MaxWork time.Duration // as declared, or 0
	LockOut time.Duration // the longest that the defect has caused
	Wait    time.Duration // the threshold, or 0

	NeedsNoFault bool // its proof has none

	Accept           string // the defect, and those that come with it
	RoundUp          string // the lease in whole seconds
	SilentRelease    string
	Claim            string
	Cap, Work, Lease func(time.Duration) string
}

// Suggest returns a condition and its setting, if the probe has seen a reason and the test has that setting.
func (Setup) Suggest(seen bool, condition, setting string) string {
	if !seen || setting == "" {
		return ""
	}
	return condition + setting
}

// Misses ends the advice of a lease. It is "" unless that lease cannot meet the threshold wait.
func (s Setup) Misses(lease time.Duration) string {
	if s.Wait == 0 || lease < s.Wait {
		return ""
	}
	return "; after a crash, others wait for that lease, so it cannot meet your threshold wait of " + text.Duration(s.Wait) +
		": raise that too, or renew a shorter lease"
}

// Advice is a fix in the terms of one lock.
type Advice struct {
	Summary   string
	Steps     []string
	Condition string
	Example   string // the name under which "simrun explain" prints code that follows the steps, or ""
}

// String returns the advice as one text, without its example.
func (a Advice) String() string {
	said := a.Summary
	if len(a.Steps) > 0 {
		said += ": " + strings.Join(a.Steps, "; ")
	}
	if a.Condition != "" {
		said += ". " + text.Capital(a.Condition)
	}
	return said
}

// IsLong reports whether a reader needs code to copy.
func (a Advice) IsLong() bool { return len(a.Steps) >= 3 }
