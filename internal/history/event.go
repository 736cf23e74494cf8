// Package history reads and writes the record of one run: a header, then one event per line of JSON.
// The same run gives the same bytes. A history is all that is needed to judge and draw its run.
package history

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/stack"
)

// Process returns the client whose process runs a thread: A for both A.2 and A.
func Process(thread string) string {
	name, _, _ := strings.Cut(thread, ".")
	return name
}

// Outsider names a third party that overwrote the lock's key. It is also the value written.
const Outsider = "outsider"

// Kind names what happened. A scenario's `on:` uses the same words.
type Kind string

// Events of a client. Each carries Client and, from Waiting to Released, Section.
const (
	Waiting       Kind = "waiting"        // Acquire was called; Value is ContextEnded if it went on making requests after its context had ended
	Acquired      Kind = "acquired"       // Acquire returned a lease; Fence; Dur, see Refused
	Refused       Kind = "refused"        // Acquire returned an error; Detail is its class; Value, see ContextEnded; Dur is how late it was, if over a minute
	Entered       Kind = "entered"        // the client is inside its critical section
	Read          Kind = "read"           // the store answered a read; Value is the stock, Version its version; Fence
	Checked       Kind = "checked"        // the client passed its last check before the write; if it asked its lock, Detail is Asked and Dur the call's duration
	Wrote         Kind = "wrote"          // the store accepted a write; Value is the new stock, Version the version it was computed from; Fence
	Rejected      Kind = "rejected"       // the store refused a write for its old fencing token; Fence
	Unanswered    Kind = "unanswered"     // the client gave up waiting for the store's answer
	SoldOut       Kind = "sold-out"       // the client read a stock of 0 and has nothing to write
	Noticed       Kind = "noticed"        // the client saw that its lease is lost; Detail is the cause; if it had to ask its lock, Dur is the call's duration
	Aborted       Kind = "aborted"        // the client rolled its section back after a loss; it is inside until Left; Value is ContextEnded if its work returns that error
	Reentered     Kind = "reentered"      // the client, inside, acquired the lock once more; Value is how deep it is now
	InnerReleased Kind = "inner-released" // the client, inside, released one of several entries; Value is how deep it still is; Detail is the error's class, empty for success
	Extended      Kind = "extended"       // the client, inside, extended its lease itself; Detail is the error's class, empty for success
	Closed        Kind = "closed"         // the client, inside, closed its lock and its connections to Redis; or Detail is Shutdown
	Left          Kind = "left"           // the client is outside its critical section again
	Releasing     Kind = "releasing"      // Release was called; Value is ContextEnded if a request of it failed because its context was cancelled, or had ended before the call
	Released      Kind = "released"       // Release returned; Detail is the error's class, empty for success; Value, see ContextEnded
	GaveUp        Kind = "gave-up"        // the client ran out of attempts and skips its section
	Crashed       Kind = "crashed"        // the client's process is dead
	Restarted     Kind = "restarted"      // the client has a new process; Detail is its new owner name, if it has one
	Done          Kind = "done"           // the client has finished all its sections
)

// Events of the application, whose code runs inside the calls into the lock.
const (
	Accessed Kind = "accessed" // Client used a shared record; Text is its key
	Violated Kind = "violated" // Client reported a broken rule; Detail is the rule, Text what happened
)

// Asked is the Detail of [Checked] if the lock was asked whether it still held, and said yes.
const Asked = "asked"

// Listening is the Detail of [Waiting] if a fault hit a request by which the acquire [Listens] on its way to Redis.
const Listening = "listening"

// Shutdown is the Detail of [Closed] if another goroutine begins to close the lock, and the
// connections stay open. Value is [ContextEnded] if the job's context ends too; Answered is when Close returned.
// Call is [InClose], or empty if the lock has no Close.
const Shutdown = "shutdown"

// cannotReenter begins the Detail of an [Unsupported] event. Histories and results store it, so it is a part of their formats.
const cannotReenter = "be acquired again by its holder"

// CannotReenter returns the Detail of [Unsupported] for a lock that refused its own holder with an error of a class.
func CannotReenter(class string) string { return cannotReenter + " (" + class + ")" }

// IsCannotReenter reports whether [CannotReenter] has made a Detail.
func IsCannotReenter(detail string) bool { return strings.HasPrefix(detail, cannotReenter) }

// The Value of [Refused] and [Released].
const (
	ContextEnded = 1 // the caller's context had ended when the call returned
	NoWaiting    = 2 // the caller had asked the lock not to wait
)

