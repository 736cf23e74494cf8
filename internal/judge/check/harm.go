package check

import "slices"

// Harm is what a violation means for the users of a lock. Reports lead with it.
type Harm string

// The harms.
const (
	WrongData Harm = "wrong data"
	TwoInside Harm = "two inside"
	LockedOut Harm = "locked out"
	OtherFlaw Harm = "other flaw" // a violation that is none of the three, such as a leak
	OK        Harm = "ok"
)

// Harms lists the harms, the worst first.
var Harms = []Harm{WrongData, TwoInside, LockedOut, OtherFlaw, OK}

// String returns the words that people read. The value of [TwoInside] differs from them,
// because stored results and the scripts that read them rely on it.
func (h Harm) String() string {
	if h == TwoInside {
		return "two holders"
	}
	return string(h)
}

// Compare orders harms, the worst first.
func (h Harm) Compare(other Harm) int {
	return slices.Index(Harms, h) - slices.Index(Harms, other)
}

// HarmOf returns the harm that a violation of the named property proves. A foreign
// release often lets two clients in, but only an overlap proves that it did.
func HarmOf(property string) Harm {
	switch p, _ := Lookup(property); {
	case p.Severity == Corruption:
		return WrongData
	case p.Name == overlapProperty.Name:
		return TwoInside
	case p.Severity == Blockage, p.Severity == Delay:
		return LockedOut
	}
	return OtherFlaw
}
