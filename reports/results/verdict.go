package results

import (
	"fmt"
	"slices"
)

// Verdict is pass, fail or unknown. The zero value is unknown: a missing verdict
// must never read as a pass.
type Verdict uint8

// The verdicts. [Verdict.Worse] ranks them pass < unknown < fail.
const (
	Unknown Verdict = iota
	Pass
	Fail
)

var words = []string{Unknown: "unknown", Pass: "pass", Fail: "fail"}

// String returns "pass", "fail" or "unknown".
func (v Verdict) String() string { return words[v] }

// MarshalText writes the verdict's word.
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText reads a verdict's word.
func (v *Verdict) UnmarshalText(b []byte) error {
	i := slices.Index(words, string(b))
	if i < 0 {
		return fmt.Errorf("verdict %q: want pass, fail or unknown", b)
	}
	*v = Verdict(i)
	return nil
}

// Worse returns the verdict of a whole whose parts have the verdicts v and w.
func (v Verdict) Worse(w Verdict) Verdict {
	switch {
	case v == Fail || w == Fail:
		return Fail
	case v == Unknown || w == Unknown:
		return Unknown
	default:
		return Pass
	}
}

// Guarantee says whether a lock kept its promises, regardless of expectations.
type Guarantee string

// The guarantees.
const (
	Holds         Guarantee = "holds"
	Broken        Guarantee = "broken"         // a run breached a property, or the lock misbehaved as a program
	Unclear       Guarantee = "unknown"        // a run was too little evidence, or the story never happened
	NotApplicable Guarantee = "does-not-apply" // the story cannot happen to this lock
)

// Expectation says whether a cell is as the scenario expects.
type Expectation string

// The expectations.
const (
	AsExpected Expectation = "as-expected"
	Changed    Expectation = "changed"
	NotAsked   Expectation = "not-asked" // nothing is expected, or the evidence is too thin
)

// Why no rung of the ladder avoids a harm.
const (
	InherentInLeases  = "inherent to leases: only the fence prevents the harm"
	InherentButFenced = "inherent to leases: the fence keeps it from doing harm" // for a lock with fencing tokens
	NoLockHolds       = "no lock on this Redis holds"
)

// InherentCode identifies such a reason.
type InherentCode string

// The codes of those reasons.
const (
	FencingHelps  InherentCode = "fencing-helps"  // [InherentInLeases]
	FencingHelped InherentCode = "fencing-helped" // [InherentButFenced]
	NothingHelps  InherentCode = "nothing-helps"  // [NoLockHolds]
)

// NoneApplies is the reason of the unknown verdict that [Results.RequireTested] gives.
const NoneApplies = "no scenario applies, so nothing was tested"

// RequireTested turns a pass into unknown if no scenario applies to any lock, or to one of
// the named locks. Call it on the results of a whole run, not on a part.
func (r *Results) RequireTested(locks ...string) {
	tested := map[string]bool{}
	for _, sc := range r.Scenarios {
		for _, s := range sc.Strategies {
			if s.Guarantee != NotApplicable || s.wasHeldToExpectations() {
				tested[s.Name] = true
			}
		}
	}
	for i := range r.Scenarios {
		sc := &r.Scenarios[i]
		for j := range sc.Strategies {
			s := &sc.Strategies[j]
			if s.Verdict == Pass && !tested[s.Name] && (len(tested) == 0 || slices.Contains(locks, s.Name)) {
				s.Verdict, s.Expectation, s.UnknownReason = Unknown, NotAsked, NoneApplies
				sc.Verdict, r.Verdict = sc.Verdict.Worse(Unknown), r.Verdict.Worse(Unknown)
			}
		}
	}
}

// wasHeldToExpectations reports whether the scenario names the lock, and some run had the required
// events. A scenario with several servers can expect something of a single-server lock.
func (s Strategy) wasHeldToExpectations() bool {
	return len(s.Expected) > 0 && s.HeldTo == "" && s.MissedRuns < s.Runs
}
