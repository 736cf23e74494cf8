package check

import (
	"maps"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/required"
)

// Report is what one history shows.
type Report struct {
	Counters
	Waits      []int64          // for each grant, the virtual nanoseconds since the client first asked
	Unknown    string           // why this run is too little evidence; empty if it is enough
	Story      required.Outcome // whether the scenario's story happened
	Findings   []Finding        // the lock misbehaved as a program
	Cannot     []string         // operations that the lock does not support
	Violations []Violation      // empty if the surroundings spoilt the run
	Aborts     []Violation      // sections rolled back although their key stood; see package cause

	UnknownAfter string // a defect that came before the evidence which the run lacks; see package cause
}

// Finding is a failure of the lock as a program, or of the run's surroundings.
type Finding struct {
	Class  string      `json:"class"` // panic, blocked, spin, leak; for a worker died, refused, rubbish; or a class below
	Detail string      `json:"detail"`
	Stack  string      `json:"stack,omitempty"`
	Call   string      `json:"call,omitempty"` // the call that was blocked or panicked, such as [history.InAcquire]
	Code   FindingCode `json:"code,omitempty"`
}

// FindingCode distinguishes the findings of one class, where that affects a verdict or its advice.
type FindingCode string

// The codes of findings.
const (
	OwnSpin   FindingCode = "own-spin"   // [Internal]: simrun stalled while it worked
	OwnWait   FindingCode = "own-wait"   // [Internal]: simrun stalled while it waited
	MutexHeld FindingCode = "mutex-held" // [StuckTime]: a mutex is held across I/O
	Yields    FindingCode = "yields"     // [StuckTime]: a loop yields until another goroutine is done

	Exit FindingCode = "exit" // panic or died: the lock's code has ended its process on purpose

	ExitWithoutError FindingCode = "exit-without-error" // the same, but no fault or failed request came before

	OutsideBubble  FindingCode = "outside-bubble"  // the lock uses something that its run has not made: a panic, or [Unfit] for a real server or file
	OwnConnections FindingCode = "own-connections" // [Unfit]: the lock dials by itself, which only a process may do
	StartsEarly    FindingCode = "starts-early"    // [Unfit]: the lock is taken before its client asks
)

// IsExit reports whether the lock's code has ended its process on purpose.
func (c FindingCode) IsExit() bool { return c == Exit || c == ExitWithoutError }

// The classes of findings about the surroundings. They make a run unknown, and never blame the lock.
const (
	StuckTime  = "stuck-time" // virtual time stood still
	Memory     = history.ClassMemory
	Flood      = "flood" // the clients sent commands without end
	Killed     = history.ClassKilled
	Crashed    = history.ClassCrashed
	Internal   = "internal" // simrun, or a library that makes its world, crashed or stalled
	Lacking    = history.ClassLacking
	Elsewhere  = history.ClassElsewhere
	Standstill = "standstill" // the machine stalled, or its clock was set
	Missed     = "missed"     // a short fault of a live run hit no request because of the scale
	Unwatched  = history.ClassUnwatched
	Unfit      = "unfit"      // the lock does not use the connections that its client was given
	PassedKey  = "passed-key" // the key passes from holder to holder, and the strategy does not say who holds the lock
)

// IsOwnStall reports whether the finding is a stall of simrun's own code.
func (f Finding) IsOwnStall() bool { return f.Code == OwnSpin || f.Code == OwnWait }

// NotDeterministic is the class of the finding that one seed gave two different runs. It is no
// violation, but the runs then cannot show that the lock holds.
const NotDeterministic = "not-deterministic"

// StrayRelease is the class of the finding that a handler failed, because it released a lock that it never got.
const StrayRelease = "stray-release"

// RenewalFlood is the class of the finding that a holder's renewals have no pause. It comes with a [Flood], which ends the run.
const RenewalFlood = "renewal-flood"

// CalledAgain is the class of the finding that the code around the work called it again, after it had written.
const CalledAgain = "called-again"

// doubtful says why a run with a finding about the surroundings is in doubt.
var doubtful = map[string]string{
	StuckTime:  "virtual time was stuck",
	Memory:     "the run took too much memory",
	Flood:      "the lock sent commands without end",
	Killed:     "a process was killed from outside",
	Crashed:    "the embedded Redis crashed",
	Internal:   "simrun itself crashed",
	Lacking:    "the embedded Redis lacks what the lock asked for",
	Elsewhere:  "the lock's key was not seen",
	Standstill: "the machine disturbed the run",
	Missed:     "a fault missed",
	Unwatched:  "the key could not be watched all the time",
	Unfit:      "the lock cannot be tested in virtual time",
	PassedKey:  "the key does not show who holds the lock",
}

// spoilt reports whether the history cannot be trusted. After [StuckTime], it is short but sound.
func (r Report) spoilt() bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool {
		return slices.Contains([]string{Standstill, Unwatched, Killed, Memory, Crashed, Flood}, f.Class)
	})
}

// OfSurroundings reports whether findings of the class say nothing about the lock.
func OfSurroundings(class string) bool { return doubtful[class] != "" }

// Doubt says why a finding of the class makes a run unknown, or "" if it is not about the surroundings.
func Doubt(class string) string { return doubtful[class] }

// FindingClasses lists the classes of findings: those about the lock, then those about its surroundings.
func FindingClasses() []string {
	ofLock := []string{"panic", "blocked", "spin", "leak", "died", "refused", "rubbish", FalseAlarm, MissedCap, Undeclared, StrayRelease, CalledAgain, RenewalFlood, NotDeterministic}
	return append(ofLock, slices.Sorted(maps.Keys(doubtful))...)
}

