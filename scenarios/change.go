package scenarios

import (
	"strings"
	"unicode"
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

// Comment turns text into YAML comment lines, to put before the result of [Format].
func Comment(text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		line = strings.Map(func(c rune) rune { return either(unicode.IsControl(c), ' ', c) }, line)
		b.WriteString(strings.TrimRight("# "+line, " ") + "\n")
	}
	return b.String()
}
