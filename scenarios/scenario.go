// Package scenarios reads a [Scenario] with [Load], and lists the built-in ones with [Builtin].
// It has their Go types, the strict YAML reader, and the built-in library.
//
// An error names the file, line, column and the nearest valid word. Nothing runs from a file with a
// mistake. The package knows locks and properties only by name; sim/internal/world/virtual and sim/internal/world/live
// run the scenarios.
package scenarios

import (
	_ "embed"
	"slices"
	"strconv"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

// Schema is the JSON Schema of a scenario file.
//
//go:embed schema.json
var Schema []byte

// Scenario is one sequence of faults and what is expected of each lock under it.
type Scenario struct {
	Name         string
	Summary      string // one sentence
	Source       string // where it happened or was described; may be empty
	Story        string // what happens, at length; may be empty
	File         string // path it was read from; empty for a built-in one
	Clients      int
	Servers      int                      // independent Redis servers
	Redis        string                   // the simulated server: "7.2", "8" or "valkey"; empty for the default
	ReplicaLag   time.Duration            // the lag of a readable replica; 0 means no replica
	Sections     int                      // for each client
	Client       Client                   // how each client uses its lock
	Lease        time.Duration            // how long the lock's key lives
	Renew        time.Duration            // between renewals
	Cap          int                      // the most renewals, for a lock that caps them
	Margin       time.Duration            // by which a lock with its own deadline ends its lease early; 0 for its default
	Wait         time.Duration            // the limit of one Acquire; the client then tries again
	Work         chaos.Range              // inside the section
	Think        chaos.Range              // between sections
	Rollback     chaos.Range              // how long an aborted section takes to roll back
	Network      chaos.Range              // latency of a message in one direction
	WriteTimeout time.Duration            // the limit of a write to the store
	Stock        int64                    // the store's initial stock
	Limit        time.Duration            // virtual time after which a run is stopped
	MinSections  int                      // a run that enters fewer sections is unknown
	Bounds       map[string]time.Duration // the time allowed, by property
	Faults       []chaos.Plan
	// Happens names the events that the scenario requires, such as "taken-over". A lock passes only
	// if some run shows them all.
	Happens []string
	// Allow names the limits, such as "lost-key", that the story forces on some sound locks. They
	// excuse a lock from the expectations that it inherits from its reference lock.
	Allow []string
	// Expect maps a strategy to what is expected of it: a property (or one of
	// the observations aborted, rejected, sold-out) to an Expectation.
	Expect map[string]map[string]Expectation

	// FitToLock lets simrun adapt the scenario to each lock: scale it to a fixed lease, let waiters rest,
	// and shorten it in a live test. The built-in scenarios have it; [Changed] and [Vary] turn it off.
	FitToLock bool

	Origin  Origin
	Library Library // [Changed] clears it

	strategyPlaces map[string]place  // of each strategy under expect
	spellings      map[string]string // the file's word for each property under expect that has another one
	unchanged      bool              // it is a built-in scenario as [Load] returns it
}

// IsBuiltin reports whether the scenario comes from the library, and not from a file or a change.
func (s *Scenario) IsBuiltin() bool { return s.unchanged }

// HasAnyMoment reports whether some fault has `after: any`.
func (s *Scenario) HasAnyMoment() bool {
	return slices.ContainsFunc(s.Faults, func(f chaos.Plan) bool { return f.AnyMoment })
}

// AnyMomentFaults returns those faults.
func (s *Scenario) AnyMomentFaults() []chaos.Plan {
	return slices.DeleteFunc(slices.Clone(s.Faults), func(f chaos.Plan) bool { return !f.AnyMoment })
}

// ClientNames lists the clients of a run: A to Z, then A1, B1 and so on.
func (s *Scenario) ClientNames() []string {
	names := make([]string, s.Clients)
	for i := range names {
		names[i] = string(rune('A' + i%26))
		if i >= 26 {
			names[i] += strconv.Itoa(i / 26)
		}
	}
	return names
}

// threads counts the threads of all clients.
func (s *Scenario) threads() int { return s.Clients * s.Client.Threads }

// ThreadNames lists the clients or, if each has several threads, the threads: A.1, A.2, B.1, ….
func (s *Scenario) ThreadNames() []string {
	clients := s.ClientNames()
	if s.Client.Threads == 1 {
		return clients
	}
	names := make([]string, 0, s.threads())
	for _, c := range clients {
		for i := range s.Client.Threads {
			names = append(names, c+"."+strconv.Itoa(i+1))
		}
	}
	return names
}

// Expectation is how many of a cell's runs must show a property or an observation.
type Expectation string

// The expectations.
const (
	Some  Expectation = "some"  // at least one run
	None  Expectation = "none"  // no run
	Every Expectation = "every" // each run
)

// defaultStock is large, so that a scenario sells out only if it means to.
const defaultStock = 1000

// deriveDefaults sets the defaults that depend on other values. Like Redisson's watchdog, a lock
// renews after a third of the lease.
func deriveDefaults(s *Scenario) {
	if s.Renew == 0 {
		s.Renew = s.Lease / 3
	}
	if s.MinSections == 0 {
		s.MinSections = min(s.threads(), s.threads()*s.Sections)
	}
	if s.Stock == 0 {
		s.Stock = max(defaultStock, int64(s.threads()*s.Sections)+1)
	}
	if s.Limit == 0 {
		s.Limit = defaultLimit(s)
	}
}

// defaultLimit is ten minutes more than the worst case: all sections run in turn, and each meets every
// fault and an expired lease. A run that takes longer is stuck.
func defaultLimit(s *Scenario) time.Duration {
	each := s.Think.Max + s.Work.Max + s.Rollback.Max + s.WriteTimeout + s.Lease
	each += s.Client.AskEvery + s.Client.LateCommit.Max + s.Client.ReleaseRetry + s.Client.Restart.Max + s.ReplicaLag
	first := 10 * time.Minute
	for _, p := range s.Faults {
		each += p.After.Max + p.For.Max
		if p.At != nil {
			first += p.At.Max
		}
	}
	sections := max(time.Duration(s.threads())*time.Duration(s.Sections), 1)
	if each > (maxDuration-min(first, maxDuration))/sections {
		return maxDuration
	}
	return first + each*sections
}