// The Detail of [WorkFailed].
const (
	WorkErrs      = "" // it returns an error, or throws
	WorkCancelled = "cancelled"
	WorkPanics    = "panic"
)

// The Detail of [Misread].
const (
	Ahead  = "ahead"
	Behind = "behind"
)

// Harmless is the Value of [Misread] if the run has the same events with right clocks.
const Harmless = 1

// The Value of [Unlocked].
const (
	Overwritten = 1 // the client replaced the key with its own
	ZeroTTL     = 2 // the client set the key's time to live to 0 or less
)

// UpperBound is the Value of [Fired] if an event may end the fault before its Dur is over.
const UpperBound = 1

// Uncaught is the Value of [Raised] if the exception has ended a thread, or a task that nobody awaited. Such an event
// may also lie outside a hold.
const Uncaught = 1

// OneOff is the Value of a [Residue] that is left only once per process, lock object or Redis client.
const OneOff = 1

// Classes of errors that the judge reads. Package errclass has them all.
const (
	RenewalCapped = "renewal capped"
	NotAcquired   = "not acquired"
	NetworkError  = "network"
	OtherError    = "other error"
)

// Busy reports whether a [Refused] event may be the lock's way to say that it is taken.
func Busy(e *Event) bool {
	return !e.HasEndedContext() && (e.Detail == NotAcquired || e.Detail == OtherError)
}

// Events at Redis. They come from watching the key around each command, so they work for any lock.
const (
	Command  Kind = "command"  // a command of the lock arrived; Client sent it; Detail is its name; Value, see Resent
	Locked   Kind = "locked"   // the key was created or changed hands; Client owns it; Dur is its time to live
	Renewed  Kind = "renewed"  // Client lengthened the life of the key of Owner; Dur is its new time to live
	Joined   Kind = "joined"   // Client raised the entry count of Owner's key, as if Owner had reentered
	Unlocked Kind = "unlocked" // Client removed the key, which Owner owned; without a Client, a third party did
	Voted    Kind = "voted"    // Server now holds the key for Client instead of Owner; either may be empty
	Expired  Kind = "expired"  // Owner's key ended without a command; Dur is how early, after a clock jump or data loss
)

// Events that only explain a run; see [Kind.Note].
const (
	OtherCommand Kind = "other-command"  // like Command, for a request of the service around the lock; see [Scope]
	Shortened    Kind = "shortened"      // Client shortened the life of the key of Owner; Dur is its new time to live
	Changed      Kind = "changed"        // the key of a lock that is judged by sections changed; Detail says how, see KeyCreated
	Rewritten    Kind = "rewritten"      // Client replaced the value by which it owns the key
	Signalled    Kind = "signalled"      // the lock signalled a loss, and Client could not act on that at once
	Retrying     Kind = "retrying"       // a release of Client failed, and it will try once more; Detail is the error's class
	AtReplica    Kind = "at-replica"     // Client sent a command to the replica; Detail is its name, Dur the lag
	AtOldPrimary Kind = "at-old-primary" // the command of Client went to a primary that a failover has replaced; Detail is its name
	Errored      Kind = "errored"        // Redis answered a command of Client with an error; Detail is the command's name, Text the error
	Undelivered  Kind = "undelivered"    // a send of Client can no longer arrive; it has the links of a Command; Detail is its name, or Dialing; Sent is 0 if it never left the client
	Denied       Kind = "denied"         // Redis said no to a command of Client, which had lost its key; Detail is the command's name, Text the answer
	SameToken    Kind = "same-token"     // Client sent or stored the value by which Owner has, or had, the key
	Queued       Kind = "queued"         // Client added an entry to a list or sorted set beside the lock's key; Text names that key; Value numbers the entry
	Dequeued     Kind = "dequeued"       // the entry that Client had added is gone; Text and Value are those of its event Queued
	Neighbour    Kind = "neighbour"      // a neighbour of Client entered or began to release, as Detail says; Text names its key or database
	Rested       Kind = "rested"         // Client has skipped its polls for Dur, while it could not get the lock
	Occupied     Kind = "occupied"       // other requests of Client take all its connections for Dur
	Published    Kind = "published"      // Redis sent a published message to Client
	Scripted     Kind = "scripted"       // the script of Client's command made Value calls; Detail names them; only in a survey
	Misread      Kind = "misread"        // the lock of Client first read its clock, which is wrong by Dur; Detail is Ahead or Behind; Value, see Harmless
	WorkFailed   Kind = "work-failed"    // the work of Client fails inside the code that wraps it; Detail says how, see WorkErrs
	Raised       Kind = "raised"         // during a hold of Client, an exception ended a thread or was logged; Text describes it; Value, see Uncaught
	Logged       Kind = "logged"         // Text is what a process of Client wrote to standard error; only at the end of a live run
)

