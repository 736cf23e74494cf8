package scenarios

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
)

// Format returns the YAML of a scenario as a person would write it: in the order of the built-in
// scenarios, and without defaults. [Parse] reads the same scenario from it.
//
// Format writes a fault's Spec and Args, and ignores its Fault. If Renew, Stock, Limit or
// MinSections is 0, it gets its default.
func Format(s *Scenario) string { return string(s.Draft().YAML()) }

// Draft returns the keys that [Format] writes.
func (s *Scenario) Draft() (d Draft) {
	set := s.settings()
	for _, k := range s.keys() {
		if k.always {
			d = d.With(k.name, k.write())
		} else {
			d = d.With(k.name, set.Get(k.name))
		}
	}
	return d
}

// settings returns the optional keys that differ from their defaults.
func (s *Scenario) settings() Draft {
	own, usual := *s, withDefaults()
	own.unsetDerived()
	usual.Name, usual.Summary, usual.Work = s.Name, s.Summary, s.Work
	return differing(own.keys(), usual.keys())
}

// unsetDerived undoes [deriveDefaults].
func (s *Scenario) unsetDerived() {
	derived := *s
	derived.Renew, derived.Stock, derived.Limit, derived.MinSections = 0, 0, 0, 0
	deriveDefaults(&derived)
	s.Renew = either(s.Renew == derived.Renew, 0, s.Renew)
	s.Stock = either(s.Stock == derived.Stock, 0, s.Stock)
	s.Limit = either(s.Limit == derived.Limit, 0, s.Limit)
	s.MinSections = either(s.MinSections == derived.MinSections, 0, s.MinSections)
}

// Scenario checks the draft and returns its scenario, or an [*Error].
func (d Draft) Scenario() (*Scenario, error) { return Parse(d.Text("name")+".yaml", d.YAML()) }

// Changed applies change to a copy of s and returns the copy. Defaults that depend on other values
// follow the change. It fails with an [*Error] if the result is not a valid scenario.
func Changed(s *Scenario, change func(*Scenario)) (*Scenario, error) {
	own, err := s.Draft().Scenario()
	if err != nil {
		return nil, err
	}
	own.unsetDerived()
	own.FitToLock, own.Library = false, Library{} // the caller means its own numbers
	change(own)
	return own.Draft().Scenario()
}

// Settings lists the optional keys that differ from their defaults, such as think or client.depth.
func Settings(s *Scenario) (all []string) {
	for _, key := range s.settings().Without("library").Keys() {
		if key != "client" {
			all = append(all, key)
			continue
		}
		for _, inner := range s.Client.draft().Keys() {
			all = append(all, "client."+inner)
		}
	}
	return all
}

// Without returns s without some of its [Settings]. It fails with an [*Error] if the rest
// needs them.
func Without(s *Scenario, settings ...string) (*Scenario, error) {
	return s.Draft().Without(settings...).Scenario()
}

// Comment turns text into YAML comment lines, to put before the result of [Format].
func Comment(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		line = strings.Map(func(c rune) rune { return either(unicode.IsControl(c), ' ', c) }, line)
		b.WriteString(strings.TrimRight("# "+line, " ") + "\n")
	}
	return b.String()
}

// Parameter returns the value that a scenario's text gives a parameter, or "" if it leaves the
// default. The name is a key, such as lease, or a fault's parameter, such as pause.for. That means
// the first pause; 2:pause.for means the second fault. The error for an unknown name suggests others.
func Parameter(file string, src []byte, name string) (value string, err error) {
	defer catch(&err)
	if _, at := (&reader{file}).parameter(src, name); len(at) > 0 {
		return at[0].text, nil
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
// comments and layout. The name is as for [Parameter], but pause.for changes every pause. Vary does
// not check the value; [Parse] does.
func Vary(file string, src []byte, name, value string) (out []byte, err error) {
	defer catch(&err)
	r := &reader{file}
	root, at := r.parameter(src, name)
	src = text.Decode(src) // places refer to the decoded text
	if len(at) == 0 {
		src = fmt.Appendf(slices.Clip(bytes.TrimRight(src, " \n")), "\n%s%s: %s\n", strings.Repeat(" ", root.col-1), name, value)
	}
	for _, n := range slices.Backward(at) { // backwards, so that earlier places stay valid
		i := offset(src, n.place)
		if n.quoted || !bytes.HasPrefix(src[i:], []byte(n.text)) {
			r.fail(n.place, ErrValue, name+" cannot be replaced here", "write its value plainly, without quotes")
		}
		src = slices.Concat(src[:i], []byte(value), src[i+len(n.text):])
	}
	return withoutFit(root, src), nil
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

// parameter finds the values of a parameter, in the order of the text. It finds none for a
// top-level key that the text leaves out.
func (r *reader) parameter(src []byte, name string) (root *node, found []*node) {
	root = r.parse(src)
	var names []string // to suggest
	var visit func(number, path string, n *node)
	visit = func(number, path string, n *node) {
		for _, e := range n.entries {
			visit(number, path+"."+e.key.text, e.value)
		}
		if strings.IndexAny(n.text, "0123456789+-.") != 0 {
			return
		}
		if name == path || name == number+path {
			found = append(found, n)
		}
		if !slices.Contains(names, path) {
			names = append(names, path)
		}
	}
	for _, e := range r.mapping("a scenario", root, "name: my-scenario") {
		switch e.key.text {
		case "name", "summary", "source", "story", "library", "expect":
		case "faults":
			for i, item := range e.value.items {
				fault, body := r.named(item)
				visit(fmt.Sprintf("%d:", i+1), fault.text, body)
			}
		default:
			visit("", e.key.text, e.value)
		}
	}
	for _, k := range new(Scenario).keys() {
		if k.kind >= integerValue && !slices.Contains(names, k.name) {
			names = append(names, k.name)
		}
	}
	if len(found) == 0 && !slices.Contains(names, name) {
		r.fail(root.place, ErrUnknown, "no parameter "+shown(name)+" in this scenario", text.Suggest(name, names))
	}
	return root, found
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
