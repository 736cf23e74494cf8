package worker

import (
	"errors"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/strictjson"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// ErrProtocol: a line of the worker was no answer to the request.
var ErrProtocol = errors.New("worker broke the protocol")

// Version of the protocol. A worker refuses to start on one it does not know. A run
// speaks the lowest version that has all it needs.
const Version = 3

// The requests.
const (
	DoStart   = "start"
	DoAcquire = "acquire"
	DoWork    = "work"
	DoCheck   = "check"
	DoSend    = "send"
	DoRelease = "release"
	DoExtend  = "extend" // and the next two: version 2
	DoHeld    = "held"
	DoClose   = "close"
	DoOccupy  = "occupy" // version 3
	DoStop    = "stop"
)

// Only the workers of a test know these; see [RunInTest].
const (
	DoCloseLock = "close-lock" // as DoClose, but the Redis clients stay open
	DoLeaks     = "leaks"      // asks for a leaked goroutine
	greeting    = "simrun-worker ready\n"
)

// Request is one line to a worker. docs/worker-protocol.md defines the fields.
type Request struct {
	ID int64  `json:"id"`
	Do string `json:"do"`
	*Config
	WaitMS int64 `json:"wait_ms,omitempty"`
	MS     int64 `json:"ms,omitempty"`
	Anyway bool  `json:"anyway,omitempty"`

	// From version 2 on:
	EndsUS    int64 `json:"ends_us,omitempty"`   // when the context ends; for a release, version 3
	Again     bool  `json:"again,omitempty"`     // repeat the failed release; version 3
	Cancelled bool  `json:"cancelled,omitempty"` // cancel the context: of a release at once, else at EndsUS
	Once      bool  `json:"once,omitempty"`      // do not wait for a held lock
	Thread    int   `json:"thread,omitempty"`    // from 0
}

func (r Request) ends() time.Duration { return time.Duration(r.EndsUS) * time.Microsecond }

// Config holds the fields of the start request, from which a worker makes its lock.
type Config struct {
	Version    int      `json:"version"`             // the lowest that the worker must know
	Redis      string   `json:"redis"`               // host:port
	Replica    string   `json:"replica,omitempty"`   // a read-only replica, if the scenario has one
	Servers    []string `json:"servers,omitempty"`   // all servers if there are several; the first is Redis
	Password   string   `json:"password"`            // of the default user; empty if there is none
	Key        string   `json:"key"`                 // the lock's key
	Owner      string   `json:"owner"`               // unique for each life of each client
	Strategy   string   `json:"strategy"`            // as registered; other workers may ignore it
	LeaseMS    int64    `json:"lease_ms"`            // see Millis
	RenewMS    int64    `json:"renew_ms"`            // between renewals
	Cap        int      `json:"cap"`                 // the most renewals, for a lock that caps them
	MarginMS   int64    `json:"margin_ms,omitempty"` // the scenario's margin, if it has one
	Scale      float64  `json:"scale"`               // the scenario's times were divided by it
	JitterSeed uint64   `json:"jitter_seed"`         // below 2^53, which every language can read

	// From version 2 on. Depth, Threads and Keys are left out if they are 1.
	Depth          int  `json:"depth,omitempty"`           // how deep a thread enters the lock
	Threads        int  `json:"threads,omitempty"`         // how many requests run at once
	OwnLocks       bool `json:"own_locks,omitempty"`       // the threads do not share a lock object
	Keys           int  `json:"keys,omitempty"`            // how many keys to lock; the second is Key:2
	Opposite       bool `json:"opposite,omitempty"`        // lock them from last to first
	ContextTimeout bool `json:"context_timeout,omitempty"` // commands end at their context's deadline
	Pool           int  `json:"pool,omitempty"`            // the most connections to a server; version 3

	Sites bool `json:"sites,omitempty"` // for the worker of a test: announce the site of each command
}

// Millis rounds a configured time to whole milliseconds, at least one.
func Millis(d time.Duration) int64 { return max(1, d.Round(time.Millisecond).Milliseconds()) }

func duration(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond }

// Answer is the result of a request.
type Answer struct {
	ID    int64  `json:"id"`
	OK    bool   `json:"ok"`
	Fence int64  `json:"fence,omitempty"` // of an acquired lease; 0: none
	Error string `json:"error,omitempty"` // a class of package errclass
	Lost  string `json:"lost,omitempty"`  // likewise: the lease is known to be lost
	// Silent: the acquired lease tells of a loss only when it is asked with held.
	Silent bool `json:"silent,omitempty"`
	// Stack comes from the worker of a test: the site of a release, or a leaked goroutine.
	Stack string `json:"stack,omitempty"`
	// Lock may come with the answer to start, in any version.
	Lock *Declaration `json:"lock,omitempty"`
}

// parseRequest parses a line strictly.
func parseRequest(line []byte) (Request, error) {
	var r Request
	if err := strictjson.Unmarshal(line, &r, requestKeys, 0); err != nil {
		return Request{}, err
	}
	if r.WaitMS < 0 || r.MS < 0 || r.EndsUS < 0 || r.Thread < 0 {
		return Request{}, fmt.Errorf("a negative number in request %d", r.ID)
	}
	return r, nil
}

// parseAnswer parses the answer to r strictly: anything ambiguous is an
// [ErrProtocol].
func parseAnswer(line []byte, r Request) (Answer, error) {
	var a Answer
	if err := strictjson.Unmarshal(line, &a, answerKeys, 0); err != nil {
		return Answer{}, protocolError(line, "%v", err)
	}
	if a.ID != r.ID {
		return Answer{}, protocolError(line, "an answer to request %d instead of %d", a.ID, r.ID)
	}
	if wrong := a.invalid(r.Do); wrong != "" {
		return Answer{}, protocolError(line, "%s: %s", r.Do, wrong)
	}
	return a, nil
}

// invalid returns why a is not a valid answer to such a request, or "".
func (a Answer) invalid(do string) string {
	asksLost := do == DoWork || do == DoCheck || do == DoHeld
	switch {
	case a.Fence < 0 || a.Fence > 0 && (do != DoAcquire || !a.OK):
		return "a fence belongs to a lease that was acquired, and is positive"
	case a.Lock != nil && do != DoStart:
		return `"lock" belongs to the answer to start`
	case a.OK && (a.Error != "" || a.Lost != ""):
		return "ok, with a reason for a failure"
	case a.OK:
		return ""
	case asksLost && (a.Lost == "" || a.Error != ""):
		return `not ok: say why in "lost" alone`
	case !asksLost && (a.Error == "" || a.Lost != ""):
		return `not ok: say why in "error" alone`
	case do == DoSend || do == DoStop || do == DoClose || do == DoOccupy:
		return "this cannot fail"
	case do != DoStart && !errclass.Known(a.Error+a.Lost):
		return fmt.Sprintf("the reason is none of %q", errclass.All())
	}
	return ""
}

var requestKeys, answerKeys = strictjson.Keys[Request](), strictjson.Keys[Answer]()

// protocolError returns an [ErrProtocol] that quotes the line. For stray output it adds the remedy.
func protocolError(line []byte, format string, args ...any) error {
	const most = 120
	dots, remedy := "", ""
	if strictjson.Unmarshal(line, &struct{}{}, answerKeys, 0) != nil {
		remedy = "; a worker's standard output is for answers alone: print to the standard error"
	}
	if len(line) > most {
		line, dots = line[:most], "…"
	}
	return fmt.Errorf("%w: %s: %q%s%s", ErrProtocol, fmt.Sprintf(format, args...), line, dots, remedy)
}
