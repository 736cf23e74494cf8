package scenarios

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
)

// Parameter returns the value that a scenario's text gives a parameter, or "" if it leaves the
// default. The name is a key, such as lease, or a fault's parameter, such as pause.for. That means
// the first pause; 2:pause.for means the second fault. The error for an unknown name suggests others.
func Parameter(file string, src []byte, name string) (value string, err error) {
	defer catch(&err)
	_, slots := (&reader{file}).parameter(src, name)
	for _, s := range slots {
		if s.value != nil && s.value.text != anyMoment {
			return s.value.text, nil
		}
	}
	return "", nil
}

// Meaning describes a parameter, named as for [Parameter]. It returns "" if it has no description.
func Meaning(name string) string {
	keys := new(Scenario).keys()
	fault, param, _ := strings.Cut(name[strings.Index(name, ":")+1:], ".")
	if spec, known := chaos.Lookup(fault); known {
		keys, name = faultKeys{Plan: &chaos.Plan{Spec: spec}}.keys(), param
	}
	for _, k := range keys {
		if k.name == name {
			return cmp.Or(k.label, k.doc)
		}
	}
	return ""
}

// Vary is [Draft.With] for a file that a person wrote: it replaces a value in the text, and keeps
// comments and layout, unless it must add a key below the top level. The name is as for [Parameter], but
// pause.for changes every pause that can have that key. Vary does not check the value; [Parse] does.
func Vary(file string, src []byte, name, value string) (out []byte, err error) {
	defer catch(&err)
	r := &reader{file}
	root, slots := r.parameter(src, name)
	src = text.Decode(src) // places refer to the decoded text

	var absent []slot
	for _, s := range slices.Backward(slots) { // backwards, so that earlier places stay valid
		switch n := s.value; {
		case n != nil:
			i := offset(src, n.place)
			if n.quoted || !bytes.HasPrefix(src[i:], []byte(n.text)) {
				r.fail(n.place, ErrValue, name+" cannot be replaced here", "write its value plainly, without quotes")
			}
			src = slices.Concat(src[:i], []byte(value), src[i+len(n.text):])
		case strings.Contains(s.path, "."):
			absent = append(absent, s)
		default:
			src = fmt.Appendf(slices.Clip(bytes.TrimRight(src, " \n")), "\n%s%s: %s\n", strings.Repeat(" ", root.col-1), name, value)
		}
	}
	src = withoutFit(root, src)
	isSet := len(absent) < len(slots)
	for i, s := range absent {
		added := s.addTo(r.parse(src).draft(), value).YAML()
		isLastChance := !isSet && i == len(absent)-1 // so that Parse says why no fault can have the key
		if _, err := Parse(file, added); err == nil || isLastChance {
			src, isSet = added, true
		}
	}
	return src, nil
}

// withoutFit turns the key fit off, because scaling would undo a change of the numbers.
func withoutFit(root *node, src []byte) []byte {
	for _, e := range root.entries {
		if e.key.text == "fit" {
			line := offset(src, place{line: e.value.line, col: 1})
			return slices.Concat(src[:line], bytes.Replace(src[line:], []byte("to-lock"), []byte("none"), 1))
		}
	}
	return src
}

// slot is a place for a number in a scenario.
type slot struct {
	fault int    // its number in the list of faults, from 1; else 0
	path  string // such as lease, client.depth or pause.for
	value *node  // nil if the text leaves the key out
}

func (s slot) addTo(d Draft, value string) Draft {
	if s.fault == 0 {
		return d.With(s.path, value)
	}
	faults := d.Faults()
	_, key, _ := strings.Cut(s.path, ".")
	faults[s.fault-1].Params = faults[s.fault-1].Params.With(key, value)
	return d.With("faults", faults)
}

// parameter finds the slots of a parameter. Those with a value are in the order of the text.
func (r *reader) parameter(src []byte, name string) (root *node, found []slot) {
	root = r.parse(src)
	var names []string // to suggest
	for _, s := range r.slots(root) {
		if name == s.path || s.fault > 0 && name == fmt.Sprintf("%d:%s", s.fault, s.path) {
			found = append(found, s)
		}
		isProminent := s.value != nil || !strings.Contains(s.path, ".") || text.Nearest(name, []string{s.path}) != ""
		if isProminent && !slices.Contains(names, s.path) {
			names = append(names, s.path)
		}
	}
	if len(found) == 0 {
		r.fail(root.place, ErrUnknown, "no parameter "+shown(name)+" in this scenario", text.Suggest(name, names))
	}
	return root, found
}

// slots lists the numbers of a text, and then the keys for numbers that it leaves out.
func (r *reader) slots(root *node) (all []slot) {
	var visit func(fault int, path string, n *node)
	visit = func(fault int, path string, n *node) {
		for _, e := range n.entries {
			visit(fault, path+"."+e.key.text, e.value)
		}
		if strings.IndexAny(n.text, "0123456789+-.") == 0 || n.text == anyMoment && strings.HasSuffix(path, ".after") {
			all = append(all, slot{fault, path, n})
		}
	}
	possible := slices.Concat(numberSlots(0, "", new(Scenario).keys()), numberSlots(0, "client.", new(Client).keys()))
	possible = append(possible, slot{path: "require.sections"})
	for _, property := range boundedProperties() {
		possible = append(possible, slot{path: "bounds." + property})
	}
	for _, e := range r.mapping("a scenario", root, "name: my-scenario") {
		switch e.key.text {
		case "name", "summary", "source", "story", "library", "expect":
		case "faults":
			for i, item := range e.value.items {
				fault, body := r.named(item)
				visit(i+1, fault.text, body)
				if spec, known := chaos.Lookup(fault.text); known {
					possible = append(possible, numberSlots(i+1, spec.Name+".", faultKeys{Plan: &chaos.Plan{Spec: spec}}.takenKeys())...)
				}
			}
		default:
			visit(0, e.key.text, e.value)
		}
	}
	return append(all, slices.DeleteFunc(possible, func(p slot) bool {
		return slices.ContainsFunc(all, func(s slot) bool { return s.fault == p.fault && s.path == p.path })
	})...)
}

func numberSlots(fault int, prefix string, keys []key) (all []slot) {
	for _, k := range keys {
		if k.kind >= integerValue {
			all = append(all, slot{fault: fault, path: prefix + k.name})
		}
	}
	return all
}

// offset converts a place to a byte offset.
func offset(src []byte, p place) int {
	i := 0
	for range p.line - 1 {
		i += bytes.IndexByte(src[i:], '\n') + 1
	}
	for range p.col - 1 {
		_, size := utf8.DecodeRune(src[i:])
		i += size
	}
	return i
}
