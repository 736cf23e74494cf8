package history

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// ShortestLease is the shortest lease that a lock may choose. A shorter one has the wrong unit.
const ShortestLease = 150 * time.Millisecond

// LongestLease is the longest lease that a lock may choose without declaring it.
const LongestLease = 5 * time.Minute

// ProbeLease is a lease that no lock has by default, so a key that lives this long follows Env.Lease.
const ProbeLease = 21 * time.Second

// Traits is what probe runs have shown of a lock. They help to name the cause of a violation.
type Traits struct {
	Keyed        bool  `json:"keyed,omitempty"`         // its key shows who holds it
	Lease        int64 `json:"lease,omitempty"`         // the life of its key, if that is not the lease that it was given
	Waits        bool  `json:"waits,omitempty"`         // an acquire waits while the lock is taken
	Renews       bool  `json:"renews,omitempty"`        // it renews its lease
	NeedsContext bool  `json:"needs_context,omitempty"` // it renews only while the context of its acquire lives
	Answers      bool  `json:"answers,omitempty"`       // its holder asks it before each write
	Signals      bool  `json:"signals,omitempty"`       // it can interrupt a holder that has lost the lock
	Times        bool  `json:"times,omitempty"`         // it does so by the end of the lease, without an answer from Redis

	SignalsIfTaken bool `json:"signals_if_taken,omitempty"` // with Signals: only if another client has its key, because it takes a free one again

	Key          string `json:"key,omitempty"`           // the key that shows its holder, if the probe had to find it
	Database     int    `json:"database,omitempty"`      // the database of its keys
	Fixed        bool   `json:"fixed,omitempty"`         // Lease is the same whatever lease it is given
	Declared     int64  `json:"declared,omitempty"`      // the lease that its strategy declares
	Eager        bool   `json:"eager,omitempty"`         // a waiter sends thousands of commands during one lease
	Endless      bool   `json:"endless,omitempty"`       // its key has no expiry
	RoundsDown   bool   `json:"rounds_down,omitempty"`   // it cuts its lease to whole seconds
	Tries        bool   `json:"tries,omitempty"`         // an acquire fails at once while the lock is taken
	Overdue      int64  `json:"overdue,omitempty"`       // how long an acquire went on waiting after its context had ended
	Barred       string `json:"barred,omitempty"`        // the error with which it refuses even a lone client
	AdmitsAll    bool   `json:"admits_all,omitempty"`    // a second client enters beside the holder at once
	OwnClock     bool   `json:"own_clock,omitempty"`     // it sends time.Now to Redis, and no fault can skew that clock
	PassesKey    bool   `json:"passes_key,omitempty"`    // clients overwrite the key, and yet keep each other out
	Rejected     string `json:"rejected,omitempty"`      // with Barred: the error with which Redis answered its command
	NeverFrees   bool   `json:"never_frees,omitempty"`   // a release sends no command, and leaves the key
	MuteRelease  bool   `json:"mute_release,omitempty"`  // a release reports success although Redis refuses all commands
	SharedClient bool   `json:"shared_client,omitempty"` // all clients send their commands over the connections of one

	TakesOver    bool `json:"takes_over,omitempty"`     // with Endless: a waiter takes the key of a dead holder
	ZeroLease    bool `json:"zero_lease,omitempty"`     // a holder ends its own key by giving it a time to live of 0
	FailsToRenew bool `json:"fails_to_renew,omitempty"` // a holder sends writes during its work, and yet its key expires
	HasTimer     bool `json:"has_timer,omitempty"`      // a timer of the service sends what looks like a renewal, also without a hold
	GoesOn       bool `json:"goes_on,omitempty"`        // it wraps the work, and sends requests long after a release
	WritesData   bool `json:"writes_data,omitempty"`    // a holder replaces its token, and its release then leaves the key

	Pause   int64 `json:"pause,omitempty"`   // between two requests of a waiter: the longest, or the mean if only Eager is known; 0 unless waiters may rest
	Patient bool  `json:"patient,omitempty"` // an acquire asks until its deadline, and does not notice a rest

	Uncancelled []string `json:"uncancelled,omitempty"` // the calls, such as [InRelease], that its caller cannot cancel

	Details
}