// Counters are sums over the events of one or more runs. Times are virtual nanoseconds.
type Counters struct {
	Sections     int   `json:"sections,omitempty"`      // sections entered
	Finished     int   `json:"finished,omitempty"`      // sections whose write was accepted, or that had nothing to write
	Aborted      int   `json:"aborted,omitempty"`       // sections rolled back for a lost lease
	Rejected     int   `json:"rejected,omitempty"`      // writes that the store refused
	Commands     int   `json:"commands,omitempty"`      // commands that reached Redis
	Fenced       int   `json:"fenced,omitempty"`        // leases with a fencing token
	SoldOut      int   `json:"sold_out,omitempty"`      // runs that ended at stock 0
	Unsupported  int   `json:"unsupported,omitempty"`   // calls that the lock does not support
	Renewing     int   `json:"renewing,omitempty"`      // runs in which the lock tried to renew
	Keyless      int   `json:"keyless,omitempty"`       // runs in which clients entered, but never with the watched key
	FaultsMissed int   `json:"faults_missed,omitempty"` // runs with faults, none of which met a holder or a call
	Virtual      int64 `json:"virtual,omitempty"`       // time of the last event
	Inside       int64 `json:"inside,omitempty"`        // time inside, of all clients
	Lost         int64 `json:"lost,omitempty"`          // time inside without the key
	LockOut      int64 `json:"lock_out,omitempty"`      // the longest time in which clients waited and none entered; a maximum
	Work         int64 `json:"work,omitempty"`          // the longest work that the scenario gives a section; a maximum that the engine sets

	ExcessLockOut int64 `json:"excess_lock_out,omitempty"` // the most of such a time in which nobody did normal work; a maximum

	Requests Requests `json:"requests,omitzero"`

	// Only shards of version 2 have these counts.
	Forced    int `json:"forced,omitempty"`    // aborts because a fault prevented the last renewal
	Outstayed int `json:"outstayed,omitempty"` // sections that outlasted their key
	CutShort  int `json:"cut_short,omitempty"` // of those, sections within their lease: a fault took the key
	Stale     int `json:"stale,omitempty"`     // stale writes
	Unwarned  int `json:"unwarned,omitempty"`  // of those, writes within the lease, with no reply since the loss
}

// Add adds the counters of other runs.
func (c *Counters) Add(o Counters) {
	c.Sections += o.Sections
	c.Requests.Add(o.Requests)
	c.Finished += o.Finished
	c.Aborted += o.Aborted
	c.Rejected += o.Rejected
	c.Commands += o.Commands
	c.Fenced += o.Fenced
	c.SoldOut += o.SoldOut
	c.Unsupported += o.Unsupported
	c.Renewing += o.Renewing
	c.Forced += o.Forced
	c.Outstayed += o.Outstayed
	c.CutShort += o.CutShort
	c.Stale += o.Stale
	c.Unwarned += o.Unwarned
	c.Keyless += o.Keyless
	c.FaultsMissed += o.FaultsMissed
	c.Virtual += o.Virtual
	c.Inside += o.Inside
	c.Lost += o.Lost
	c.LockOut = max(c.LockOut, o.LockOut)
	c.ExcessLockOut = max(c.ExcessLockOut, o.ExcessLockOut)
	c.Work = max(c.Work, o.Work)
}

// Observation is a harmless outcome. A scenario may expect it as it does a property.
type Observation struct {
	Name      string
	Means     string                   // the outcome in one sentence, without a full stop
	DependsOn string                   // see [Property]
	Count     func(Counters) int       // how often a run showed it
	Runs      func(*ObservedRuns) *int // how many runs showed it
}

// ObservedRuns counts the runs that showed each observation at least once.
type ObservedRuns struct {
	AbortedRuns     int `json:"aborted_runs"`
	RejectedRuns    int `json:"rejected_runs"`
	SoldOutRuns     int `json:"sold_out_runs"` // runs that ended at stock 0
	UnsupportedRuns int `json:"unsupported_runs,omitempty"`
}

// Add counts one run.
func (r *ObservedRuns) Add(c Counters) {
	for _, o := range Observations {
		if o.Count(c) > 0 {
			*o.Runs(r)++
		}
	}
}

// Aborted is the observation that a section was rolled back.
const Aborted = "aborted"

// Unsupported is the observation that the lock lacks an operation that the scenario uses. The clients
// go on without it, so it is no flaw.
const Unsupported = "unsupported"

// Observations lists all observations.
var Observations = []Observation{
	{
		Aborted, "a holder rolls its section back because it has lost the lock",
		"whether a holder hears of its loss before its work is done",
		func(c Counters) int { return c.Aborted }, func(r *ObservedRuns) *int { return &r.AbortedRuns },
	},
	{
		"rejected", "the store refuses a write",
		"whether a write with an old fencing token arrives after a newer one",
		func(c Counters) int { return c.Rejected }, func(r *ObservedRuns) *int { return &r.RejectedRuns },
	},
	{
		"sold-out", "the run ends with a stock of 0",
		"how many sections fit into the run",
		func(c Counters) int { return c.SoldOut }, func(r *ObservedRuns) *int { return &r.SoldOutRuns },
	},
	{
		Unsupported, "the lock lacks an operation that the scenario uses, and the clients go on without it",
		"whether the lock, or its worker, can do what the clients do",
		func(c Counters) int { return c.Unsupported }, func(r *ObservedRuns) *int { return &r.UnsupportedRuns },
	},
}

// Observed finds an observation by its name.
func Observed(name string) (Observation, bool) {
	if i := slices.IndexFunc(Observations, func(o Observation) bool { return o.Name == name }); i >= 0 {
		return Observations[i], true
	}
	return Observation{}, false
}