// Events of the harness.
const (
	Unsupported Kind = "unsupported" // the client's lock cannot do what the scenario's clients do; Detail says what
	Unkept      Kind = "unkept"      // clients sent commands that make the key, and Redis never held it
	Fired       Kind = "fired"       // a fault took effect; Fault is its id, Client its target, Detail the proof, Text what it did, Dur how long it is to last: 0 if it is over at once; Value is UpperBound if Dur is only an upper bound
	Over        Kind = "over"        // a fault that lasted has ended; Fault, Client
	Unfired     Kind = "unfired"     // a fault could not take effect on its target; Fault, Client, Detail says why
	Finding     Kind = "finding"     // the lock misbehaved as a program: Detail is the class (panic, blocked, spin, ...), Text the stack
	Residue     Kind = "residue"     // the run left Detail behind; Value, see OneOff
	End         Kind = "end"         // the last event; Value is the store's stock
)

// Kinds lists every kind of event, in the order of declaration. End is last.
var Kinds = []Kind{
	Waiting, Acquired, Refused, Entered, Read, Checked, Wrote, Rejected, Unanswered, SoldOut,
	Noticed, Aborted, Reentered, InnerReleased, Extended, Closed, Left, Releasing, Released, GaveUp, Crashed, Restarted, Done,
	Accessed, Violated,
	Command, Locked, Renewed, Joined, Unlocked, Voted, Expired,
	OtherCommand, Shortened, Changed, Rewritten, Signalled, Retrying, AtReplica, AtOldPrimary, Errored, Undelivered, Denied, SameToken, Queued, Dequeued, Neighbour, Rested, Occupied, Published, Scripted, Misread,
	WorkFailed, Raised, Logged,
	Unsupported, Unkept, Fired, Over, Unfired, Finding, Residue, End,
}

