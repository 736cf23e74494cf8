// Package guarantee defines the scenarios that measure what a lock guarantees.
//
// In a [Case], A holds the lock and meets one fault, while B waits. Its name says all about it, so any program can
// replay it: in limit-pause28s-at1970ms-work2s-lease30s, A is paused for 28 s just before the end of its work.
// Package scenarios reads such names, and package measure runs the cases.
package guarantee

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// Kind names what happens to the holder.
type Kind string

// The kinds.
const (
	Work      Kind = "work" // nothing; only the length of the work counts
	Pause     Kind = "pause"
	LateGrant Kind = "late-grant"
	ClockJump Kind = "clock-jump"
	Partition Kind = "partition" // its requests get no answer
	Reset     Kind = "reset"     // its requests fail at once
	Crash     Kind = "crash"
	Hang      Kind = "hang" // its work is stuck, while its renewals go on
	Stop      Kind = "stop" // the time that its work takes to stop once the lock cancels it; no case has this kind
)

// fault is how a kind appears in a scenario. Both texts take the length and the moment, and yaml also the victims.
type fault struct{ yaml, sentence string }

var faults = map[Kind]fault{
	Pause: {"pause: {for: %[1]v, on: entered, after: %[2]v, %[3]s}", "After %[2]s, it is paused for %[1]s."},
	LateGrant: {
		"message: {do: delay, by: %[1]v, part: reply, client: A, on: locked}",
		"The reply that grants it the lock is %[1]s late.",
	},
	ClockJump: {"clock-jump: {by: %[1]v, on: entered, after: %[2]v}", "After %[2]s, Redis's clock jumps ahead by %[1]s."},
	Partition: {"partition: {for: %[1]v, on: entered, after: %[2]v, %[3]s}", "After %[2]s, it is cut off from Redis for %[1]s."},
	Reset: {
		"toxic: {type: reset_peer, for: %[1]v, on: entered, after: %[2]v, %[3]s}",
		"After %[2]s, its connections to Redis fail for %[1]s.",
	},
	Crash: {"crash: {on: entered, after: %[2]v, %[3]s}", "After %[2]s, it crashes."},
	Hang:  {"hang: {client: A, for: %[1]v, on: entered, after: %[2]v}", "After %[2]s, its work hangs for %[1]s."},
}

// Case is one scenario of a guarantee.
type Case struct {
	Kind        Kind
	Length, At  time.Duration // of the fault; At counts from the holder's entry
	Work, Lease time.Duration

	Declared bool // the work is the user's, and the case counts for the verdict
	Polled   bool // no key shows when the lease ends, so B asks all the time; otherwise it arrives just then
	Quorum   bool
}

// ShortestWork leaves B the time to connect and ask while A is inside.
const ShortestWork = 20 * time.Millisecond

// LongestTime bounds each time of a case, so that their sum is valid in a scenario.
const LongestTime = 1000 * time.Hour

// Name returns the name of the case's scenario.
func (c Case) Name() string {
	words := []string{"limit"}
	if c.Declared {
		words[0] = "declared"
	}
	if c.Kind != Work {
		words = append(words, string(c.Kind)+word(c.Length), "at"+word(c.At))
	}
	words = append(words, "work"+word(c.Work), "lease"+word(c.Lease))
	if c.Polled {
		words = append(words, "polled")
	}
	if c.Quorum {
		words = append(words, "quorum")
	}
	return strings.Join(words, "-")
}

// word writes a time in the characters that a name may have.
func word(d time.Duration) string {
	switch {
	case d%time.Second == 0:
		return fmt.Sprint(int64(d/time.Second), "s")
	case d%time.Millisecond == 0:
		return fmt.Sprint(d.Milliseconds(), "ms")
	}
	return fmt.Sprint(d.Microseconds(), "us")
}

var namePattern = func() *regexp.Regexp {
	const length = `([0-9]{1,13}[mu]?s)`
	return regexp.MustCompile(`^(limit|declared)(?:-([a-z-]+?)` + length + `-at` + length + `)?-work` + length + `-lease` + length + `(-polled)?(-quorum)?$`)
}()

// Parse returns the case that has this name.
func Parse(name string) (Case, bool) {
	m := namePattern.FindStringSubmatch(name)
	if m == nil {
		return Case{}, false
	}
	c := Case{Kind: Work, Declared: m[1] == "declared", Polled: m[7] != "", Quorum: m[8] != ""}
	for i, field := range []*time.Duration{&c.Length, &c.At, &c.Work, &c.Lease} {
		if *field, _ = time.ParseDuration(m[3+i]); *field > LongestTime { // 0 if it is absent
			return Case{}, false
		}
	}
	if _, isFault := faults[Kind(m[2])]; isFault {
		c.Kind = Kind(m[2])
	}
	return c, c.Name() == name
}

// Waits reports whether B asks from the start, so that a run shows how long others wait.
func (c Case) Waits() bool { return c.Polled || c.Kind == Crash || c.Kind == Hang }

// Summary says what happens.
func (c Case) Summary() string {
	said := fmt.Sprintf("A holder with a lease of %s works for %s, while another client waits.", text.Duration(c.Lease), text.Duration(c.Work))
	if f, hasFault := faults[c.Kind]; hasFault {
		said += " " + fmt.Sprintf(f.sentence, text.Duration(c.Length), text.Duration(c.At))
	}
	return said
}

// YAML returns the case as a scenario file.
func (c Case) YAML() []byte {
	// B's wait and the bounds on it must never end a case early.
	long := 2*(c.Work+c.Length) + 3*c.Lease + time.Minute
	clients := 2
	if c.Declared && c.Kind == Crash { // waiters that give up on a dead holder can only harm each other
		clients = 3
	}
	lines := []string{
		"name: " + c.Name(), fmt.Sprintf("summary: %q", c.Summary()),
		fmt.Sprint("clients: ", clients), "sections: 1", "think: 0s", "network: 50us..100us", "require: {sections: 1}",
		fmt.Sprintf("lease: %v\nwork: %v\nwait: %[3]v\nlimit: %[3]v\nbounds: {starved: %[3]v}", c.Lease, c.Work, long),
	}
	if c.Quorum {
		lines = append(lines, "servers: 3")
	}
	waiter := fmt.Sprintf("hang: {client: B, at: 0s, for: %v, until: expired}", c.Work+c.Length+time.Second)
	switch {
	case c.Kind == Crash || c.Kind == Hang: // B's own polls decide how long it waits, and it may rest until the key expires
		lines = append(lines, "fit: to-lock")
		fallthrough
	case c.Polled:
		waiter = fmt.Sprintf("hang: {client: B, at: 0s, for: %v}", ShortestWork/4)
	case c.Kind == LateGrant: // the user's client may have no timeout
		lines = append(lines, fmt.Sprintf("client: {reply-timeout: %v}", long))
	}
	victims := "client: A"
	if c.Polled { // a semaphore gets further holders, if the scenario requires a waiter
		victims, lines = "every: 1", append(lines, "happens: [contended]")
	}
	lines = append(lines, "faults:", "  - "+waiter)
	if clients > 2 {
		lines = append(lines, "  - "+strings.Replace(waiter, "client: B", "client: C", 1))
	}
	if f, hasFault := faults[c.Kind]; hasFault {
		lines = append(lines, "  - "+fmt.Sprintf(f.yaml, c.Length, c.At, victims))
	}
	return []byte(strings.Join(lines, "\n") + "\n")
}
