// Package check finds violations in a recorded history. Each property has one file.
//
// The history is its only input: it knows neither the lock nor the scenario's expectations. A
// violation names the events that prove it, and too little evidence is "unknown", never "pass".
// Judging takes linear time, and keeps only the violations and what is still unresolved.
package check

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// Property is something that must never happen, or must happen in time.
type Property struct {
	Name      string
	Unit      string   // of Violation.Size: Nanoseconds or Count
	Severity  Severity // reports show the most severe violation first
	Broken    string   // the violation in one sentence: "two clients are in the critical section at once"
	DependsOn string   // the timing that decides whether a run shows a violation

	LeaseLimit bool  // a long pause makes every lease violate at least one property with this flag
	Needs      Facts // it is judged only if the history shows all of them

	// The time allowed, as a duration or in leases. Meeting the bound exactly is in time.
	// A header's Bounds override it.
	Bound       time.Duration
	BoundLeases int64
	AllowsWork  bool // a scenario adds its longest work to that default

	Turning  history.Kind           // the proof that the steps mark as the violation; by default the last
	commands bool                   // the checker also gets Command events, which are most of a history
	watch    func(breaches) checker // makes the checker for one history
}

// Severity ranks properties, the worst first. Ties follow the order of [Properties].
type Severity uint8

// The severities.
const (
	Corruption     Severity = iota + 1 // the data is wrong
	Exclusion                          // a client enters or changes the key without the right to
	Blockage                           // a key without a holder keeps clients out
	Delay                              // waiters do not get in
	Misinformation                     // the lock misleads its holder or the store
	Leftover                           // something is left behind
)

// The units of [Violation.Size].
const (
	Nanoseconds = "ns"
	Count       = "count"
)

// Bounded reports whether the property has a bound, which a scenario may set.
func (p Property) Bounded() bool { return p.Bound > 0 || p.BoundLeases > 0 }

// bound returns the time allowed in this run, in nanoseconds.
func (p Property) bound(h history.Header) int64 {
	if b, ok := h.Bounds[p.Name]; ok {
		return max(0, b)
	}
	if p.BoundLeases > 0 && h.Lease > math.MaxInt64/p.BoundLeases {
		return math.MaxInt64
	}
	return int64(p.Bound) + p.BoundLeases*h.Lease
}

// Violation is one breach of a property, with the events that prove it.
type Violation struct {
	Property string   `json:"property"`
	At       int64    `json:"at"`                // virtual nanoseconds: when it was complete
	Size     int64    `json:"size"`              // in the property's Unit
	Clients  []string `json:"clients,omitempty"` // those involved, the culprit first
	Events   []int    `json:"events"`            // Seq of the proving events, in order
	Text     string   `json:"text"`              // one sentence
	Left     string   `json:"left,omitempty"`    // what kind of thing a leak has left, such as [history.LeftKey]

	NobodyWaited bool `json:"nobody_waited,omitempty"` // a key was in the way, but no client had to wait for it

	Causes   []Attribution `json:"causes,omitempty"`    // see package cause; absent in older files
	Faults   []string      `json:"faults,omitempty"`    // the kinds of fault that had fired; set like Outline
	Endless  bool          `json:"endless,omitempty"`   // clients were locked out for longer than a lease explains; set like Outline
	NoDamage bool          `json:"no_damage,omitempty"` // its run got away with it; set like Outline
	Outline  []Step        `json:"outline,omitempty"`   // the proof in a few steps; only the first violation of a signature has it
	Steps    []string      `json:"steps,omitempty"`     // the Outline of an older file, as lines
}

// Step is one step of a proof.
type Step struct {
	At     int64  `json:"at"` // virtual nanoseconds
	Text   string `json:"text"`
	Source string `json:"source,omitempty"` // the line that sent the step's command, as in "lock.go:34"
}

// String returns the step's time and text.
func (s Step) String() string { return fmt.Sprintf("%5.1f s  %s", float64(s.At)/1e9, s.Text) }

// Lines returns the proof as lines of text.
func (v Violation) Lines() []string {
	lines := slices.Clone(v.Steps)
	for _, s := range v.Outline {
		lines = append(lines, s.String())
	}
	return lines
}

// WithoutSteps returns the violation without the steps of its proof.
func (v Violation) WithoutSteps() Violation {
	v.Outline, v.Steps, v.Faults, v.Endless, v.NoDamage = nil, nil, nil, false, false
	return v
}