// Event is one thing that happened. Fields that its kind does not use are zero.
type Event struct {
	Seq     int    `json:"n"` // position in the history, from 1
	At      int64  `json:"t"` // virtual nanoseconds since the run began
	Kind    Kind   `json:"k"`
	Client  string `json:"c,omitempty"`       // the actor, or the target of a fault
	Section int    `json:"s,omitempty"`       // the client's section, from 1
	Owner   string `json:"owner,omitempty"`   // the client that owned the key
	Server  int    `json:"server,omitempty"`  // the Redis server, from 1, if there are several
	Fence   int64  `json:"fence,omitempty"`   // fencing token
	Value   int64  `json:"value,omitempty"`   // stock
	Version int64  `json:"version,omitempty"` // version of the stock
	Dur     int64  `json:"dur,omitempty"`     // nanoseconds
	Fault   string `json:"fault,omitempty"`   // the fault's id in its scenario, as "1:pause"
	Detail  string `json:"detail,omitempty"`  // one line for people and for `on:`
	Text    string `json:"text,omitempty"`    // a stack, or the text of an error

	// Version 4 links requests, their senders and their effects. Live runs have no links.
	Call   string `json:"call,omitempty"`   // the call into the lock that sent a [Command], such as [InAcquire]
	Thread string `json:"thread,omitempty"` // the thread that made that call, if Client has several and the call's attempt had not ended
	// Of is the Seq of another event. A [Command] points to the [Waiting] that began its attempt.
	// A change of the key, a reply's error, a message fault and a leaked key point to their Command.
	Of int `json:"of,omitempty"`
	// Sent is when the client wrote the event's Command. In [Waiting], it is when the acquire last tried to
	// reach Redis. In [Releasing], it is when the attempt last did so from then on.
	Sent     int64 `json:"sent,omitempty"`
	Answered int64 `json:"answered,omitempty"` // when the client read the reply to a [Command]; 0 if it never did
	// Age is set in [Locked] and [Renewed] if a majority of several keys holds the lock. It says how long
	// ago the oldest key of that majority got its lease. Dur is what is left of it.
	Age int64 `json:"age,omitempty"`

	// Version 5 records what happened to each request. Live runs have only Firing.
	Dial   int    `json:"dial,omitempty"`   // in the first [Command] on a connection: the connection's number, from 1
	Token  int    `json:"token,omitempty"`  // numbers the token that a [Command] carries; 0 if none is known
	Reply  string `json:"reply,omitempty"`  // the server's answer to a [Command], such as [Held]; "" if it gave none
	Firing int    `json:"firing,omitempty"` // in [Fired] and [Over]: numbers the injections of all faults, from 1
	// Faults held, dropped or refused a [Command] before Redis applied it. In [Waiting] and [Releasing], they
	// hit any request, reply or dial of that call, even one that never reached Redis.
	Faults      Firings `json:"faults,omitempty"`
	ReplyFaults Firings `json:"reply_faults,omitempty"` // they held, dropped or replaced the reply to a [Command]

	// Try marks a [Command] that asks for the lock when it should not; see [NestedTry]. It is absent before version 7.
	Try string `json:"try,omitempty"`

	// Keys numbers the keys or channels that a [Command] names, as in "1,3". The watched keys have the first
	// numbers. It is absent before version 8, as is Result.
	Keys   string `json:"keys,omitempty"`
	Result string `json:"result,omitempty"` // the form of the reply to a [Command], such as [NilResult]; only in virtual time

	// Version 8 records how a [Command] or an [Undelivered] send ended at its client, if not with a reply. Both
	// fields are empty if the client died, if it waited to the end of the run, and in live runs.
	Ended   int64  `json:"ended,omitempty"`
	Outcome string `json:"outcome,omitempty"` // such as [TimedOut]
	// Deadline is when the time is up that the caller gives the acquire of a [Waiting].
	Deadline int64 `json:"deadline,omitempty"`
	// Code distinguishes the [Finding] events of one class.
	Code string `json:"code,omitempty"`

	// Site is where the lock's code sent a [Command], or where the acquire of a [Waiting] was blocked. In
	// [Entered] and [Releasing], it is where the lock tried to renew or to release. In [Acquired] and [Released], it
	// is where the work was called, and in [Raised] where the exception was raised. It is not stored,
	// so that editing a lock's comments changes no history.
	Site *stack.Site `json:"-"`
	// Thrown is where the error of a failed release has passed through the lock, in [Releasing]. It is not stored either.
	Thrown *stack.Site `json:"-"`
	// Compared and Stored are two forms of one token, in which <token> stands for their common part. A release
	// has sent the first in this [Command], and its acquire has stored the second. They are not stored either.
	Compared, Stored string `json:"-"`
	// KeyName is the first of Keys, with its random parts masked. ErrorText is the error reply to an [OtherCommand].
	// Neither is stored, so they may word a proof, but never decide a cause.
	KeyName, ErrorText string `json:"-"`
}

// SentAt returns when the client wrote the event's command, or when that arrived if the history lacks the time.
func (e *Event) SentAt() int64 { return cmp.Or(e.Sent, e.At) }

// LeaseStart returns when the lease began that the event grants or renews.
func (e *Event) LeaseStart() int64 { return e.At - e.Age }

// FullLife returns the time to live that the event gives, counted from [Event.LeaseStart]. It is 0 if
// the key never expires.
func (e *Event) FullLife() int64 {
	if e.Dur == 0 {
		return 0
	}
	return e.Age + e.Dur
}

// FaultName returns the name in a fault's id: "pause" for "1:pause".
func FaultName(id string) string {
	if _, name, ok := strings.Cut(id, ":"); ok {
		return name
	}
	return id
}

// Live is the Mode of a run with real processes.
const Live = "live"

