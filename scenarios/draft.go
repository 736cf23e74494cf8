package scenarios

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
)

// Draft is a scenario, or a mapping in one, in the form in which programs change it: keys in
// order, with unchecked values. [Draft.With] changes a draft, and [Draft.Scenario] checks it.
type Draft []setting

type setting struct {
	key   string
	value any // a string of YAML, a Draft, or a []DraftFault
}

// DraftFault is an item in the list of faults of a [Draft].
type DraftFault struct {
	Name   string
	Params Draft
}

// ReadDraft reads a scenario's text. It checks only the syntax.
func ReadDraft(file string, src []byte) (d Draft, err error) {
	defer catch(&err)
	return (&reader{file}).parse(src).draft(), nil
}

func (n *node) draft() (d Draft) {
	for _, e := range n.entries {
		d = append(d, setting{e.key.yaml(), e.value.value()})
	}
	return d
}

func (n *node) value() any {
	var faults []DraftFault // no other list has mappings
	for _, item := range n.items {
		for _, e := range item.entries {
			faults = append(faults, DraftFault{e.key.yaml(), e.value.draft()})
		}
	}
	switch {
	case len(faults) > 0:
		return faults
	case n.kind == mappingNode:
		return n.draft()
	case n.kind == sequenceNode:
		return cmp.Or(writeList(n.items, (*node).yaml), "[]")
	}
	return n.yaml()
}

// yaml writes a scalar so that it is valid in any place.
func (n *node) yaml() string {
	if bare.MatchString(n.text) && !strings.EqualFold(n.text, "null") {
		return n.text
	}
	return strconv.Quote(n.text)
}

var bare = regexp.MustCompile(`^[+-]?[A-Za-z0-9][A-Za-z0-9µ._/+-]*$`)

// Keys lists the keys in order.
func (d Draft) Keys() (keys []string) {
	for _, s := range d {
		keys = append(keys, s.key)
	}
	return keys
}

// Get returns the value of a key, or nil.
func (d Draft) Get(key string) any {
	if i := slices.Index(d.Keys(), key); i >= 0 {
		return d[i].value
	}
	return nil
}

// Text returns the YAML of a key's value, or "" if it is absent, a mapping or the faults.
func (d Draft) Text(key string) string { return valueAs[string](d, key) }

// Mapping returns the mapping under a key, or nil.
func (d Draft) Mapping(key string) Draft { return valueAs[Draft](d, key) }

// Faults returns a copy of the list of faults.
func (d Draft) Faults() []DraftFault { return slices.Clone(valueAs[[]DraftFault](d, "faults")) }

func valueAs[T any](d Draft, key string) T {
	v, _ := d.Get(key).(T)
	return v
}

// With returns a copy of d with a value at a path, such as lease or client.depth. The value is a
// Draft, a []DraftFault, or anything that prints as YAML. A nil or empty value removes the key.
func (d Draft) With(path string, value any) Draft {
	key, rest, nested := strings.Cut(path, ".")
	if nested {
		value = d.Mapping(key).With(rest, value)
	}
	switch value.(type) {
	case nil, Draft, []DraftFault:
	default:
		value = fmt.Sprint(value)
	}
	d = slices.Clone(d)
	if value == nil || reflect.ValueOf(value).Len() == 0 {
		return slices.DeleteFunc(d, func(s setting) bool { return s.key == key })
	}
	if i := slices.Index(d.Keys(), key); i >= 0 {
		d[i].value = value
		return d
	}
	return append(d, setting{key, value})
}

// Without returns d without the keys at the paths.
func (d Draft) Without(paths ...string) Draft {
	for _, path := range paths {
		d = d.With(path, nil)
	}
	return d
}

// String writes the draft on one line, in braces.
func (d Draft) String() string {
	var all []string
	for _, s := range d {
		all = append(all, fmt.Sprintf("%s: %v", s.key, s.value))
	}
	return "{" + strings.Join(all, ", ") + "}"
}

// YAML writes the draft as a file, with a line for each key and each fault.
func (d Draft) YAML() (file []byte) {
	for _, s := range d {
		faults, isList := s.value.([]DraftFault)
		value := unless(isList, fmt.Sprint(s.value))
		for _, f := range faults {
			value += fmt.Sprintf("\n  - %s: %v", f.Name, f.Params)
		}
		file = fmt.Appendf(file, "%s:%s%s\n", s.key, unless(strings.HasPrefix(value, "\n"), " "), value)
	}
	return file
}

// unless returns s, or "" if omit is true.
func unless(omit bool, s string) string { return either(omit, "", s) }

func either[T any](first bool, a, b T) T {
	if first {
		return a
	}
	return b
}

// writeList writes [a, b], or "" for an empty list.
func writeList[T any](items []T, write func(T) string) string {
	var all []string
	for _, item := range items {
		all = append(all, write(item))
	}
	return unless(len(all) == 0, "["+strings.Join(all, ", ")+"]")
}

// writeDuration writes a duration in one unit if it can: 5s, 4300ms, 10m.
func writeDuration(d time.Duration) string {
	const minutesFrom = 5 * time.Minute // shorter times are compared with leases
	switch size := d.Abs(); {
	case size >= time.Hour && d%time.Hour == 0:
		return fmt.Sprintf("%dh", d/time.Hour)
	case size >= minutesFrom && d%time.Minute == 0:
		return fmt.Sprintf("%dm", d/time.Minute)
	case d%time.Second == 0:
		return fmt.Sprintf("%ds", d/time.Second)
	case d%time.Millisecond == 0:
		return fmt.Sprintf("%dms", d/time.Millisecond)
	}
	return strings.ReplaceAll(d.String(), "µ", "u")
}

func writeRange(r chaos.Range) string {
	return writeDuration(r.Min) + unless(r.Min == r.Max, ".."+writeDuration(r.Max))
}

// writeCommand writes a command as Redis's documentation does: EVALSHA.
func writeCommand(name string) string { return inFlow(strings.ToUpper(name)) }

// blockContext and flowContext are test documents for text in place of %s. More characters need
// quotes between braces than outside them.
const blockContext, flowContext = "key: %s\nnext: 1", "{key: %s, next: 1}"

func inBlock(text string) string { return quoted(text, blockContext, text) }

func inFlow(text string) string { return quoted(text, flowContext, text) }

// quoted returns the first of the forms that reads back as text, or else text in quotes.
func quoted(text, context string, forms ...string) string {
	if text == "" { // the common case needs no parser
		return `""`
	}
	for _, form := range append(forms, `"`+text+`"`, "'"+text+"'") {
		if readsAs(fmt.Sprintf(context, form), text) {
			return form
		}
	}
	return strconv.Quote(text)
}

// folded writes text in indented lines, if it can be broken into lines.
func folded(text string) string { return quoted(text, blockContext, ">-\n"+wrap(text, "  "), text) }

// readsAs reports whether the first value of a test document is text.
func readsAs(document, text string) bool {
	defer catch(new(error)) // invalid YAML gives false
	root := (&reader{}).parse([]byte(document))
	return len(root.entries) == 2 && root.entries[0].value.kind == scalarNode && root.entries[0].value.text == text
}

const textWidth = 80

// wrap breaks s into lines that begin with indent.
func wrap(s, indent string) string {
	return text.Wrap(indent+strings.Join(strings.Fields(s), " "), textWidth, len(indent))
}
