//go:build ci

// Package secondopinion asks a general checker of linearizability, porcupine, what
// package check answers with checkers of its own, and compares the answers.
//
// A history becomes four questions, each a history of calls and a sequential model:
//
//	mutex    do the critical sections fit a mutex?                      overlap
//	counter  do the sections that wrote fit a counter, each in one step? lost-update
//	order    did the store see the holders in their order?           stale-write
//	lease    do the answers of the lock fit a mutex with leases?        false-release, foreign-release, no-lease
//
// Goals: a mistake in a checker shows as a disagreement; what the two are meant to see
// differently has a name and a reason in exceptions.
// Non-goals: the other properties, which are about time or about the key alone.
package secondopinion

import (
	"math"

	"github.com/anishathalye/porcupine"

	"github.com/lockchaos/simrun/internal/history"
)

// question is one way to ask about a history.
type question struct {
	name       string
	properties []string // that a history breaches if porcupine finds no order for its calls
	calls      func([]history.Event) []porcupine.Operation
	model      porcupine.Model
}

var questions = []question{
	{"mutex", []string{"overlap"}, sections, mutex},
	{"counter", []string{"lost-update"}, updates, counter},
	{"order", []string{"stale-write"}, accesses, order},
	{"lease", []string{"false-release", "foreign-release", "no-lease"}, answers, leases.ToModel()},
}

// never is when a call returns whose end nobody saw: it may take effect at any time.
const never = math.MaxInt64

// The calls.
type (
	lock   struct{ client string } // mutex: the client gets the lock
	unlock struct{ client string } // mutex: it gives it up
	update struct{ from int64 }    // counter: a section wrote what it computed from this version
	read   visit                   // order
	write  visit                   // order
	visit  struct {
		client string
		entry  int
	}
	section struct {
		client string
		number int
	}
)

func call(input any, from, to int) porcupine.Operation {
	return porcupine.Operation{Input: input, Call: int64(from), Return: int64(to)}
}

func open(input any, from int) porcupine.Operation {
	return porcupine.Operation{Input: input, Call: int64(from), Return: never}
}

// sections: a client takes the mutex while it waits and gives it up once it is outside.
func sections(events []history.Event) (calls []porcupine.Operation) {
	asked, inside := map[string]int{}, map[string]bool{}
	for _, e := range events {
		c := e.Client
		switch e.Kind {
		case history.Waiting:
			asked[c] = e.Seq
		case history.Entered:
			inside[c] = true
			calls = append(calls, call(lock{c}, asked[c], e.Seq))
		case history.Left, history.Crashed:
			if inside[c] {
				inside[c] = false
				calls = append(calls, open(unlock{c}, e.Seq))
			}
		}
	}
	return calls
}

var mutex = porcupine.Model{
	Init: func() any { return "" },
	Step: func(holder, input, _ any) (bool, any) {
		switch in := input.(type) {
		case lock:
			return holder == "", in.client
		case unlock:
			return holder == in.client, ""
		}
		return false, holder
	},
}

// updates: a section that wrote has read and written in one step, at some time between.
func updates(events []history.Event) (calls []porcupine.Operation) {
	began := map[section]int{}
	for _, e := range events {
		s := section{e.Client, e.Section}
		switch e.Kind {
		case history.Entered:
			began[s] = e.Seq
		case history.Wrote:
			calls = append(calls, call(update{e.Version}, began[s], e.Seq))
		}
	}
	return calls
}

var counter = porcupine.Model{
	Init: func() any { return int64(0) },
	Step: func(version, input, _ any) (bool, any) {
		return version == input.(update).from, version.(int64) + 1
	},
}

// accesses: what reached the store, when it did.
func accesses(events []history.Event) (calls []porcupine.Operation) {
	entry := map[section]int{}
	for _, e := range events {
		s := section{e.Client, e.Section}
		switch e.Kind {
		case history.Entered:
			entry[s] = e.Seq
		case history.Read:
			calls = append(calls, call(read{e.Client, entry[s]}, e.Seq, e.Seq))
		case history.Wrote:
			calls = append(calls, call(write{e.Client, entry[s]}, e.Seq, e.Seq))
		}
	}
	return calls
}

// latest is the last to enter of those who have read, and the last of the others.
type latest struct{ first, other visit }

// order accepts no write of a client once one that entered after it has read.
var order = porcupine.Model{
	Init: func() any { return latest{} },
	Step: func(state, input, _ any) (bool, any) {
		l := state.(latest)
		switch in := input.(type) {
		case read:
			v := visit(in)
			switch {
			case v.client == l.first.client:
				l.first.entry = max(l.first.entry, v.entry)
			case v.entry > l.first.entry:
				l = latest{v, l.first}
			case v.entry > l.other.entry:
				l.other = v
			}
		case write:
			rival := l.first
			if rival.client == in.client {
				rival = l.other
			}
			return rival.entry < in.entry, l
		}
		return true, l
	},
}
