// Package guarantee defines the scenarios that measure what a lock guarantees.
//
// In a [Case], A meets one fault, and other clients want its lock. Its name says all about it, so any program can
// replay it: in limit-pause28s-any-work2s-lease30s, A is paused for 28 s, at the moment that the seed stands for.
// Package scenarios reads such names, and package measure runs the cases.
package guarantee

import (
	"cmp"
	"fmt"
	"slices"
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
	Partition Kind = "partition" // its messages arrive late; at any moment of a hold, only when TCP resends them
	Dropped   Kind = "dropped"   // they are lost, also a reply that is on its way
	Reset     Kind = "reset"     // its requests fail at once
	Refused   Kind = "refused"   // Redis answers with an error; a client library repeats a command after a reset, but not after this
	Down      Kind = "down"      // nobody can connect, so a client library waits ever longer before it tries again
	Delayed   Kind = "delayed"   // one request is held up, so that its repeat can overtake it
	Crash     Kind = "crash"
	Hang      Kind = "hang"  // its work is stuck, while its renewals go on
	Block     Kind = "block" // its work blocks the event loop
	Eviction  Kind = "eviction"
	Stop      Kind = "stop" // the time that its work takes to stop once the lock cancels it; no case has this kind
)

// Outages lists the ways in which Redis can be out of reach. A limit for outages is the least of theirs.
var Outages = []Kind{Partition, Dropped, Reset, Refused, Down, Delayed}

// Faults lists the kinds that have a length, and can begin at any moment.
var Faults = slices.Concat([]Kind{Pause}, Outages, []Kind{LateGrant, ClockJump})

// IsOutage reports whether the kind is one of [Outages].
func (k Kind) IsOutage() bool { return slices.Contains(Outages, k) }

// fault is how a kind appears in a scenario. Both texts take the length, and yaml also the trigger and the victims.
type fault struct{ yaml, sentence, noun string }

var faults = map[Kind]fault{
	Pause:     {"pause: {for: %[1]v, %[2]s, %[3]s}", "it is paused for %[1]s", "a pause"},
	LateGrant: {"message: {do: delay, by: %[1]v, part: reply, %[2]s, %[3]s}", "a reply to it is %[1]s late", "a late reply"},
	ClockJump: {"clock-jump: {by: %[1]v, %[2]s}", "Redis's clock jumps ahead by %[1]s", "a clock jump"},
	Partition: {"partition: {for: %[1]v, %[2]s, %[3]s}", "it is cut off from Redis for %[1]s", "lost packets"},
	Dropped:   {"partition: {mode: drop, for: %[1]v, %[2]s, %[3]s}", "its messages are lost for %[1]s", "dropped messages"},
	Reset:     {"toxic: {type: reset_peer, stream: upstream, for: %[1]v, %[2]s, %[3]s}", "its connections to Redis fail for %[1]s", "resets"},
	Refused:   {"refuse: {error: BUSY, for: %[1]v, %[2]s}", "Redis refuses all commands for %[1]s", "refused commands"},
	Down:      {"redis-restart: {data: kept, for: %[1]v, %[2]s}", "Redis is down for %[1]s", "Redis down"},
	Delayed:   {"message: {do: delay, by: %[1]v, %[2]s, %[3]s}", "a request of it is %[1]s late", "a late request"},
	Crash:     {"crash: {%[2]s, %[3]s}", "it crashes%.0[1]s", "a crash"},
	Hang:      {"hang: {for: %[1]v, %[2]s, %[3]s}", "its work hangs for %[1]s", "a hang"},
	Block:     {"block: {for: %[1]v, %[2]s, %[3]s}", "its work blocks the event loop for %[1]s", "a blocked event loop"},
	Eviction:  {"delete: {keys: all, %[2]s}", "Redis loses its keys%.0[1]s", "an eviction"},
}

// heldReplies delays replies by exactly its length. It stands for [LateGrant] at a request of the service, because no
// fault can choose that one reply. It also completes [Partition], whose retransmissions come at only a few times.
var heldReplies = fault{yaml: "partition: {direction: downstream, mode: hold, for: %[1]v, %[2]s, %[3]s}", sentence: "replies to it are held up for %[1]s"}

const atAnyMoment = "on: entered, after: any"

// AtAnyMoment returns the kind as an entry of a scenario's faults, which hits the first holder.
func (k Kind) AtAnyMoment(length time.Duration) string {
	return fmt.Sprintf(faults[k].yaml, length, atAnyMoment, "client: any")
}

