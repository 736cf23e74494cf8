package shim

import (
	"encoding/json"
	"time"
)

// Each step and each answer is one line of JSON. The shims are embedded, so the protocol has no version.

// step lets a simulated process run.
type step struct {
	Process int           `json:"process"`
	Now     time.Duration `json:"now"`            // since the process began
	Wall    int64         `json:"wall"`           // its wall clock, in microseconds since 1970
	Skewed  bool          `json:"skewed"`         // that clock is wrong
	In      []input       `json:"in"`             // in order
	Last    bool          `json:"last,omitempty"` // the process has ended, and gives no answer
}

// The kinds of input.
const (
	inStart  = "start"  // Seed and Machine
	inCall   = "call"   // Call, with Method, of the lock with ID
	inCancel = "cancel" // of that call
	inLocate = "locate" // where does that call stand?
	inOpen   = "open"   // the connection with ID is established
	inData   = "data"   // Bytes arrive on it
	inEnd    = "end"    // it has ended, with Error unless the server closed it
)

// input is something that happens to a simulated process.
type input struct {
	Do      string   `json:"do"`
	ID      int      `json:"id"`
	Call    int      `json:"call,omitempty"`
	Method  string   `json:"method,omitempty"`
	Time    float64  `json:"time,omitempty"` // the method's argument, in the language's unit
	Env     *env     `json:"env,omitempty"`  // for the method "new"
	Bytes   []byte   `json:"bytes,omitempty"`
	Error   string   `json:"error,omitempty"` // the name of an errno; for the method "release", the text of the exception that the work raises
	Seed    uint32   `json:"seed,omitempty"`
	Machine *machine `json:"machine,omitempty"`

	Cancelled bool `json:"cancelled,omitempty"` // that exception is a cancellation, if the language has one

	at      time.Time
	request *request // for inCall and inCancel
	refusal *refusal // for inEnd
}

// env is what the adapter gets to build a lock. Times are in the language's unit.
type env struct {
	Host    string  `json:"host"`
	Ports   []int   `json:"ports"`
	Replica int     `json:"replica"`
	DB      int     `json:"db"`
	Key     string  `json:"key"`
	Owner   string  `json:"owner"`
	Lease   float64 `json:"lease"`
	Renew   float64 `json:"renew"`
	Quorum  bool    `json:"quorum"`
}

// answer is what a simulated process did in one step.
type answer struct {
	Next     time.Duration // when its next timer fires; 0 if it has none
	Out      []output
	ReadWall bool // the lock's own code has read a skewed wall clock
}

// The kinds of output.
const (
	outDial    = "dial"    // of a new connection with ID, to Host and Port
	outWrite   = "write"   // of Bytes to that connection
	outClose   = "close"   // of that connection
	outIssue   = "issue"   // the lock gave its client a command, which may never be written
	outReturn  = "return"  // of Call
	outLost    = "lost"    // the lock with ID tells its holder to stop
	outAgain   = "again"   // during the release Call, the code at Stack calls work that has returned
	outLocated = "located" // Stack answers inLocate
	outRefused = "refused" // an operation has failed, because it would leave the simulation: Error, or a dial to Port
	outFile    = "file"    // after loading, the code tries to create or overwrite File
	outRaised  = "raised"  // Error has ended a thread or a task, or was logged
	outDied    = "died"    // of the uncaught Error
	outUnknown = "unknown" // Error says what is not simulated, or what is wrong with the adapter
)

// output is something that a simulated process does.
type output struct {
	Do    string
	ID    int
	Call  int    // the call that started the code, or 0
	Stack string // the lock's own frames, in the format of a goroutine's stack
	Host  string
	Port  int
	File  string
	Bytes []byte

	Error   string
	Network bool // Error is about a connection
	No      bool // the method returned false
	Null    bool // it returned no value, which counts as false
	Fence   int64
	Caller  string // the stack of the code that has called failed work

	Uncaught bool // Error has ended a thread, or a task that nobody awaits

	Methods []string                   // of a new lock
	Cancels bool                       // its acquire can be cancelled
	Repeats string                     // the stack after which each process loads for itself; empty if all of it does
	Options map[string]json.RawMessage // of the adapter, for the method "load"
}
