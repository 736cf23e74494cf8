// Package guarantee defines the scenarios that measure what a lock guarantees.
//
// In a [Case], A meets one fault, and other clients want its lock. Its name says all about it, so any program can
// replay it: in limit-pause28s-at1970ms-work2s-lease30s, A is paused for 28 s just before the end of its work.
// Package scenarios reads such names, and package measure runs the cases.
package guarantee

import (
	"cmp"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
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
	Eviction  Kind = "eviction"
	Stop      Kind = "stop" // the time that its work takes to stop once the lock cancels it; no case has this kind
)

// fault is how a kind appears in a scenario. Both texts take the length, and yaml also the trigger and the victims.
type fault struct{ yaml, sentence string }

var faults = map[Kind]fault{
	Pause:     {"pause: {for: %[1]v, %[2]s, %[3]s}", "it is paused for %[1]s"},
	LateGrant: {"message: {do: delay, by: %[1]v, part: reply, client: A, %[2]s}", "a reply to it is %[1]s late"},
	ClockJump: {"clock-jump: {by: %[1]v, %[2]s}", "Redis's clock jumps ahead by %[1]s"},
	Partition: {"partition: {for: %[1]v, %[2]s, %[3]s}", "it is cut off from Redis for %[1]s"},
	Reset:     {"toxic: {type: reset_peer, stream: upstream, for: %[1]v, %[2]s, %[3]s}", "its connections to Redis fail for %[1]s"},
	Crash:     {"crash: {%[2]s, %[3]s}", "it crashes%.0[1]s"},
	Hang:      {"hang: {client: A, for: %[1]v, %[2]s}", "its work hangs for %[1]s"},
	Eviction:  {"delete: {keys: all, %[2]s}", "Redis loses its keys%.0[1]s"},
}

// Failure is another way in which the messages of a case fail.
type Failure string

// The failures.
const (
	Refused Failure = "refused" // a client library repeats a command after a reset, but not after this
	Dropped Failure = "dropped" // unlike a reset, this loses a reply that is on its way
	Delayed Failure = "delayed" // one request is held up, so that its repeat can overtake it
	Down    Failure = "down"    // nobody can connect, so a client library waits ever longer before it tries again
	Held    Failure = "held"    // all replies are late, because no fault can choose one to a request of the service
)

var failures = map[Failure]fault{
	Refused: {"refuse: {error: BUSY, for: %[1]v, %[2]s}", "Redis refuses all commands for %[1]s"},
	Delayed: {"message: {do: delay, by: %[1]v, %[2]s, %[3]s}", "a request of it is %[1]s late"},
	Down:    {"redis-restart: {data: kept, for: %[1]v, %[2]s}", "Redis is down for %[1]s"},
	Held:    {"partition: {direction: downstream, for: %[1]v, %[2]s, %[3]s}", "replies to it are held up for %[1]s"},
	Dropped: {"partition: {mode: drop, for: %[1]v, %[2]s, %[3]s}", "its messages are lost for %[1]s"},
}

// Case is one scenario of a guarantee.
type Case struct {
	Kind        Kind
	Length, At  time.Duration // of the fault; At counts from the holder's entry
	Work, Lease time.Duration

	Declared bool // the work is the user's, and the case counts for the verdict
	Polled   bool // no key shows when the lease ends, so B asks all the time; otherwise it arrives just then
	Quorum   bool
	// Again means that A asks once more while its first lease lasts. A fault begins at its first release, and At
	// counts from the end of that release to the next acquire. If At is 0, A is alone, and waits for a tenth of its lease.
	Again bool

	Rollback time.Duration // how long cancelled work takes to stop; 0 for the usual
	Patient  bool          // Env.Redis has no timeout for replies

	// In a timed case, At counts from the start of the run, and A has only the company that these fields give it.
	Timed   bool
	Company Company
	Rivals  int           // further clients
	Arrival time.Duration // of the rivals
	Server  int           // the only one that the fault hits; 0 for all
	Failure Failure
}

// Company says what B does in a timed case.
type Company string

// The values of [Case].Company.
const (
	Alone       Company = ""
	AfterHolder Company = "waiting"  // B has the lock first
	BeforeNext  Company = "followed" // B asks just before the fault ends
)

// ShortestWork leaves B the time to connect and ask while A is inside.
const ShortestWork = 20 * time.Millisecond

// LongestTime bounds each time of a case, so that their sum is valid in a scenario.
const LongestTime = 1000 * time.Hour

// Waits reports whether B asks from the start, so that a run shows how long others wait.
func (c Case) Waits() bool { return !c.Timed && (c.Polled || c.Kind == Crash || c.Kind == Hang) }

func (c Case) fault() (fault, bool) {
	if f, ok := failures[c.Failure]; ok {
		return f, true
	}
	if c.Again && c.Kind == Reset { // so that the client library does not save the release
		return failures[Refused], true
	}
	f, ok := faults[c.Kind]
	return f, ok
}

// Summary says what happens.
func (c Case) Summary() string {
	said := "A holder with a lease of %s works for %s, while another client waits."
	if c.Timed || c.Again {
		said = "A client with a lease of %s has work of %s."
	}
	said = fmt.Sprintf(said, text.Duration(c.Lease), text.Duration(c.Work))
	f, hasFault := c.fault()
	switch {
	case c.Kind == LateGrant && !c.Timed:
		said += " The reply that grants it the lock is " + text.Duration(c.Length) + " late."
	case hasFault && c.Again:
		said += " When it releases, " + fmt.Sprintf(f.sentence, text.Duration(c.Length)) + "."
	case hasFault:
		said += " After " + text.Duration(c.At) + ", " + fmt.Sprintf(f.sentence, text.Duration(c.Length)) + "."
	}
	if c.Again {
		said += " It asks again before that lease ends."
	}
	if c.Server > 0 {
		said += fmt.Sprintf(" That concerns only server %d.", c.Server)
	}
	if c.Patient {
		said += " Its Redis client has no timeout for replies."
	}
	if c.Rollback > 0 {
		said += " Cancelled work takes " + text.Duration(c.Rollback) + " to stop."
	}
	return said
}

// FromMS converts a time of the results, which is in milliseconds. It rounds away the error of the float.
func FromMS(ms float64) time.Duration { return time.Duration(ms * 1e6).Round(time.Microsecond) }

// FormatMS formats such a time exactly.
func FormatMS(ms float64) string { return text.Duration(FromMS(ms)) }

// FaultFree returns the case of a lock without a fault, and without work.
func FaultFree(t *history.Traits, quorum bool) Case {
	lease := cmp.Or(time.Duration(t.Declared), t.FixedLease(), history.UsualLease)
	return Case{Kind: Work, Lease: lease.Round(time.Microsecond), Polled: !t.Keyed || t.Endless && t.TakesOver, Quorum: quorum}
}

// RoundBelow returns the next round time below d. Such times are 2 to 5 % apart.
func RoundBelow(d time.Duration) time.Duration {
	step := time.Millisecond
	for unit := step; unit <= d/20; unit *= 10 {
		for _, digit := range []time.Duration{1, 2, 5} {
			if digit*unit <= d/20 {
				step = digit * unit
			}
		}
	}
	return max(d-1, 0).Truncate(step)
}

// InherentShare is the part of the limit for a clock jump from which another limit is that of the lease itself.
const InherentShare = 0.9
