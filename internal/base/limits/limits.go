// Package limits bounds how much a lock, a worker or a server can make simrun read, keep and
// write. docs/limits.md lists the bounds for users.
package limits

import (
	"math"
	"runtime/debug"
	"strings"
	"time"
)

// Sizes, in bytes unless noted.
const (
	Sentence = 240       // runes in the summary of a finding
	Line     = 1 << 10   // one line of an event, such as the name of a leftover key
	Message  = 4 << 10   // the message of a panic
	Stack    = 16 << 10  // a goroutine dump
	Text     = 64 << 10  // the text of an event: a message, stacks, and the output of the process
	History  = 1 << 20   // a line of history.jsonl; larger than the sum of the sizes above
	Output   = 32 << 10  // the head of a process's output
	Crash    = 1 << 20   // its tail; a fatal error prints its cause first, and then all goroutines
	Reply    = 32 << 20  // a child's reply for one seed
	Answer   = 16 << 10  // a line of the worker protocol
	Value    = 16 << 20  // a Redis command or reply that simrun inspects
	GoStack  = 64 << 20  // the stack of one goroutine
	Memory   = 768 << 20 // a process that runs seeds or serves as a live client; see [Process]
	Section  = 16 << 10  // what such a process keeps for one section, roughly
	Worker   = 3 << 30   // a user's worker; a JVM takes hundreds of megabytes just to start
)

// Counts and times.
const (
	ScriptCalls = 50_000                // commands that one script may call on an embedded Redis
	Script      = 10 * time.Second      // run time of one script on an embedded Redis in live mode
	Idle        = 100_000               // commands per client in virtual time while nobody enters; built-in runs send a few thousand
	MemoryPoll  = 50 * time.Millisecond // between two checks of a process's memory
)

// Process returns the memory limit of a child: [Memory], or eight times GOMEMLIMIT if the user
// has set that. The race detector needs several times as much.
func Process() int64 {
	most := int64(Memory)
	if soft := debug.SetMemoryLimit(-1); soft < math.MaxInt64/8 {
		most = 8 * soft
	}
	if Race {
		most *= 8
	}
	return most
}

// File is the size of the largest history or results.json that simrun reads. Reading takes
// several times as much memory. A process within [Process] cannot record a larger history.
func File() int64 { return max(Process(), Memory) / 3 }

// Cut keeps the first most bytes of s, and marks the cut.
func Cut(s string, most int) string {
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "… (cut)"
}

// Shorten cuts s to at most n runes. A text that was cut ends in an ellipsis.
func Shorten(s string, n int) string {
	if r := []rune(s); len(r) > n {
		return string(r[:n-1]) + "…"
	}
	return s
}
