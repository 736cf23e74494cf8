package engine

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// VirtualKey is the key that a lock is given in virtual time.
const VirtualKey = "lock:item"

// Job is one run.
type Job struct {
	Scenario *scenarios.Scenario
	Strategy strategy.Strategy
	Seed     uint64
	Record   bool // keep the events in Outcome.Events
	Survey   bool // fill in Outcome.Survey, and record the calls of scripts; in virtual time only
	// SkipsLines leaves out the source line of each request of a Go lock.
	SkipsLines bool
	// Traits is the result of the probe, or nil.
	Traits *history.Traits
	// Optional lists the ids of faults that need not fire. If one does not, the run is
	// judged as if the scenario lacked it.
	Optional []string
	// Unplayable, if not empty, is the world's reason why the scenario does not apply.
	Unplayable string
	// Listen, if not nil, is the [Recorder.Listen] of a run in virtual time.
	Listen func(*history.Event)

	// MomentSeed, if not 0, replaces Seed in choosing the moments of faults with `after: any`.
	MomentSeed uint64
	// Staged is set if that seed stands for a moment of the lock's own history; see [Job.Moment].
	Staged Staged
	// Renewal is the result of [Job.RiskiestRenewal]. If it is 0, the scenario says when the lock renews.
	Renewal time.Duration

	// TruePolls keeps the waiters from resting, as far as simrun's bounds allow.
	TruePolls bool
	// PollsThroughLockOut keeps those polls even after they have proven a lock-out.
	PollsThroughLockOut bool
	// Unfit is nil if a run in virtual time can judge the lock.
	Unfit *Unfit
	// Apart gives each client but the first its own servers and records.
	Apart bool
	// OneHost makes the clients of an adapter the workers of one host.
	OneHost bool
	// RightClocks gives the clients the right time. The history still has the faults of their clocks, and their readings.
	RightClocks bool
	// AsksOnce keeps holders from calling Lost again, whatever the traits say.
	AsksOnce bool
	// FreePoolAtAcquire lets the scenario's busy pool delay only the releases.
	FreePoolAtAcquire bool
	// neighboursLead is for how long the clients let their neighbours go first.
	neighboursLead time.Duration
	// ConnectsFirst gives the clients time to connect before their sections and the faults begin.
	ConnectsFirst bool
	// Scope stands in for that of the traits in a probe run.
	Scope *history.Scope
	// TriesClusterSeed stands in for ClusterSeed of the traits in a probe run.
	TriesClusterSeed bool
	// RestTrial is zero outside the probe.
	RestTrial RestTrial

	stretch float64  // the ratio of the lock's lease to the scenario's; 0 unless it is scaled
	rests   restPlan // see [Job.Fitted]
}

// Outcome is the result of one run.
type Outcome struct {
	Header history.Header
	Report check.Report
	Events []history.Event // if Record
	Survey Survey          // if Job.Survey
	// Declared describes the job's lock with what its workers have declared; nil in virtual time.
	Declared *lockinfo.Lock
	// Unfired lists the ids of the faults that had to fire, and did not.
	Unfired []string
	// SkippedPolls estimates how many polls the run's rests have saved. It is 0 if they cannot have misled.
	SkippedPolls int
	// Overslept means that polls were skipped in a lock-out that they might have ended sooner.
	Overslept bool
	// CutStartUp means that a fault may have ended a client while it was connecting, so the run needs ConnectsFirst.
	CutStartUp bool
	// Starts counts the processes of clients; in virtual time only.
	Starts int
	// ExtraRuns has the reason of each further run that this outcome needed.
	ExtraRuns []Reason
	// PollLine is the result of [Recorder.PollLine], if Job.Survey.
	PollLine string
	// Scale is the speed-up of a live run's last attempt, which may be less than was asked for; 0 in virtual time.
	Scale float64
}

// OutcomeOf returns what a recorder has seen of the job's run.
func (j Job) OutcomeOf(r *Recorder) Outcome {
	out := r.Outcome()
	out.Report.Work = int64(j.Scenario.Work.Max) // a history does not have it
	out.Report.Requests.Unreported = r.skippedWork.Load()
	out.SkippedPolls, out.Overslept = r.Rests.doubts(out.Report)
	if j.Survey {
		out.PollLine = r.PollLine()
	}
	flawless := out.Report.Sections > 0 && len(out.Report.Violations)+len(out.Report.Aborts)+len(out.Report.Findings) == 0
	if j.Strategy.UntilExit && j.Scenario.FitToLock && len(r.unfired) > 0 && flawless {
		j.Unplayable = "a holder stays until its process ends, and a fault waits for a release or a second hold"
		return j.Unplayed(out.Header.Mode)
	}
	return out
}