// Details is the part of [Traits] that fits scenarios to a lock, and words its notes. The judge does not need it, so
// no history has it.
type Details struct {
	GivesUp int64 `json:"gives_up,omitempty"` // how long an acquire waits before it fails by itself, although its caller would wait on

	HelpsBySections bool `json:"helps_by_sections,omitempty"` // it declares BySections, but its key seems to show its holder
	TriesRenewal    bool `json:"tries_renewal,omitempty"`     // in some run, although Renews is false

	KeyEscaped bool `json:"key_escaped,omitempty"` // Key has the escapes of [KeyText]

	OneKey bool `json:"one_key,omitempty"` // it uses Key, whatever key it is given

	KeyPerTick bool `json:"key_per_tick,omitempty"` // it is a claim that takes another key in each period

	Unwatched  *UnwatchedKeys `json:"unwatched,omitempty"`   // nil unless it has several keys, and none can be watched
	OtherLocks []string       `json:"other_locks,omitempty"` // the patterns of the keys that it takes as locks, beside the watched ones

	CrossSlot []string `json:"cross_slot,omitempty"` // two keys of one script or transaction that are in different slots of a Cluster

	Polls Polls `json:"polls,omitzero"` // zero unless the probe has watched a waiter

	Cap Cap `json:"cap,omitzero"` // zero unless it stops a healthy holder

	ReleaseError string `json:"release_error,omitempty"` // what a Go handler returns if its release finds another's key

	CostlySites bool `json:"costly_sites,omitempty"` // the line of each request takes a look at all goroutines, as with go-redis v8

	Starves bool `json:"starves,omitempty"` // its renewals end while the work blocks its event loop

	RenewedLease int64 `json:"renewed_lease,omitempty"` // the life that its first renewal gives the key, if the acquire gives it more

	LateRelease bool `json:"late_release,omitempty"` // its release waits for seconds before it removes the key

	ForOneThread bool `json:"for_one_thread,omitempty"` // each thread of a client gets a lock object of its own

	AsksOnce bool `json:"asks_once,omitempty"` // a second call of its Lost would do harm, such as a leak

	TakesStandingKey bool `json:"takes_standing_key,omitempty"` // a waiter takes the key of a dead holder before it expires

	HostToken bool `json:"host_token,omitempty"` // workers on one host have equal tokens, although other clients do not

	OwnClient bool `json:"own_client,omitempty"` // it is a Go lock that sends no command through Env.Redis
	Sentinel  bool `json:"sentinel,omitempty"`   // its client asks a Sentinel

	// ClusterSeed means that it can be acquired only if INFO has cluster_enabled:1 at the plain address. All runs then say so.
	ClusterSeed bool `json:"cluster_seed,omitempty"`

	Residents map[string]int `json:"residents,omitempty"` // by function: the goroutines that a lock without Close starts once, and keeps

	Reused []string `json:"reused,omitempty"` // the keys and channels that stay, but do not grow with the holds; with [GivenKey]

	AcquireTime int64 `json:"acquire_time,omitempty"` // from the call to the work while the lock is free; 0 if that takes only a few requests

	// NextHold is the time from a release that is held up until its client holds the lock again with the same token.
	// It is 0 if that was not seen, or the lock uses Env.Redis and the lease of the scenario.
	NextHold int64 `json:"next_hold,omitempty"`

	Scope *Scope `json:"scope,omitempty"` // nil if all requests count as the lock's
}

// Polls says how an acquire asks while the lock is taken.
type Polls struct {
	Gap     int64  `json:"gap,omitempty"`     // the mean time between two requests; 0 if an acquire only tries
	Line    string `json:"line,omitempty"`    // that sends them
	Counted bool   `json:"counted,omitempty"` // it turns its caller's timeout into a number of tries
	Forever bool   `json:"forever,omitempty"` // it did not give up, even long after its deadline
}

// AreFast reports whether a waiter sends more than a thousand requests during a lease of 30 s.
func (p Polls) AreFast() bool { return p.Gap > 0 && p.Gap < int64(30*time.Millisecond) }

// HasOwnTimeout reports whether an acquire ends by a timeout of the lock, and takes none from its caller.
func (t Traits) HasOwnTimeout() bool { return t.GivesUp > 0 && t.Overdue > 0 }

