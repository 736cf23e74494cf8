package check

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// Properties lists all properties in the order of reports. README.md says how to add one.
var Properties = []Property{
	overlapProperty,
	staleWriteProperty,
	lostUpdateProperty,
	foreignReleaseProperty,
	noLeaseProperty,
	lateNoticeProperty,
	falseReleaseProperty,
	stuckProperty,
	starvedProperty,
	orphanProperty,
	zombieProperty,
	oldFenceProperty,
	leakProperty,
	foreignRenewalProperty,
	ignoredLossProperty,
	falseHoldProperty,
	falseRefusalProperty,
	allRefusedProperty,
	stormProperty,
	doubleRunProperty,
	missedRunProperty,
	brokenRuleProperty,
}

// Lookup finds a property by its name.
func Lookup(name string) (Property, bool) {
	if i := place(name); i >= 0 {
		return Properties[i], true
	}
	return Property{}, false
}

func place(name string) int {
	return slices.IndexFunc(Properties, func(p Property) bool { return p.Name == name })
}

// Compare orders the names of properties by severity, then as in [Properties];
// unknown names come last, in alphabetical order.
func Compare(a, b string) int {
	p, _ := Lookup(a)
	q, _ := Lookup(b)
	const unknown = Leftover + 1
	return cmp.Or(cmp.Compare(cmp.Or(p.Severity, unknown), cmp.Or(q.Severity, unknown)), place(a)-place(b), cmp.Compare(a, b))
}

// Names lists all that a scenario may expect: the properties, then the observations.
func Names() (names []string) {
	for _, p := range Properties {
		names = append(names, p.Name)
	}
	for _, o := range Observations {
		names = append(names, o.Name)
	}
	return names
}

// WhatDecides returns the DependsOn of the named property or observation.
func WhatDecides(name string) string {
	p, _ := Lookup(name)
	o, _ := Observed(name)
	return cmp.Or(p.DependsOn, o.DependsOn, "in what order things happen")
}

// Judge watches a history event by event.
type Judge struct {
	st        *state.State
	tally     tally
	witness   *required.Witness
	props     []Property
	checkers  []checker // one for each of props
	onCommand []checker // those that get commands
}

// NewJudge makes a judge with every property of [Properties] that can be judged.
func NewJudge(h history.Header) *Judge {
	unjudged := NotJudged(h)
	return newJudge(h, slices.DeleteFunc(slices.Clone(Properties), func(p Property) bool { return slices.Contains(unjudged, p.Name) })...)
}

func newJudge(h history.Header, props ...Property) *Judge {
	st := newState(h)
	j := &Judge{st: st, tally: tally{st: st, unfired: map[string]string{}, closing: map[string]bool{}, retrying: map[string]bool{}, wrote: map[string]bool{}}, witness: required.NewWitness(st), props: props}
	j.tally.cap = capWatch{extended: map[*attempt.Attempt]int64{}, stopped: map[*attempt.Attempt]bool{}}
	j.tally.exits = exitWatch{hasFailed: map[string]bool{}, hasLost: map[string]bool{}}
	for _, id := range h.Faults {
		j.tally.unfired[id] = ""
	}
	for _, p := range props {
		c := p.watch(breaches{st: st, bound: p.bound(h)})
		j.checkers = append(j.checkers, c)
		if p.commands {
			j.onCommand = append(j.onCommand, c)
		}
	}
	return j
}

// Event takes the next event of the record. Checkers see the state after the event.
func (j *Judge) Event(e *attempt.Event) {
	if j.tally.exits.event(e); e.Kind.Note() {
		return
	}
	j.tally.advance(e.At)
	j.st.Update(e)
	j.tally.exits.keyChanged(j.tally.st, e)
	j.tally.event(e)
	j.witness.Event(e)
	checkers := j.checkers
	if e.Kind == history.Command {
		checkers = j.onCommand
	}
	for _, c := range checkers {
		c.event(e)
	}
}

// Fresh yields the violations that were found since its last call, so that a long run can explain
// them while their events are at hand.
func (j *Judge) Fresh() iter.Seq[*Violation] {
	return func(yield func(*Violation) bool) {
		for i, c := range j.checkers {
			fresh := c.fresh()
			for k := range fresh {
				fresh[k].Property = j.props[i].Name
				if !yield(&fresh[k]) {
					return
				}
			}
		}
	}
}

// Report ends the history and returns what it shows. Call it once.
func (j *Judge) Report() Report {
	j.tally.Story, j.tally.Renewing = j.witness.Outcome(), state.OneIf(j.witness.Renews())
	j.tally.FaultsMissed = state.OneIf(j.witness.FaultsMissed())
	r := j.tally.Report
	r.Unknown = strings.Join(j.tally.doubts(), "; ")
	if r.spoilt() {
		// A lock is right to stop its holder after a stall, and only a complete history shows that nothing else happened.
		r.Findings = slices.DeleteFunc(r.Findings, func(f Finding) bool { return f.Class == FalseAlarm })
		return r
	}
	r.Violations = j.violations()
	if f, unfit := j.unfit(r); unfit {
		return Report{Counters: r.Counters, Findings: []Finding{f}, Unknown: doubtful[f.Class] + ": " + f.Detail}
	}
	j.blameOverdue(&r)
	j.blameUndeclared(&r)
	wentWrong := len(r.Violations) > 0 || len(r.Findings) > 0 || r.Unknown != "" || r.Story.Missing != ""
	if f := j.tally.lacking; f != nil && wentWrong && (f.Class == Lacking || !j.tally.locked) {
		// The simulation's limits may be the cause, so the lock is not blamed.
		r.Violations, r.Findings = nil, append(r.Findings, *f)
		r.Unknown = strings.TrimSuffix(doubtful[f.Class]+": "+f.Detail+"; "+r.Unknown, "; ")
	}
	return r
}

// violations ends the history for all checkers and returns what they found, in order.
func (j *Judge) violations() (all []Violation) {
	var found []*Violation // a stable sort moves its elements often, and a violation is large
	for i, c := range j.checkers {
		if j.props[i].LeaseLimit && j.witness.Unasked() {
			continue
		}
		for _, v := range c.end() {
			v.Property = j.props[i].Name
			found = append(found, &v)
		}
	}
	slices.SortStableFunc(found, func(a, b *Violation) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Property, b.Property))
	})
	all = slices.Grow(all, len(found))
	for _, v := range found {
		all = append(all, *v)
	}
	return all
}

func newState(h history.Header) *state.State { return state.New(h, lateNoticeProperty.bound(h)) }