// Survey is what Redis holds at the first grant.
type Survey struct {
	Keys         []string // the strings and hashes that may be the lock's, in the watched database
	Stored       string   // their values, or the fields of hashes
	Endless      []string // those of Keys without an expiry
	Databases    []int    // those with any key
	Uncancelled  []string // see [history.Traits]
	WrapsWork    bool     // see [lockers.WrapsWork]
	CostlySites  bool     // see [history.Traits]
	Sentinel     bool     // see [history.Traits]
	OwnClient    bool     // see [history.Traits]
	ForOneThread bool     // see [lockers.IsPersonal]
	HasClose     bool     // the lock has a Close
	HasLost      bool     // a holder can call Go code that reports a loss
	SentTime     bool     // an argument of a command was close to time.Now
	CrossSlot    []string // see [history.Traits]; of the whole run

	Left map[string]int // the size of each key and subscription that the run has left, by its name with [history.GivenKey]

	Requests *scope.Run // of the whole run; nil if its scope is known
}

// Likeliest returns the keys with an expiry, or else all.
func (s Survey) Likeliest() []string {
	if len(s.Endless) == len(s.Keys) {
		return s.Keys
	}
	return slices.DeleteFunc(slices.Clone(s.Keys), func(key string) bool { return slices.Contains(s.Endless, key) })
}

// IdleCommands returns after how many commands of each client the run ends, if nobody enters meanwhile.
func (j Job) IdleCommands() int { return cmp.Or(j.RestTrial.Commands, limits.Idle) }

// Database returns the number of the database to watch.
func (j Job) Database() int {
	if j.Traits == nil {
		return 0
	}
	return j.Traits.Database
}

// Kept returns the names of the keys and channels that may stay after a run in which each client locks some keys. Those
// are the declared ones, and those that cannot grow with the holds.
func (j Job) Kept(key string, keys int) []string {
	kept := j.Strategy.Kept(key, keys)
	for _, one := range lockers.KeyNames(key, keys) {
		if j.Strategy.Permits > 1 {
			kept = append(kept, j.Strategy.Watched(one)...)
		}
		if j.Traits != nil {
			for _, name := range j.Traits.Reused {
				kept = append(kept, strings.ReplaceAll(name, history.GivenKey, one))
			}
		}
	}
	return kept
}

// Header returns the header of the run's history. Mode is "sim" or "live".
func (j Job) Header(mode string) history.Header {
	s := j.Scenario
	h := history.Header{
		Version:     history.FormatVersion,
		Mode:        mode,
		Scenario:    s.Name,
		Strategy:    j.Strategy.Name,
		Seed:        j.Seed,
		Clients:     s.ThreadNames(),
		Sections:    s.Sections,
		MinSections: s.MinSections,
		Happens:     s.Happens,
		Lease:       int64(s.Lease),
		Stock:       s.Stock,
		Bounds:      map[string]int64{},
		Cap:         int64(j.testedLock().cap(s.Lease)),
		MaxWork:     int64(j.maxWork()),
		Latency:     int64(s.Network.Max),
		Effects:     map[string][]chaos.Effect{},
		Traits:      j.Traits.InHeader(),
	}
	if s.Servers > 1 {
		h.Servers = s.Servers
	}
	if s.Client.Keys > 1 {
		h.Keys, h.KeyOrder = s.Client.Keys, history.SameOrder
		if s.Client.Crosswise {
			h.KeyOrder = history.OppositeOrders
		}
	}
	if s.Client.Neighbours == scenarios.OtherKeys {
		h.Keys, h.Independent = 1+len(Neighbourhoods(s.Client, "")), true
	}
	if s.Client.Readers > 0 {
		h.Readers = h.Clients[:s.Client.Readers]
	}
	h.UnfencedReads, h.Period = s.Client.UnfencedReads, int64(s.Client.Period())
	lock := j.Strategy.Info()
	lock.Describe(&h)
	if lock.TakesCap && mode != history.Live {
		h.ExactCap = exactCap(s)
	}
	if h.NotApplicable = cmp.Or(lock.NotApplicable(s), j.needsCancellation(), j.needsSeveralKeys(), j.needsRenewals(), j.needsLastingKey(), j.Unplayable); h.NotApplicable != "" {
		h.MinSections = 0
	}
	for _, f := range s.Faults {
		if !slices.Equal(f.Effects(), f.Spec.Effects) {
			h.Effects[f.ID] = f.Effects()
		}
		// At a drawn moment, a refusal may fall between two requests. The moments of the search put it before each.
		refusal, isRefusal := f.Fault.(chaos.Refusal)
		mayMeetNoRequest := f.AnyMoment && isRefusal && len(refusal.Commands) == 0 && mode != history.Live
		if !slices.Contains(j.Optional, f.ID) && !mayMeetNoRequest {
			h.Faults = append(h.Faults, f.ID)
		}
	}
	for _, p := range check.Properties {
		if _, isSet := s.Bounds[p.Name]; isSet || p.AllowsWork { // a history does not have the work
			h.Bounds[p.Name] = int64(s.Bound(p.Name))
		}
	}
	return h
}

// Terms returns the terms of the lock's language.
func (j Job) Terms() history.Terms { return history.LanguageOf(j.Strategy.Name).Terms() }