// AtEntry is like [Kind.AtAnyMoment], but the fault comes as that holder enters.
func (k Kind) AtEntry(length time.Duration) string {
	return fmt.Sprintf(faults[k].yaml, length, "on: entered", "client: any")
}

// Noun names a kind of fault in a sentence or a table.
func (k Kind) Noun() string { return cmp.Or(faults[k].noun, string(k)) }

// Case is one scenario of a guarantee.
type Case struct {
	Kind        Kind
	Length, At  time.Duration // of the fault; At counts from the holder's entry
	Work, Lease time.Duration

	Declared bool // the work is the user's, and the case counts for the verdict
	Polled   bool // no key shows when the lease ends, so B asks all the time; otherwise it arrives just then
	Quorum   bool
	// Again means that A is alone, and asks once more after a tenth of its lease.
	Again bool

	Rollback time.Duration // how long cancelled work takes to stop; 0 for the usual

	// Any replaces At by each moment of package moment. The work then takes any time up to Work.
	Any    bool
	Server int  // the only one that the fault hits; 0 for all
	Held   bool // see heldReplies

	// In a timed case, At counts from the start of the run, and A's only company is a rival that comes at Arrival, unless that is 0.
	Timed   bool
	Arrival time.Duration

	// These are for a crash.
	EarlierHolds int           // of A, each with the same work; B then arrives at the crash
	Back         time.Duration // Redis's clock jumps back, so that B has the time to back off, as it would in a long queue
}

// QuorumServers is the number of servers of a case with Quorum.
const QuorumServers = 3

// Latency is the longest time that a message of a case takes.
const Latency = 100 * time.Microsecond

// ShortestWork leaves B the time to connect and ask while A is inside.
const ShortestWork = 20 * time.Millisecond

// LongestTime bounds each time of a case, so that their sum is valid in a scenario.
const LongestTime = 1000 * time.Hour

// With returns the case with another length of the fault, or else of the work.
func (c Case) With(value time.Duration) Case {
	value = min(max(value, time.Millisecond), LongestTime).Truncate(time.Microsecond)
	if c.Kind == Work {
		c.Work = value
	} else {
		c.Length = value
	}
	return c
}

// AtAnyMoment returns a case with the lease and the servers of c, whose holds are those of each fault at any moment of some work.
func (c Case) AtAnyMoment(work time.Duration) Case {
	return Case{Kind: Pause, Length: time.Millisecond, Any: true, Work: work, Lease: c.Lease, Quorum: c.Quorum}
}

// Waits reports whether B asks from the start, so that a run shows how long others wait.
func (c Case) Waits() bool {
	return !c.Timed && !c.Any && (c.Polled || c.Kind == Crash || c.Kind == Hang)
}

func (c Case) fault() (fault, bool) {
	if c.Held {
		return heldReplies, true
	}
	f, ok := faults[c.Kind]
	return f, ok
}

// Summary says what happens.
func (c Case) Summary() string {
	said := "A holder with a lease of %s works for %s, while another client waits."
	if c.Timed || c.Again || c.Any {
		said = "A client with a lease of %s has work of %s."
	}
	said = fmt.Sprintf(said, text.Duration(c.Lease), text.Duration(c.Work))
	f, hasFault := c.fault()
	switch {
	case c.Any:
		said += " At any moment of a hold, " + fmt.Sprintf(f.sentence, text.Duration(c.Length)) + "."
	case hasFault:
		said += " After " + text.Duration(c.At) + ", " + fmt.Sprintf(f.sentence, text.Duration(c.Length)) + "."
	}
	if c.EarlierHolds > 0 {
		said += " That comes after " + text.Count(c.EarlierHolds, "hold") + "."
	}
	if c.Back > 0 {
		said += " Redis's clock then jumps back by " + text.Duration(c.Back) + ", so that the waiter backs off as in a long queue."
	}
	if c.Again {
		said += " It asks again before that lease ends."
	}
	if c.Server > 0 {
		said += fmt.Sprintf(" That concerns only server %d.", c.Server)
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
	return Case{Kind: Work, Lease: lease.Round(time.Microsecond), Polled: !t.KeyKeepsOut(), Quorum: quorum}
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

// OlderKey is why the limits of a leader are unknown.
const OlderKey = "a client enters again on its earlier key, and a fault may then only need to outlast the rest of the lease"

// InherentShare is the part of the limit for a clock jump from which another limit is that of the lease itself.
const InherentShare = 0.9
