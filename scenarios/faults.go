package scenarios

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
)

const exampleFault = "pause: {for: 40s, on: entered}"

func (s *Scenario) writeFaults() (faults []DraftFault) {
	for _, p := range s.Faults {
		d := differing(faultKeys{&p, s}.keys(), faultKeys{&chaos.Plan{Spec: p.Spec, Client: "any"}, s}.keys())
		client := Draft{}.With("client", d.Get("client")) // reads best in first place
		faults = append(faults, DraftFault{p.Spec.Name, append(client, d.With("client", nil)...)})
	}
	return faults
}

func (s *Scenario) readFaults(r *reader, e entry) {
	r.mustBe(sequenceNode, "faults", e.value, "- "+exampleFault)
	if items := e.value.items; len(items) > maxFaults {
		r.fail(items[maxFaults].place, ErrTooBig, fmt.Sprintf("more than %d faults", maxFaults), "")
	}
	for i, item := range e.value.items {
		s.Faults = append(s.Faults, r.fault(s, i+1, item))
	}
}

// faultReader reads one fault.
type faultReader struct {
	*reader
	plan  chaos.Plan
	place place            // of the fault's name
	set   map[string]entry // the keys that the file sets
}

func (r *reader) fault(s *Scenario, number int, item *node) chaos.Plan {
	name, body := r.named(item)
	var names []string
	for _, spec := range chaos.Specs() {
		names = append(names, spec.Name)
	}
	spec, _ := chaos.Lookup(r.word("fault", name, names))
	if body.kind == nullNode {
		r.fail(name.place, ErrMissing, "fault "+spec.Name+" without its parameters", requirements(spec))
	}
	if body.kind != mappingNode {
		r.fail(body.place, ErrValue, fmt.Sprintf("fault %s takes a mapping, not %s", spec.Name, body.kind), requirements(spec))
	}
	f := &faultReader{reader: r, place: name.place, set: map[string]entry{}}
	f.plan = chaos.Plan{Spec: spec, ID: fmt.Sprintf("%d:%s", number, spec.Name), Client: either(spec.Target, "any", "")}
	f.plan.Args = chaos.Args{Durations: map[string]time.Duration{}, Numbers: map[string]float64{},
		Words: map[string]string{}, Attributes: map[string]int64{}, Commands: map[string][]string{}}
	f.readKeys(body, faultKeys{&f.plan, s}.keys())
	f.checkTiming()
	if err := f.plan.Make(); err != nil {
		f.reject(err)
	}
	f.checkEnd()
	f.plan.Text = chaos.Describe(f.plan, f.plan.Args)
	return f.plan
}

// named splits an item of the list into the fault's name and its parameters.
func (r *reader) named(item *node) (name, body *node) {
	entries := r.mapping("a fault", item, exampleFault)
	if len(entries) == 0 {
		r.fail(item.place, ErrMissing, "a fault without a name", "write it as "+exampleFault)
	}
	if len(entries) > 1 {
		first, second := entries[0].key, entries[1].key
		hint := "indent " + shown(second.text) + " below " + shown(first.text)
		if _, isFault := chaos.Lookup(second.text); isFault {
			hint = "start " + shown(second.text) + " with its own -"
		}
		r.fail(second.place, ErrValue, "a fault is one name with its parameters", hint)
	}
	return entries[0].key, entries[0].value
}

// requirements lists the keys that a fault needs.
func requirements(spec *chaos.Spec) string {
	var all []string
	for _, k := range (faultKeys{Plan: &chaos.Plan{Spec: spec}}).keys() {
		if k.required {
			all = append(all, k.name)
		}
	}
	return "it needs " + unless(len(all) == 0, strings.Join(all, ", ")+" and ") + "one of at, on"
}

func (f *faultReader) readKeys(body *node, keys []key) {
	spec := f.plan.Spec
	for _, e := range body.entries {
		k := f.lookup("parameter of "+spec.Name, e, keys)
		if why := refuses(spec, k.name); why != "" {
			f.fail(e.key.place, ErrValue, "fault "+spec.Name+" "+why, "remove "+k.name)
		}
		k.read(f.reader, e)
		f.set[k.name] = e
	}
	for _, k := range keys {
		if _, set := f.set[k.name]; k.required && !set {
			length := "say how long it lasts" + unless(f.plan.Until == "", " at most") + ", as for: 40s"
			f.fail(f.place, ErrMissing, "fault "+spec.Name+" without "+k.name, either(k.name == "for", length, requirements(spec)))
		}
	}
}

// checkTiming checks that the fault's time is given once.
func (f *faultReader) checkTiming() {
	at, hasTime := f.set["at"]
	_, hasEvent := f.set["on"]
	switch {
	case !hasTime && !hasEvent:
		f.fail(f.place, ErrMissing, "fault "+f.plan.Spec.Name+" without a time", "add at: 5s, or on: entered")
	case hasTime && hasEvent:
		f.fail(at.value.place, ErrValue, "a fault has a time (at) or an event (on), not both", "remove one of them")
	}
	for _, key := range []string{"after", "nth", "every"} {
		if e, set := f.set[key]; set && !hasEvent {
			f.fail(e.value.place, ErrValue, key+" counts from an event", "add on: entered, or remove "+key)
		}
	}
	if f.plan.AnyMoment && f.plan.On != string(history.Entered) {
		f.fail(f.set["after"].value.place, ErrValue, "after: any means any moment of the work, which begins at the entry", "use on: entered, or give after a time")
	}
	for _, key := range []string{"command", "script"} {
		if e, set := f.set[key]; set && f.plan.On != "command" {
			f.fail(e.value.place, ErrValue, key+" chooses among commands", "add on: command, or remove "+key)
		}
	}
	if every, set := f.set["every"]; set && f.plan.Nth > 0 {
		f.fail(every.value.place, ErrValue, "a fault fires at the nth event or at every so many, not both", "remove nth or every")
	}
}

// checkEnd checks that only a fault with a length is ended by an event.
func (f *faultReader) checkEnd() {
	until, ends := f.set["until"]
	if ends && !f.plan.HasLength() {
		f.fail(until.key.place, ErrValue, "fault "+f.plan.Spec.Name+" cannot be ended by an event", "use until with a fault that takes for, or with message: {do: delay}")
	}
	if plus, set := f.set["plus"]; set && !ends {
		f.fail(plus.key.place, ErrValue, "plus counts from the event that ends the fault", "add until: entered, or remove plus")
	}
}

// reject reports the error of a fault's constructor at the parameter that it concerns.
func (f *faultReader) reject(err error) {
	bad, ok := errors.AsType[*chaos.ParamError](err)
	if !ok {
		f.fail(f.place, ErrValue, err.Error(), "")
	}
	at := f.place
	if e, set := f.set[bad.Param]; set {
		at = e.value.place
		for _, kv := range e.value.entries {
			if kv.key.text == bad.Key {
				at = either(len(bad.Valid) > 0, kv.key, kv.value).place
			}
		}
	}
	if len(bad.Valid) > 0 {
		f.fail(at, ErrUnknown, bad.Msg, text.Suggest(bad.Got, bad.Valid))
	}
	f.fail(at, ErrValue, bad.Error(), "")
}