// Header is the first line of a history. It describes the run. Times are in nanoseconds.
type Header struct {
	Version     int              `json:"version"`
	Mode        string           `json:"mode"` // "sim" or "live"
	Scenario    string           `json:"scenario"`
	Strategy    string           `json:"strategy"`
	Seed        uint64           `json:"seed"`
	Clients     []string         `json:"clients"`
	Servers     int              `json:"servers,omitempty"` // of Redis, if there are several
	Sections    int              `json:"sections"`          // planned for each client
	MinSections int              `json:"min_sections"`      // a run with fewer sections in total is unknown
	Lease       int64            `json:"lease"`
	Stock       int64            `json:"stock"`                 // at the start
	Faults      []string         `json:"faults"`                // ids of the faults that must fire
	Happens     []string         `json:"happens,omitempty"`     // the facts that make the scenario's story, see package required
	Bounds      map[string]int64 `json:"bounds"`                // property → the time allowed, see check.Property
	BySections  bool             `json:"by_sections,omitempty"` // no key says who holds the lock
	Told        bool             `json:"told,omitempty"`        // the strategy says who holds the lock; its renewals are not known
	Permits     int              `json:"permits,omitempty"`     // how many clients may be inside at once, if more than one
	Readers     []string         `json:"readers,omitempty"`     // the clients that take the lock for reading
	Keys        int              `json:"keys,omitempty"`        // how many keys a client uses, if more than one; the first is watched
	KeyOrder    string           `json:"key_order,omitempty"`   // in which the clients take their Keys, such as [SameOrder]; absent before version 4
	Parts       int              `json:"parts,omitempty"`       // how many keys make up the lock, if more than one; events show only a majority
	Independent bool             `json:"independent,omitempty"` // neighbours use the other keys; otherwise an acquire takes them all

	UnfencedReads bool   `json:"unfenced_reads,omitempty"` // the store sees fencing tokens only in writes
	SilentRelease bool   `json:"silent_release,omitempty"` // the lock's release has no result
	Claim         bool   `json:"claim,omitempty"`          // the key stays on purpose until it expires
	OwnServer     bool   `json:"own_server,omitempty"`     // the lock's own server stands in for Redis
	NotApplicable string `json:"does_not_apply,omitempty"` // why the scenario was not played

	Period  int64                     `json:"period,omitempty"`   // in each of which exactly one client must run its section
	Cap     int64                     `json:"cap,omitempty"`      // after this time, the lock ends a hold on purpose; see [Cap]
	MaxWork int64                     `json:"max_work,omitempty"` // the longest work that the user has declared; absent before version 7
	Latency int64                     `json:"latency,omitempty"`  // the longest that a message takes without a fault
	Effects map[string][]chaos.Effect `json:"effects,omitempty"`  // by fault, if its parameters change them
	Traits  *Traits                   `json:"traits,omitempty"`   // absent if the lock was not probed

	// ExactCap is the time after which the lock must stop a holder, if it takes its cap from the scenario.
	// It is absent in live mode, where the machine delays timers, and before version 9.
	ExactCap int64 `json:"exact_cap,omitempty"`
}

// Threads lists the threads of each process. It is empty if each client has one.
func (h *Header) Threads() map[string][]string {
	threads := map[string][]string{}
	for _, name := range h.Clients {
		if process := Process(name); process != name {
			threads[process] = append(threads[process], name)
		}
	}
	return threads
}

// Majority returns how many servers a quorum lock needs.
func (h *Header) Majority() int { return h.Servers/2 + 1 }

// EffectsOf returns the effects of the fault with an id.
func (h *Header) EffectsOf(fault string) []chaos.Effect {
	if effects, recorded := h.Effects[fault]; recorded {
		return effects
	}
	if spec, known := chaos.Lookup(FaultName(fault)); known {
		return spec.Effects
	}
	return nil
}

// Note reports whether events of this kind only explain a run. No violation depends on them, and
// only [Published] and [OtherCommand] can trigger a fault.
func (k Kind) Note() bool {
	switch k {
	case OtherCommand, Shortened, Changed, Rewritten, Signalled, Retrying, AtReplica, AtOldPrimary, Errored, Undelivered, Denied, SameToken, Queued, Dequeued, Neighbour, Rested, Occupied, Published, Scripted, Misread,
		WorkFailed, Raised, Logged:
		return true
	}
	return false
}

// HasKeyAsText reports whether the Text of such an event names a key.
func (k Kind) HasKeyAsText() bool {
	return k == Accessed || k == Queued || k == Dequeued || k == Neighbour
}

// IsEffect reports whether events of this kind are changes of the key that a request can make.
func (k Kind) IsEffect() bool {
	return k == Locked || k == Renewed || k == Joined || k == Unlocked || k == Shortened
}

// The Detail of a [Changed] event. Client is the process whose command made the change.
const (
	KeyCreated     = "created"     // Dur is its time to live
	KeyRemoved     = "removed"     // without a Client, a third party did it
	KeyExpired     = "expired"     // Dur is as for Expired
	KeyRenewed     = "renewed"     // Dur is its new time to live
	KeyShortened   = "shortened"   // Dur is its new time to live
	KeyOverwritten = "overwritten" // it has another value
	KeyCounted     = "counted"     // it is a counter, now at Value
	EntryAdded     = "added"       // it has Value entries now
	EntryDropped   = "dropped"     // Owner had added the entry; Value entries are left
)
