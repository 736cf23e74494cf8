// Package wire has the messages between simrun and a shim.
package wire

import (
	"encoding/json"
	"time"
)

// Each step and each answer is one line of JSON. The shims are embedded, so the protocol has no version.

// Step lets a simulated process run.
type Step struct {
	Process int           `json:"process"`
	Now     time.Duration `json:"now"`            // since the process began
	Wall    int64         `json:"wall"`           // its wall clock, in microseconds since 1970
	Skewed  bool          `json:"skewed"`         // that clock is wrong
	In      []Input       `json:"in"`             // in order
	Last    bool          `json:"last,omitempty"` // the process has ended, and gives no answer

	ExactWall time.Time `json:"-"` // Wall with its nanoseconds
}

// The kinds of input.
const (
	InStart  = "start"  // Seed and Machine
	InCall   = "call"   // Call, with Method, of the lock with ID
	InCancel = "cancel" // of that call
	InLocate = "locate" // where does that call stand? Without a Call: which goroutines has a Go lock left?
	InBlock  = "block"  // Python's event loop stands still, until this comes again with Ended
	InOpen   = "open"   // the connection with ID is established
	InData   = "data"   // Bytes arrive on it
	InEnd    = "end"    // it has ended, with Error unless the server closed it
)

// Input is something that happens to a simulated process.
type Input struct {
	Do      string   `json:"do"`
	ID      int      `json:"id"`
	Call    int      `json:"call,omitempty"`
	Method  string   `json:"method,omitempty"`
	Time    float64  `json:"time,omitempty"` // the method's argument, in the language's unit
	Env     *Env     `json:"env,omitempty"`  // for the method "new"
	Bytes   []byte   `json:"bytes,omitempty"`
	Error   string   `json:"error,omitempty"` // the name of an errno; for the method "release", the text of the exception that the work raises
	Seed    uint32   `json:"seed,omitempty"`
	Machine *Machine `json:"machine,omitempty"`

	Cancelled bool `json:"cancelled,omitempty"` // that exception is a cancellation, if the language has one

	// Only for Go.
	Lease   int           `json:"lease,omitempty"`   // whose method is called: the Call of its acquire
	Timeout time.Duration `json:"timeout,omitempty"` // of the call's context, or 0
	Ended   bool          `json:"ended,omitempty"`   // that context is cancelled already
	How     string        `json:"how,omitempty"`     // the work fails; see [history.WorkErrs]
}

// Machine is all that a process may know while it loads its code. ../README.md gives the reasons for its values.
// It does not depend on the seed, because Python loads once for each machine.
type Machine struct {
	Client    string        `json:"client"`    // differs between the processes of a run
	Restarted bool          `json:"restarted"` // the process did not begin with the run
	Host      string        `json:"host"`
	Address   string        `json:"address"`
	PID       int           `json:"pid"`
	Parent    int           `json:"parent"` // the ID of the process that has imported the code and then forked, or 0; only Python forks
	Uptime    time.Duration `json:"uptime"` // of its monotonic clock, when the process begins
}

// Env is what the adapter gets to build a lock. Times are in the language's unit.
type Env struct {
	Host     string  `json:"host"`
	Ports    []int   `json:"ports"`
	Replica  int     `json:"replica"`
	Sentinel int     `json:"sentinel"`
	DB       int     `json:"db"`
	Key      string  `json:"key"`
	Owner    string  `json:"owner"`
	Lease    float64 `json:"lease"`
	Renew    float64 `json:"renew"`
	Quorum   bool    `json:"quorum"`

	Go *GoEnv `json:"go,omitempty"`
}

// GoEnv has the settings that only a Go lock gets, and the options of its go-redis client.
type GoEnv struct {
	Cap, Depth, PoolSize     int
	Seed                     uint64 // of its jitter
	DialTimeout, ReadTimeout time.Duration
	ContextTimeouts          bool
}

// Answer is what a simulated process did in one step.
type Answer struct {
	Next     time.Duration // when its next timer fires; 0 if it has none
	Out      []Output
	ReadWall bool // the lock's own code has read a skewed wall clock

	Asks *FileOperation // if it is not nil, the step has not ended
}

// The kinds of output.
const (
	OutDial    = "dial"    // of a new connection with ID, to Host and Port
	OutWrite   = "write"   // of Bytes to that connection
	OutClose   = "close"   // of that connection
	OutIssue   = "issue"   // the lock gave its client a command, which may never be written
	OutEnded   = "ended"   // its context has ended such a command after Took
	OutReturn  = "return"  // of Call
	OutLost    = "lost"    // the lock with ID, or in Go the lease, tells its holder to stop
	OutAgain   = "again"   // during the release Call, the code at Stack calls work that has returned
	OutLocated = "located" // Stack answers InLocate
	OutRefused = "refused" // an operation has failed, because it would leave the simulation: Error, or a dial to Port
	OutFile    = "file"    // after loading, the code tries to create or overwrite File
	OutRaised  = "raised"  // Error has ended a thread or a task, or was logged
	OutDied    = "died"    // of the uncaught Error
	OutUnknown = "unknown" // Error says what is not simulated, or what is wrong with the adapter
)

// Output is something that a simulated process does.
type Output struct {
	Do    string `json:",omitempty"`
	ID    int    `json:",omitempty"`
	Call  int    `json:",omitempty"` // the call that started the code, or 0
	Stack string `json:",omitempty"` // the lock's own frames, in the format of a goroutine's stack
	Host  string `json:",omitempty"`
	Port  int    `json:",omitempty"`
	File  string `json:",omitempty"`
	Bytes []byte `json:",omitempty"`

	Error   string `json:",omitempty"`
	Network bool   `json:",omitempty"` // Error is about a connection
	Timeout bool   `json:",omitempty"` // with Network: only a general timeout suggests that, which a lock may also raise if it is taken
	No      bool   `json:",omitempty"` // the method returned false
	Null    bool   `json:",omitempty"` // it returned no value, which counts as false
	Skipped bool   `json:",omitempty"` // a Go handler has returned nil without running its work
	Fence   int64  `json:",omitempty"`
	Caller  string `json:",omitempty"` // the stack of the code that has called failed work

	// Exit says how the code has ended its process on purpose. The rest of the output applies if that is no finding.
	Exit string `json:",omitempty"`

	Assertion bool `json:",omitempty"` // Error is a failed assertion, or was caused by one
	Uncaught  bool `json:",omitempty"` // Error has ended a thread, or a task that nobody awaits

	Methods []string                   `json:",omitempty"` // of a new lock
	Cancels bool                       `json:",omitempty"` // its acquire can be cancelled
	Repeats string                     `json:",omitempty"` // the stack after which each process loads for itself; empty if all of it does
	Options map[string]json.RawMessage `json:",omitempty"` // of the adapter, for the method "load"

	Packages map[string]string `json:",omitempty"` // for the method "packages": the version of each loaded one, which may be ""
	Sources  []string          `json:",omitempty"` // for that method: the loaded files of the project

	// Only for Go.
	Wraps    []string       `json:",omitempty"` // the classes of the sentinels that Error wraps
	Words    []string       `json:",omitempty"` // for OutEnded: the command's name and arguments
	Took     time.Duration  `json:",omitempty"`
	Deadline *time.Duration `json:",omitempty"` // for OutEnded: the time until its context's deadline, or nil
}
