package pool

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// The parent first sends a random signature, then requests. The child answers with replies. Each
// is one line of JSON. A reply begins with replyMark, which sets it apart from the lock's
// output, and with the signature, which the lock does not know.
const (
	replyMark   = "simrun-reply "
	wireVersion = 7                // guards against a parent and a child of different builds
	childEnv    = "SIMRUN_CHILD"   // marks a child; its value is Options.Stall
	logsEnv     = "SIMRUN_LOGS"    // has Options.Logs
	childArg    = "__simrun-child" // identifies a child in a list of processes
)

// request is one line from the parent. One field is set, apart from Secrets.
type request struct {
	Seeds  *Order        `json:",omitempty"`
	Probe  *probeRequest `json:",omitempty"`
	Retire bool          `json:",omitempty"` // start no further run; it may come before the last request is answered
	// Secrets are what clients have sent in AUTH so far, as in the probe. So a run that fails before its own
	// AUTH has the same masked history in a new child as in a used one.
	Secrets []string `json:",omitempty"`
}

// probeRequest asks one question about a lock.
type probeRequest struct {
	Strategy string
	Question probeQuestion
	Traits   *history.Traits // the answer to askTraits, for the other questions
}

type probeQuestion int

const (
	askTraits  probeQuestion = iota
	askSharing               // whether the clients of a Go lock can run in one process
	askToken                 // see [probe.SharedToken]
)

// probeSeed is the seed in the replies to a probeRequest.
const probeSeed = 1

// Order asks for the seeds First to First+Count-1 of one scenario under one strategy.
type Order struct {
	Scenario Definition
	Strategy string
	First    uint64
	Count    int
	Record   string          // an absolute path for the history, if Count is 1
	Proofs   *Proofs         // if set, return each history that shows something new
	Twice    []uint64        // seeds to run twice, to compare their histories
	Watch    bool            // report the behaviour of each run
	Sweep    bool            // report the trace of each run
	Messages bool            // with its messages
	Optional []string        // ids of faults that need not fire
	Traits   *history.Traits // [Pool.Do] sets them
	Unfit    *engine.Unfit   // [Pool.Do] sets it; see [engine.Job]
	MaxWork  time.Duration   // [Pool.Do] sets it; see [Options]
	Hold     bool            // report the first hold of each run
	At       *moment.Start   // if set, the one seed is a moment, and its run without the fault has shown this
	Reason   engine.Reason   // empty for the first run of planned seeds
	Repeat   int             // from 1: this is the nth repeat of a seed, with true polls
	// KeepRests returns a run that fails with rests as it is, unless it ends its process; see [Pool.Repeat].
	KeepRests bool
	// SkipsLines is for runs that nobody reads; see [engine.Job].
	SkipsLines bool

	// Pace, if set, is called about once a second during a long run.
	Pace func(seed uint64, sections int, took time.Duration) `json:"-"`

	core int // see [Pool.pin]
}

// Definition is a scenario in the form that children and shards read.
type Definition struct {
	Name   string           `json:"name"`
	File   string           `json:"file,omitempty"`
	Source []byte           `json:"source,omitempty"` // nil for a built-in scenario
	Origin scenarios.Origin `json:"origin,omitempty"` // of Source
}

// Read parses the scenario.
func (d Definition) Read() (*scenarios.Scenario, error) {
	if d.Source == nil {
		return scenarios.Load(d.Name)
	}
	s, err := scenarios.Parse(d.File, d.Source)
	if err == nil {
		s.File, s.Origin = d.File, d.Origin
	}
	return s, err
}

// Outcome is the result of one seed.
type Outcome struct {
	verdict.Run
	Behaviour  *Behaviour       `json:",omitempty"` // for Order.Watch
	Trace      *sweep.Trace     `json:",omitempty"` // for Order.Sweep
	Hold       *moment.CaseHold `json:",omitempty"` // for Order.Hold; nil if nobody entered
	Staged     *moment.Hold     `json:",omitempty"` // for a moment without the fault; nil if the holder never entered
	Effect     moment.Effect    `json:",omitzero"`  // for a moment with the fault
	Traits     *history.Traits  `json:",omitempty"` // for askTraits
	Unfit      *engine.Unfit    `json:",omitempty"` // for askTraits and askSharing
	Token      []byte           `json:",omitempty"` // for askToken
	Blamed     []string         `json:",omitempty"` // if the waiters might rest: all that keeps the lock from passing
	IsAccepted bool             `json:",omitempty"` // of Go code: it has failures, but none that keeps the lock from passing
	Cost       Cost             `json:",omitzero"`
	History    []byte           `json:",omitempty"` // for Order.Proofs
	Unrecorded string           `json:",omitempty"` // why Order.Record was not written
	Tainted    bool             `json:",omitempty"` // the lock may have left state in the process, which later seeds must not see
	Outside    bool             `json:"-"`          // another program killed the child, so the run says nothing about the lock
}

// EndsLockedOut reports whether a client of a sweep's run was still locked out at its end.
func (o *Outcome) EndsLockedOut() bool {
	return o.Trace != nil && o.Trace.Unfinished && o.Breaches["stuck"].Count > 0
}

// MetGuard reports whether the run was kept from a real server or file.
func (o *Outcome) MetGuard() bool {
	return slices.ContainsFunc(o.Findings, isRefusal)
}

func isRefusal(f check.Finding) bool { return f.Class == check.Unfit && f.Code == check.OutsideBubble }

// reply is one line from a child. A reply without Hello, Outcome, Stall, Error, Warning, Secret or BeforeCrash is a heartbeat.
type reply struct {
	Hello       int             `json:",omitempty"` // wireVersion, in the first reply
	Outcome     *Outcome        `json:",omitempty"` // one for each seed, in order
	Stall       *check.Finding  `json:",omitempty"` // replaces the outcome; the child runs nothing more
	Error       string          `json:",omitempty"` // the harness failed
	Warning     string          `json:",omitempty"` // for Options.Warn
	Secret      string          `json:",omitempty"` // a client has sent it in AUTH; the child may crash with it before any outcome
	Seed        uint64          `json:",omitempty"` // with Outcome and Stall
	Traits      *history.Traits `json:",omitempty"` // what a probe has seen so far
	BeforeCrash *crashMeaning   `json:",omitempty"` // of the current run
	Sections    int             `json:",omitempty"` // in a heartbeat: the sections of the run so far

	err error // errForged if the child did not send the line
}
