// Package chaos defines the faults, one file each, and the [World] that they act on. [Lookup] finds a
// fault by its name. A test of a lock needs nothing from here.
//
// A fault reports a proof when it takes effect. It works both in virtual time and on real
// processes. A [Plan] says when it fires, and package scenarios reads plans from YAML.
package chaos

import "time"

// World is the target of faults. Each method returns a proof of its effect, for the history, or
// [ErrUnsupported] if the world lacks the feature. It gains methods with new faults, so let a fake embed it.
type World interface {
	// Pause stops the whole process of a client: its network and its section.
	Pause(client string) (resume func(), proof string, err error)
	// Hang stops a client's critical section only: its renewals go on, and the
	// section does not learn that its lease is lost.
	Hang(client string) (resume func(), proof string, err error)
	// Crash kills a client's process.
	Crash(client string) (proof string, err error)
	// AddToxic puts a Toxiproxy toxic on the client's connections to Redis.
	AddToxic(client string, t Toxic) (remove func(), proof string, err error)
	// Reset cuts the client's connections to Redis with a TCP reset.
	Reset(client string) (proof string, err error)
	// Tamper applies m to the client's next command or reply, and then calls fired. It skips
	// greetings (see [Greets]). During the event of a command, it hits that command or its reply.
	Tamper(client string, m Message, fired func(proof string)) error
	// DelayWrite keeps the client's next write to the store in the network
	// for d. fired is called once a write was delayed.
	DelayWrite(client string, d time.Duration, fired func(proof string)) error
	// JumpClock steps Redis's clock by d, which may be negative.
	JumpClock(d time.Duration) (proof string, err error)
	// SetClockRate makes Redis's clock run at rate times real speed.
	SetClockRate(rate float64) (restore func(), proof string, err error)
	// Restart takes Redis down, with its data kept or lost: connections,
	// subscriptions and loaded scripts end, and new connections are refused until
	// start is called.
	Restart(keepData bool) (start func(), proof string, err error)
	// Replicate gives Redis a replica with the given lag. Call it before anything runs. A run has one
	// replica, and so one lag.
	Replicate(lag time.Duration) error
	// Promote kills Redis, which ends all connections, and promotes the replica
	// at the same address. Redis then has a new replica.
	Promote() (proof string, err error)
	// Block stops a client's critical section, and all else that runs on its event loop.
	Block(client string, b Block) (resume func(), proof string, err error)
	// CancelCall cancels the context of each acquire and release that the client is in. It calls
	// fired if such a call is still running by then.
	CancelCall(client string, fired func(proof string)) error
	// StepClientClock steps a client's wall clock by d, which may be negative. A restart keeps the step.
	StepClientClock(client string, d time.Duration) (proof string, err error)
	// KillConnections has Redis close the client's connections.
	KillConnections(client string) (proof string, err error)
	// HoldCommands delays the commands of all clients until resume is called.
	HoldCommands() (resume func(), proof string, err error)
	// DeleteKeys removes the lock's key, or all keys, on behalf of no client.
	DeleteKeys(all bool) (proof string, err error)
	// Demote is like [World.Promote], but the connections stay with the old primary, which hangs or
	// becomes a replica. It calls met when a connection first fails for that reason.
	Demote(hangs bool, met func(proof string)) (proof string, err error)
	// Split is like [World.Promote], but the connections stay with the old primary, which works on with
	// its own data. After d it closes them, and calls met if there were any.
	Split(d time.Duration, met func(proof string)) (proof string, err error)
	// OverwriteKey sets the lock's key on behalf of no client, for one lease if it expires.
	OverwriteKey(expires bool) (proof string, err error)
	// Refuse makes Redis refuse commands until end is called. It calls fired after Redis has refused a
	// command.
	Refuse(r Refusal, fired func(proof string)) (end func(), err error)
	// PrepareRefusal does the slow part of a later Refuse.
	PrepareRefusal(r Refusal) error
	// EnsureReplica gives Redis a replica without a lag, unless it has one. A later
	// [World.Replicate] sets the lag.
	EnsureReplica() error
	// StallReplica holds back all later writes from the replica until resume is called.
	StallReplica() (resume func(), proof string, err error)
	// FlushScripts makes Redis forget every loaded script, as SCRIPT FLUSH does.
	FlushScripts() (proof string, err error)
}

// Toxic is a Toxiproxy toxic by its own name and attributes.
type Toxic struct {
	Type       string           // latency, timeout, bandwidth, slow_close, slicer, limit_data, reset_peer, or [Retransmit]
	Stream     string           // "upstream" (towards Redis) or "downstream"
	Toxicity   float64          // probability that a connection is hit
	Attributes map[string]int64 // Toxiproxy's own names and units
}

// Fault is one thing that goes wrong, with its parameters set.
type Fault interface {
	// Inject makes the fault happen to client, which is empty for a fault of
	// the server. It calls fired with the proof when the fault takes effect:
	// before Inject returns, or later if the fault waits for its victim. end,
	// which ends the fault, is nil if the fault is over at once.
	Inject(w World, client string, fired func(proof string)) (end func(), err error)
}

// once reports the result of an instant fault: return once(fired)(w.Crash(client)).
func once(fired func(string)) func(proof string, err error) (func(), error) {
	return func(proof string, err error) (func(), error) { return lasting(fired)(nil, proof, err) }
}

// lasting is like once, for a fault that lasts until end is called.
func lasting(fired func(string)) func(end func(), proof string, err error) (func(), error) {
	return func(end func(), proof string, err error) (func(), error) {
		if err != nil {
			return nil, err
		}
		fired(proof)
		return end, nil
	}
}

// Preparer is a fault that needs something from the world before anything runs.
type Preparer interface {
	// Prepare is called once for each such fault of a scenario, before any client
	// begins. If it fails, the fault cannot fire.
	Prepare(w World) error
}

// Lingering is an instant fault that still keeps its victim waiting. The lock is not blamed for
// that wait.
type Lingering interface {
	// Lingers returns how long the fault counts as active after it has fired.
	Lingers() time.Duration
}

// Range is a duration drawn evenly from Min to Max.
type Range struct{ Min, Max time.Duration }