// OwnTimeout says how long an acquire waits by itself. Near the probe's odd lease, that is no fixed time.
func (t Traits) OwnTimeout() string {
	wait := time.Duration(t.GivesUp)
	if !t.Fixed && t.Declared == 0 && (wait-ProbeLease).Abs() < ProbeLease/20 {
		return "one lease"
	}
	return text.Duration(wait)
}

// PollAdvice completes a sentence about too many commands. It is "" if the line of the polls is not known. t may be nil.
func (t *Traits) PollAdvice() string {
	if t == nil || t.Polls.Line == "" {
		return ""
	}
	return "; its waiters poll at " + t.Polls.Line + ", and its client's pings count too"
}

// InHeader returns the traits that the header of a history has. t may be nil.
func (t *Traits) InHeader() *Traits {
	if t == nil {
		return nil
	}
	kept := *t
	kept.Details = Details{}
	return &kept
}

// Cancels reports whether the lock's caller can cancel a call. t may be nil.
func (t *Traits) Cancels(call string) bool { return t == nil || !slices.Contains(t.Uncancelled, call) }

// HasEventLoop reports whether the work of a lock in a language runs on an event loop. Nothing can cancel a thread.
func (t *Traits) HasEventLoop(in Language) bool {
	return in == Node || in == Python && t.Cancels(InAcquire)
}

// Longest returns the longest life of a key that suggests no wrong unit. t may be nil.
func (t *Traits) Longest() int64 {
	if t == nil || t.Declared == 0 {
		return int64(LongestLease)
	}
	const rounding = int64(2 * time.Second) // up to whole seconds, and one to spare
	return t.Declared + max(t.Declared, rounding)
}

// FixedLease returns the lease that the lock takes whatever it is given. It is 0 if there is none, or if its unit is
// surely wrong. t may be nil.
func (t *Traits) FixedLease() time.Duration {
	const longest = time.Hour + time.Minute
	if t == nil || !t.Fixed || t.Lease <= int64(ShortestLease) || t.Lease > int64(longest) {
		return 0
	}
	return time.Duration(t.Lease)
}

// TestedLease returns the lease to which scenarios are scaled, or 0. That is the declared one, unless the key lives
// several times as long: it would then outlast the faults and the work, and so hide other defects. t may be nil.
func (t *Traits) TestedLease(declared time.Duration) time.Duration {
	const wrongUnit = 30 // from this factor on, the rest of the lock surely goes by the declared lease
	fixed := t.FixedLease()
	if exceeds := int64(fixed) > t.Longest() && fixed/wrongUnit < declared; exceeds || declared <= 0 {
		return fixed
	}
	return declared
}

// ShorterLease returns the lock's fixed lease if that is below the given one, and else the given one. t may be nil.
func (t *Traits) ShorterLease(given time.Duration) time.Duration {
	if fixed := t.FixedLease(); fixed > 0 {
		return min(fixed, given)
	}
	return given
}

// HasRenewals reports whether the lock renews its lease, or tries to.
func (t Traits) HasRenewals() bool {
	return t.Renews || t.NeedsContext || t.FailsToRenew || t.ZeroLease
}

// HasNoLease reports whether a holder keeps the lock until it releases it, even after its death.
func (t Traits) HasNoLease() bool { return t.Endless && !t.TakesOver }

// KeyKeepsOut reports whether nobody gets in while the holder's key stands.
func (t Traits) KeyKeepsOut() bool { return t.Keyed && !t.TakesOver && !t.TakesStandingKey }

// FitsLease reports whether a lock without renewals may do this work. A tenth of the lease stays for delays.
func FitsLease(work, lease int64) bool { return work <= lease-lease/10 }

// Declaration returns the sentence that tells how to declare a fixed lease, or "" for any other. t may be nil.
func (t *Traits) Declaration(in Language) string {
	if t == nil || !t.Fixed || t.Declared > 0 {
		return ""
	}
	lease := time.Duration(t.Lease)
	said := "; if that is meant, " + in.Declare("Lease", "lease", lease)
	if in == "" {
		said += fmt.Sprintf(" (in a lock spec: lease: %v)", lease)
	}
	return said
}
