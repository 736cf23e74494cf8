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

// NoneApplies is the reason of an unknown cell if no scenario of the test applies to its lock.
const NoneApplies = "no scenario applies, so nothing was tested"
