package cause

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause/defect"
	"github.com/lockchaos/simrun/internal/judge/cause/limit"
	"github.com/lockchaos/simrun/internal/judge/cause/observation"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// Entry is one defect or limit.
type Entry = rule.Entry

// Kind says who is to blame.
type Kind = rule.Kind

// The kinds of cause.
const (
	Defect      = rule.Defect
	Limit       = rule.Limit
	Unexplained = rule.Unexplained
)

// Livelock names the defect whose runs are so long that a test ends early.
const Livelock = "livelock"

// Catalogue lists all defects and limits. Each stands before those that it overrides. If two match a question
// and neither declares a relation, their order here decides: limits come first, and then the alphabet.
var Catalogue = byPrecedence(slices.Concat(entriesOf(Limit, limit.All), entriesOf(Defect, defect.All)))

// entriesOf sets the kind of entries, and sorts them by name.
func entriesOf(kind Kind, entries []*Entry) []*Entry {
	for _, e := range entries {
		e.Kind = kind
	}
	return slices.SortedFunc(slices.Values(entries), func(a, b *Entry) int { return cmp.Compare(a.Name, b.Name) })
}

// byPrecedence puts each entry behind those that beat it, and otherwise keeps their order. It panics if
// the relations have a cycle.
func byPrecedence(entries []*Entry) (sorted []*Entry) {
	placed := map[*Entry]bool{}
	var place func(e *Entry, path []string)
	place = func(e *Entry, path []string) {
		if placed[e] {
			return
		}
		if slices.Contains(path, e.Name) {
			panic(fmt.Sprintf("cause: each of %v yields to the next, and the last to %s", path, e.Name))
		}
		for _, other := range entries {
			if other.Beats(e) {
				place(other, append(path, e.Name))
			}
		}
		placed[e], sorted = true, append(sorted, e)
	}
	for _, e := range entries {
		place(e, nil)
	}
	return sorted
}

var byName = func() map[string]*Entry {
	all := map[string]*Entry{}
	for _, e := range Catalogue {
		all[e.Name] = e
	}
	return all
}()

// Lookup finds an entry. For any other name it returns the entry "unexplained" and false.
func Lookup(name string) (Entry, bool) {
	if entry, known := byName[name]; known {
		return *entry, true
	}
	if defect.IsRuleName(name) {
		entry := defect.BrokenRule
		entry.Name = name
		return entry, true
	}
	if i := slices.IndexFunc(observation.Named, func(o observation.Observation) bool { return o.Name == name }); i >= 0 {
		o := observation.Named[i]
		return Entry{Name: name, Kind: Unexplained, Harm: o.Title, Fix: rule.Fix{Summary: o.Invariant}}, true
	}
	return Entry{
		Name: string(Unexplained), Kind: Unexplained,
		Harm: "a violation that matches no known defect or risk",
		Fix:  rule.Fix{Summary: "the cause is uncertain; the replay shows all steps"},
	}, false
}

// KindOf returns the kind of the named cause.
func KindOf(name string) Kind {
	entry, _ := Lookup(name)
	return entry.Kind
}

// IsObservation reports whether no defect or limit has the name.
func IsObservation(name string) bool { return KindOf(name) == Unexplained }

// Names lists the entries of one kind in alphabetical order.
func Names(kind Kind) (names []string) {
	for _, o := range observation.Named {
		if kind == Unexplained {
			names = append(names, o.Name)
		}
	}
	for _, entry := range Catalogue {
		if entry.Kind == kind {
			names = append(names, entry.Name)
		}
	}
	slices.Sort(names)
	return names
}

// Allowed reports whether a scenario's allow covers a limit.
func Allowed(name string, allow []string) bool {
	entry, _ := Lookup(name)
	return entry.AlwaysAllowed || slices.Contains(allow, name) || entry.AllowedWith != "" && slices.Contains(allow, entry.AllowedWith)
}
