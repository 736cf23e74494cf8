// Package evidence judges a recorded run and explains its violations. The reports, the
// command line and go test all use it, so they show the same steps.
package evidence

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/internal/report/timeline"
)

// Judge checks a recorded run. It ignores what the scenario expects.
func Judge(h history.Header, events []history.Event) check.Report { return cause.Of(h, events) }

// Explanation says how a violation came about and what it cost.
type Explanation struct {
	Steps  []explain.Step
	Damage explain.Damage
}

// Explain finds the steps and the damage of a violation.
func Explain(h history.Header, events []history.Event, v check.Violation) Explanation {
	return Explanation{explain.Narrate(h, events, v), explain.DamageOf(h, events, v)}
}

// Text returns the numbered steps and the damage, without a final newline.
// A star marks the steps that prove the violation.
func (x Explanation) Text() string {
	var b strings.Builder
	for i, step := range x.Steps {
		fmt.Fprintln(&b, step.Line(i+1))
	}
	return b.String() + x.Damage.Line()
}

// Run is a recorded run, prepared for drawing.
type Run struct {
	Header    history.Header
	Events    []history.Event
	Violation *check.Violation // nil if the lock held
	Explanation
	Proof  []int // Seq of the events that the violation and the steps point to
	Lanes  timeline.Timeline
	Lock   string // the name to show
	Replay string // the command that shows the violation, if known

	Property string // the violated one, in the word that the scenario has for it
}

// New prepares a run that shows v, which may be nil.
func New(h history.Header, events []history.Event, v *check.Violation) *Run {
	e := &Run{Header: h, Events: events, Violation: v, Lock: h.Strategy}
	if v != nil {
		e.Explanation, e.Property = Explain(h, events, *v), v.Property
		e.Proof = slices.Clone(v.Events)
		for _, s := range e.Steps {
			e.Proof = append(e.Proof, s.Seq)
		}
	}
	e.Lanes = timeline.Build(h, events, e.Proof...)
	return e
}

// spell gives the violated property another name, also in the steps.
func (e *Run) spell(word string) {
	if word != e.Property {
		e.Steps, e.Property = explain.NarrateAs(e.Header, e.Events, *e.Violation, word), word
	}
}

// First judges a run and prepares it to show the first violation of a property, if it has any.
func First(h history.Header, events []history.Event, property string) *Run {
	for _, v := range Judge(h, events).Violations {
		if v.Property == property {
			return New(h, events, &v)
		}
	}
	return New(h, events, nil)
}

// Violations returns all violations of the run, e.Violation first.
func (e *Run) Violations() []check.Violation {
	all := Judge(e.Header, e.Events).Violations
	if e.Violation == nil {
		return all
	}
	others := slices.DeleteFunc(all, func(v check.Violation) bool {
		return v.Property == e.Violation.Property && slices.Equal(v.Events, e.Violation.Events)
	})
	return slices.Insert(others, 0, *e.Violation)
}

// FirstProof returns the time of the first event that proves the violation.
func (e *Run) FirstProof() int64 {
	i := slices.IndexFunc(e.Events, func(x history.Event) bool { return slices.Contains(e.Violation.Events, x.Seq) })
	if i < 0 {
		return e.Violation.At
	}
	return min(e.Violation.At, e.Events[i].At)
}

// IsClient reports whether the run has a client of that name.
func (e *Run) IsClient(name string) bool {
	return slices.ContainsFunc(e.Lanes.Clients, func(c timeline.Lane) bool { return c.Name == name })
}

// HasDiagram reports whether a client takes part in the steps. A space-time diagram needs one.
func (e *Run) HasDiagram() bool {
	return slices.ContainsFunc(e.Steps, func(s explain.Step) bool {
		x := e.Event(s.Seq)
		return e.IsClient(x.Client) || e.IsClient(x.Owner)
	})
}

// Event returns the event with that Seq, or an empty event if the history lacks it.
func (e *Run) Event(seq int) *history.Event {
	i, found := slices.BinarySearchFunc(e.Events, seq, func(x history.Event, seq int) int { return cmp.Compare(x.Seq, seq) })
	if !found {
		return &history.Event{}
	}
	return &e.Events[i]
}

// SeqAt returns the Seq of the first event at or after a time.
func (e *Run) SeqAt(at int64) int {
	i, _ := slices.BinarySearchFunc(e.Events, at, func(x history.Event, at int64) int { return cmp.Compare(x.At, at) })
	if i == len(e.Events) {
		return math.MaxInt
	}
	return e.Events[i].Seq
}
