package history

import (
	"fmt"
	"strings"
	"time"
)

// This file has the terms that differ between locks. A sentence takes them when it is composed, so the
// text of a user or a server that it quotes stays as it is.

// ServerName returns what sentences call the server of a lock.
func ServerName(ownServer bool) string {
	if ownServer {
		return "the server"
	}
	return "Redis"
}

// ServerName returns what sentences call the server of the run's lock.
func (h *Header) ServerName() string { return ServerName(h.OwnServer) }

// Terms are a language's names for the parts of a lock's API.
type Terms struct {
	Lease, Key, Database string // the settings that a lock gets
	BySections           string // the options for a key that does not name its holder
	Cancellable          string // what a caller cancels
	Ended, HadEnded      string // clauses about a call whose caller has stopped waiting
	Finally              string // where code runs in spite of an error

	foreign bool
}

// Terms returns the terms of the language.
func (l Language) Terms() Terms {
	if l == "" {
		return Terms{
			Lease: "Env.Lease", Key: "Env.Key", Database: "the database of Env.Redis", BySections: "Strategy.Holders or Strategy.BySections",
			Cancellable: "context", Ended: "its context ended", HadEnded: "its context had ended", Finally: "a deferred call",
		}
	}
	t := Terms{
		Lease: "env.lease", Key: "env.key", Database: "env.db", BySections: "the option by_sections",
		Cancellable: "acquire", Ended: "its time was up", HadEnded: "its time was up", Finally: "a finally block", foreign: true,
	}
	if l != Python {
		t.BySections = "the option bySections"
	}
	if l == Java {
		t.Lease, t.Key, t.Database = "env.lease()", "env.key()", "env.db()"
	}
	return t
}

// Terms returns the terms of the run's lock.
func (h *Header) Terms() Terms { return LanguageOf(h.Strategy).Terms() }

// Method returns the name of a call that is the given method in Go, such as Acquire.
func (t Terms) Method(inGo string) string {
	if t.foreign {
		return strings.ToLower(inGo)
	}
	return inGo
}

// ContextOf names what is cancelled when a caller cancels that call.
func (t Terms) ContextOf(method string) string {
	if t.foreign {
		return "the " + t.Method(method)
	}
	return "the context of " + method
}

// Declare says how to set a time, given its names in Go's Strategy and in Python's options.
func (l Language) Declare(inGo, inPython string, d time.Duration) string {
	inCamelCase := strings.ToLower(inGo[:1]) + inGo[1:]
	switch l {
	case Python:
		return fmt.Sprintf("add to options: %q: %v", inPython, d.Seconds())
	case Node:
		return fmt.Sprintf("add to options: %s: %d", inCamelCase, d.Milliseconds())
	case Java:
		return fmt.Sprintf("add to options: %q, Duration.ofMillis(%d)", inCamelCase, d.Milliseconds())
	}
	unit, name := time.Millisecond, "Millisecond"
	switch {
	case d%time.Hour == 0:
		unit, name = time.Hour, "Hour"
	case d%time.Minute == 0:
		unit, name = time.Minute, "Minute"
	case d%time.Second == 0:
		unit, name = time.Second, "Second"
	}
	return fmt.Sprintf("add to Strategy: %s: %d * time.%s", inGo, d/unit, name)
}
