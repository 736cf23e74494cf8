// Package rule has what the entries of packages defect and limit are made of.
package rule

import (
	"reflect"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause/question"
)

// Kind says who is to blame.
type Kind string

// The kinds of cause.
const (
	Defect      Kind = "defect"      // the lock's author can repair it
	Limit       Kind = "limit"       // a limit of all leases, a trade-off, or the caller's mistake
	Unexplained Kind = "unexplained" // no entry matches; it fails as a defect does
)

// Entry is one defect or limit, with all that simrun knows of it.
type Entry struct {
	Name     string // users accept a defect by this name, so it never changes
	Kind     Kind   // the catalogue sets it from the entry's package
	Mistake  string // for a defect: what the code does wrong, as a clause such as "the release deletes the key without checking its owner"
	Harm     string // what happens, and when
	Evidence string // how a history shows it

	ForeignMistake string // Mistake for other languages, if that names a part of Go

	Fix Fix // for a limit, what helps

	// Minor marks a defect that costs one lease of waiting after a failed request, needs a reply as slow as
	// the lease, or only withholds news. Users accept these by one word, so no other defect may become minor.
	Minor bool
	// Omission marks a feature that a simple lock lacks on purpose. Reports put a mistake before it.
	Omission bool
	// AtCaller marks a defect that any caller on the way can cause, as by dropping an error. If a library
	// sent the request, the finding stands at the user's call.
	AtCaller bool
	// AdmitsAll marks a defect that can let every client in at once, so that none ever waits.
	AdmitsAll bool
	// Cures names the defects that the fix removes too. CuresAtLine names those that it removes if they stand
	// only at its lines. A report makes one finding of them. Each pair needs a lock in TestEachCureIsShown.
	Cures, CuresAtLine []string
	Example            Example // of a defect

	ByCaller      bool   // a limit that is a mistake of the lock's caller or of its setup, and no risk of leases
	AllowedWith   string // a scenario that allows this other limit allows this one too
	AlwaysAllowed bool   // the user has chosen this limit, so no scenario forbids it

	// When completes "if" in a guarantee. Without it, a guarantee names a defect, and leaves a limit out.
	When string
	// Measured marks a limit that the numbers of a guarantee cover, as far as it leads to two holders.
	// MeasuredBy instead names the kind of number that covers the entry, if the lock has such a number.
	Measured   bool
	MeasuredBy string

	// CoveredBy names a broader defect, whose name accepts this one too.
	CoveredBy string

	// Several entries may match one question. Overrides names those that this one refines or explains
	// better, or is [AllLimits]. YieldsTo names those that beat it, such as the limits that excuse a defect.
	// One of two entries declares their relation.
	Overrides, YieldsTo []string

	Rules []Rule
}

// AllLimits stands in [Entry].Overrides for each limit.
const AllLimits = "all limits"

// Beats reports whether e or other declares that e answers a question which both match.
func (e *Entry) Beats(other *Entry) bool {
	inexcusable := other.Kind == Limit && slices.Contains(e.Overrides, AllLimits)
	return inexcusable || slices.Contains(e.Overrides, other.Name) || slices.Contains(other.YieldsTo, e.Name)
}

// Example says where the wrong form of a defect in examples/forms fails, and its right form passes.
type Example struct {
	Scenario string // a built-in name, or the keys of a scenario file
	Style    string // the options of the example lock, if it needs some, such as "fenced"
}

// Rule answers one type of question.
type Rule struct {
	// Name distinguishes the rules of one entry. Stored results and the flaws of libraries have it, so it never changes.
	Name  string
	About reflect.Type                  // of the question
	Match func(question.Question) *Clue // returns the evidence for the rule's entry, or nil
	Fix   *Fix                          // if set, it replaces that of the entry; with BlamesCaller, only for a library's caller
	// BlamesCaller means that the rule shows a library's caller at fault, and no call of that library.
	BlamesCaller bool
	// LacksTimeout means that the rule shows a request without a fitting timeout. Defects that show only so are one finding.
	LacksTimeout bool
}

// OfTimeout sets [Rule].LacksTimeout.
func (r Rule) OfTimeout() Rule {
	r.LacksTimeout = true
	return r
}

// WithFix sets [Rule].Fix.
func (r Rule) WithFix(fix Fix) Rule {
	r.Fix = &fix
	return r
}

// OfCaller marks a rule that blames the caller, and gives it the caller's fix.
func (r Rule) OfCaller(fix Fix) Rule {
	r.Fix, r.BlamesCaller = &fix, true
	return r
}

// Rule returns the rule with a name, or the zero Rule.
func (e Entry) Rule(name string) Rule {
	if i := slices.IndexFunc(e.Rules, func(r Rule) bool { return r.Name == name }); i >= 0 {
		return e.Rules[i]
	}
	return Rule{}
}

// On makes a rule for one type of question.
func On[Q question.Question](name string, match func(Q) *Clue) Rule {
	return Rule{Name: name, About: reflect.TypeFor[Q]().Elem(), Match: func(asked question.Question) *Clue {
		if q, ok := asked.(Q); ok {
			return match(q)
		}
		return nil
	}}
}