// Attribution ties a violation to one of its causes.
type Attribution struct {
	Name     string `json:"name"`               // of a defect or limit, or "unexplained"
	Evidence string `json:"evidence,omitempty"` // one sentence
	Events   []int  `json:"events,omitempty"`   // Seq of the events that show it
	Source   string `json:"source,omitempty"`   // the line of the lock that is to blame, as in "lock.go:34"

	// Observed says what happened if the cause is unexplained, and Invariant which rule a lock must keep there.
	Observed  string `json:"observed,omitempty"`
	Invariant string `json:"invariant,omitempty"`

	// Suspected is the defect that the violation suggests, but does not prove. No report prints
	// it. A lock that accepts that defect accepts the violation.
	Suspected string `json:"suspected,omitempty"`

	// Follows names an earlier defect of the run, without which this step would have been right. With Severe, it
	// would have been minor. Accepting that defect by its name accepts what follows from it.
	Follows string `json:"follows,omitempty"`

	// After names the defect that has led to this step, which may be an earlier case of the same one. Unlike with Follows,
	// the step is wrong in itself.
	After string `json:"after,omitempty"`

	// CalledFrom is the user's own line that leads to Source, if that is in a library.
	CalledFrom string `json:"called_from,omitempty"`
	// Calls has the project's lines that lead to the request, the outermost first. It is empty if all are in one file.
	Calls []string `json:"calls,omitempty"`

	// NoRepair means that the run does not show the mistake which the usual fix for Name undoes.
	NoRepair bool `json:"no_repair,omitempty"`

	// Severe means that the violation does too much harm for the word "minor" to accept it.
	Severe bool `json:"severe,omitempty"`
	// NeedsName means that it does too much harm for the word "library" as well. It is set only with Library.
	NeedsName bool `json:"needs_name,omitempty"`

	// Library is the installed package that sent the request to blame; it is zero for the user's own code.
	Library stack.Library `json:"library,omitzero"`
	// Rule is only in results before version 12. Use RuleName.
	Rule int `json:"rule,omitempty"`
	// RuleName names the reason for which simrun gives this cause. It is the same in each version.
	RuleName string `json:"rule_name,omitempty"`
}

// Signature names the property and the causes. Violations with one signature get one verdict.
func (v Violation) Signature() string {
	signature := v.Property
	for i, c := range v.Causes {
		if signature += " " + c.Name; c.Suspected != "" {
			signature += "?" + c.Suspected
		}
		if c.Observed != "" {
			signature += "(" + c.Observed + ")"
		}
		if c.Follows != "" {
			signature += "<" + c.Follows
		}
		if isListed := i > 0 && c.After == v.Causes[0].Name; c.After != "" && !isListed {
			signature += "<<" + c.After
		}
		if c.Severe {
			signature += "!"
		}
		if c.NeedsName {
			signature += "!"
		}
		if c.Library.Package != "" {
			signature += fmt.Sprint("@", c.Library.Func, "/", c.RuleName)
		}
	}
	return signature
}

// Proof lists the events that show the violation and its causes, in order.
func (v Violation) Proof() []int {
	all := slices.Clone(v.Events)
	for _, c := range v.Causes {
		all = append(all, c.Events...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Bound returns the time that a run allows for the named property, in nanoseconds.
func Bound(h history.Header, property string) int64 {
	p, _ := Lookup(property)
	return p.bound(h)
}

// checker watches one history for one property.
type checker interface {
	// event takes the next event.
	event(e *attempt.Event)
	// end is called after the last event. It returns the violations in the order of At.
	end() []Violation
	// fresh returns the violations that were found since its last call.
	fresh() []Violation
}

// breaches is embedded in every checker.
type breaches struct {
	st    *state.State
	bound int64 // the time allowed, in nanoseconds
	found []Violation
	seen  int // see fresh
}

// add records a violation that is complete with the present event.
func (b *breaches) add(size int64, clients []string, events []int, format string, args ...any) {
	b.found = append(b.found, Violation{
		At: b.st.Now.At, Size: size, Clients: clients, Events: events, Text: fmt.Sprintf(format, args...),
	})
}

func (b *breaches) end() []Violation { return b.found }

func (b *breaches) fresh() []Violation {
	fresh := b.found[b.seen:]
	b.seen = len(b.found)
	return fresh
}

// stateless is a checker that needs only the shared state.
type stateless struct {
	breaches
	kinds []history.Kind
	check func(*breaches, *attempt.Event)
}

// each returns a Property.watch that calls check for each event of the given kinds.
func each(check func(*breaches, *attempt.Event), kinds ...history.Kind) func(breaches) checker {
	return func(b breaches) checker { return &stateless{b, kinds, check} }
}

func (s *stateless) event(e *attempt.Event) {
	if slices.Contains(s.kinds, e.Kind) {
		s.check(&s.breaches, e)
	}
}

// span formats a measured time, in nanoseconds.
func span(ns int64) string { return text.Measured(time.Duration(ns)) }

// proof lists the known events, in order, each once.
func proof(refs ...state.Ref) (out []int) {
	for _, r := range refs {
		if r.Known() {
			out = append(out, r.Seq)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// named lists the known clients, each once.
func named(clients ...*state.Client) (out []string) {
	for _, c := range clients {
		if c != nil {
			out = appendNew(out, c.Name)
		}
	}
	return out
}

// appendNew appends s unless the list has it already.
func appendNew(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// IsDelay reports whether the violation is about how long clients have waited.
func (v Violation) IsDelay() bool {
	p, _ := Lookup(v.Property)
	return p.Severity == Delay
}

// MatchedName returns the name of the entry that has the rule RuleName. If a fact has refuted that rule, the cause is
// unexplained and only suspects that entry, but must have the same effect on the verdict.
func MatchedName(why Attribution) string {
	if (why.Name == "unexplained" || why.Observed != "") && why.RuleName != "" {
		return why.Suspected
	}
	return why.Name
}
