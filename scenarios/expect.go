package scenarios

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
)

// Properties lists what a scenario may expect of a strategy: the properties, then the observations.
func Properties() []string { return check.Names() }

// boundedProperties lists the properties that are breached by lasting too long.
func boundedProperties() []string {
	return slices.DeleteFunc(Properties(), func(name string) bool {
		p, known := check.Lookup(name)
		return !known || !p.Bounded()
	})
}

func (s *Scenario) readBounds(r *reader, e entry) {
	for _, kv := range r.mapping("bounds", e.value, "{stuck: 5s}") {
		s.Bounds[r.word("bounded property", kv.key, boundedProperties())] = r.duration(kv, time.Millisecond)
	}
}

func (s *Scenario) writeBounds() (d Draft) {
	for _, name := range slices.Sorted(maps.Keys(s.Bounds)) {
		d = d.With(name, writeDuration(s.Bounds[name]))
	}
	return d
}

func (s *Scenario) readExpect(r *reader, e entry) {
	s.strategyPlaces = map[string]place{}
	for _, strategy := range r.mapping("expect", e.value, "naive: {overlap: some}") {
		name := strategy.key.text
		s.strategyPlaces[name] = strategy.key.place
		s.Expect[name] = map[string]Expectation{}
		for _, kv := range r.mapping("what is expected of "+shown(name), strategy.value, "{overlap: some}") {
			property := r.property(kv.key)
			if s.Expect[name][property] != "" {
				r.fail(kv.key.place, ErrValue, property+" is named twice", "remove "+shown(kv.key.text))
			}
			if kv.key.text != property {
				s.spell(property, kv.key.text)
			}
			s.Expect[name][property] = Expectation(r.word("expectation", kv.value, []string{string(Some), string(None), string(Every)}))
		}
	}
}

func (s *Scenario) spell(property, word string) {
	if s.spellings == nil {
		s.spellings = map[string]string{}
	}
	s.spellings[property] = word
}

// Spelling returns the word that the scenario's expect has for a property, such as two-holders for overlap.
func (s *Scenario) Spelling(property string) string { return cmp.Or(s.spellings[property], property) }

// CheckStrategies fails with an [*Error] at the first strategy under `expect` that
// is not known.
func (s *Scenario) CheckStrategies(known []string) (err error) {
	defer catch(&err)
	r := &reader{cmp.Or(s.File, s.Name+".yaml")}
	for _, name := range s.Strategies() {
		r.word("strategy", &node{place: s.strategyPlaces[name], kind: scalarNode, text: name}, known)
	}
	return nil
}

// expected lists what is expected of a strategy, as a property, the separator and the expectation.
func (s *Scenario) expected(strategy, separator string) string {
	var all []string
	for _, property := range Properties() {
		if e, ok := s.Expect[strategy][property]; ok {
			all = append(all, s.Spelling(property)+separator+string(e))
		}
	}
	return strings.Join(all, ", ")
}

// inFamily reports whether a strategy has a long name such as published/queue.
func inFamily(strategy string) bool { return strings.Contains(strategy, "/") }

// writeExpect writes a line for each strategy. It aligns long and short names separately.
func (s *Scenario) writeExpect() (lines string) {
	width := map[bool]int{}
	for name := range s.Expect {
		width[inFamily(name)] = max(width[inFamily(name)], len(inBlock(name)))
	}
	for _, name := range s.Strategies() {
		lines += fmt.Sprintf("\n  %-*s {%s}", width[inFamily(name)]+1, inBlock(name)+":", s.expected(name, ": "))
	}
	return lines
}

// Strategies lists the strategies under `expect`, in the order of the file.
func (s *Scenario) Strategies() []string {
	return slices.SortedFunc(maps.Keys(s.Expect), func(a, b string) int {
		e, q := s.strategyPlaces[a], s.strategyPlaces[b]
		return cmp.Or(cmp.Compare(e.line, q.line), cmp.Compare(e.col, q.col), cmp.Compare(a, b))
	})
}

func (s *Scenario) readHappens(r *reader, e entry) {
	r.mustBe(sequenceNode, "happens", e.value, "[taken-over]")
	for _, item := range e.value.items {
		name := r.word("fact", item, required.Names())
		switch {
		case slices.Contains(s.Happens, name):
			r.fail(item.place, ErrValue, "happens names "+name+" twice", "remove one")
		case name == required.Asked && !s.Client.AsksHeld:
			r.fail(item.place, ErrValue, "no client asks whether it still holds the lock", "add client: {before-write: ask}")
		}
		s.Happens = append(s.Happens, name)
	}
}

func (s *Scenario) readAllow(r *reader, e entry) {
	r.mustBe(sequenceNode, "allow", e.value, "[lost-key]")
	for _, item := range e.value.items {
		s.Allow = append(s.Allow, r.word("limit", item, cause.Names(cause.Limit)))
	}
}

// headings has the property behind each column of a report.
var headings = map[string]string{"two-holders": "overlap", "lost-updates": "lost-update", "rolled-back": check.Aborted}

// property reads the name of a property. There are too many to list in an error.
func (r *reader) property(n *node) string {
	if name, isHeading := headings[strings.ReplaceAll(n.text, " ", "-")]; isHeading {
		return name
	}
	all := slices.Concat(Properties(), slices.Sorted(maps.Keys(headings)))
	if n.kind == scalarNode && !slices.Contains(all, n.text) && text.Nearest(n.text, all) == "" {
		r.fail(n.place, ErrUnknown, "unknown property "+shown(n.text), "use a name such as overlap or stuck; docs/reports.md lists them all")
	}
	return r.word("property", n, all)
}
