// Package cause finds out why each violation of a history happened.
//
// A cause is a defect of the lock, a limit that no lock of its kind avoids, or unexplained. The
// history is the only input: no other lock runs, and the scenario's name does not matter.
//
// A violation raises up to three questions, such as "why did the key expire?" and "why did its
// holder stay inside?". Each question is a type that holds the relevant events; see the files
// question_*.go. The first entry of the [Catalogue] with a rule that matches gives the answer.
package cause

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/check"
)

// Kind says who is to blame.
type Kind string

// The kinds of cause.
const (
	Defect      Kind = "defect"      // the lock's author can repair it
	Limit       Kind = "limit"       // a limit of all leases, a trade-off, or the caller's mistake
	Unexplained Kind = "unexplained" // no entry matches; it fails as a defect does
)

// Entry is one defect or limit.
type Entry struct {
	Name     string // users accept a defect by this name, so it never changes
	Kind     Kind
	ByCaller bool   // for a limit: it is a mistake of the lock's caller or of its setup, and no risk of leases
	Mistake  string // for a defect: what the code does wrong, as a clause such as "the release deletes the key without checking its owner"
	Harm     string // what happens, and when
	Evidence string // how a history shows it
	Repair   string // the complete fix, with its bounds and margins; for a limit: what helps
	// OwnServerRepair is Repair for a lock that does not use Redis. Both are made from the text that the
	// entry gives as Repair, in which {server} stands for the server's name.
	OwnServerRepair string
	// SpecRepair is the fix for a lock spec, if a spec can have the defect. Each line of YAML to write
	// stands in backquotes.
	SpecRepair string
	// FencedRepair replaces a limit's advice to use fencing tokens, for a lock that has them.
	FencedRepair string

	rules []rule
}

// rule answers one type of question.
type rule struct {
	about reflect.Type
	match func(question any) *clue // returns the evidence for the rule's entry, or nil
}

// on makes a rule for one type of question.
func on[Q any](match func(*Q) *clue) rule {
	return rule{reflect.TypeFor[Q](), func(question any) *clue {
		if q, ok := question.(*Q); ok {
			return match(q)
		}
		return nil
	}}
}

// clue is a sentence and the events that support it.
type clue struct {
	text    string
	events  []*event
	culprit *event // see [clue.blame]
	doubt   doubt
}

// doubt says how far the events support a clue.
type doubt int

const (
	proven    doubt = iota
	unproven        // the history would show the proof, so a later entry may still answer
	undecided       // the history cannot show the proof
)

// when returns a clue if the condition holds, and otherwise nil.
func when(condition bool, format string, args ...any) *clue {
	if !condition {
		return nil
	}
	return &clue{text: fmt.Sprintf(format, args...)}
}

// see adds events to a clue. The clue and each event may be nil.
func (c *clue) see(events ...*event) *clue {
	if c != nil {
		c.events = append(c.events, events...)
	}
	return c
}

// blame names the event whose line the finding stands at, if that is not the question's [culprit]. The
// clue and the event may be nil.
func (c *clue) blame(e *event) *clue {
	if c != nil {
		c.culprit = e
	}
	return c
}

// provenIf marks a clue that claims more about the lock's inner workings than the events show, unless
// there is proof. Its defect is then only suspected. The clue may be nil.
//
// A history before version 4 cannot have the proof, and keeps the name that it had.
func (c *clue) provenIf(r *run, proof bool) *clue {
	switch {
	case c == nil || proof || r.h.Version < 4:
	case r.linked:
		c.doubt = unproven
	default:
		c.doubt = undecided
	}
	return c
}

// span is a time in nanoseconds that formats itself.
type span int64

func (s span) String() string { return text.Measured(time.Duration(s)) }

// answer returns the first entry that answers the question, and the event whose line is to blame. That
// event may be nil.
func answer(question any) (check.Attribution, *event) {
	fallback := noAnswer
	for _, entry := range Catalogue {
		for _, r := range entry.rules {
			found := r.match(question)
			switch {
			case found == nil:
				continue
			case found.doubt == proven:
				why := check.Attribution{Name: entry.Name, Evidence: found.text, Events: numbers(found.events), Suspected: fallback.Suspected}
				return why, cmp.Or(found.culprit, culprit(question))
			case fallback.Suspected == "":
				fallback.Suspected, fallback.Events = entry.Name, numbers(found.events)
			}
			if found.doubt == undecided {
				return fallback, culprit(question)
			}
		}
	}
	if q, isRule := question.(*ruleBreach); isRule { // no limit excuses it
		found := q.blame()
		return check.Attribution{Name: ruleName(q.report.Detail), Evidence: found.text, Events: numbers(found.events)}, found.culprit
	}
	return fallback, culprit(question)
}

var noAnswer = check.Attribution{Name: string(Unexplained)}

// numbers returns the sorted Seq of the events that are not nil.
func numbers(events []*event) (all []int) {
	for _, e := range events {
		if e != nil {
			all = append(all, e.Seq)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Lookup finds an entry. For any other name it returns the entry "unexplained" and false.
func Lookup(name string) (Entry, bool) {
	for _, entry := range Catalogue {
		if entry.Name == name {
			return *entry, true
		}
	}
	if isRuleName(name) {
		entry := brokenRule
		entry.Name = name
		return entry, true
	}
	return Entry{
		Name: string(Unexplained), Kind: Unexplained,
		Harm:   "a violation that matches no known defect or risk",
		Repair: "the cause is uncertain; the replay shows all steps",
	}, false
}

// KindOf returns the kind of the named cause.
func KindOf(name string) Kind {
	entry, _ := Lookup(name)
	return entry.Kind
}

// Names lists the entries of one kind in alphabetical order.
func Names(kind Kind) (names []string) {
	for _, entry := range Catalogue {
		if entry.Kind == kind {
			names = append(names, entry.Name)
		}
	}
	slices.Sort(names)
	return names
}
