package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
)

// Job is one run.
type Job struct {
	Scenario *scenarios.Scenario
	Strategy strategy.Strategy
	Seed     uint64
	Record   bool // keep the events in Outcome.Events
	Survey   bool // fill in Outcome.Survey, and record the calls of scripts; in virtual time only
	// Traits is the result of [Probe], or nil.
	Traits *history.Traits
	// Optional lists the ids of faults that need not fire. If one does not, the run is
	// judged as if the scenario lacked it.
	Optional []string
	// Unplayable, if not empty, is the world's reason why the scenario does not apply.
	Unplayable string
	// Listen, if not nil, is the [Recorder.Listen] of a run in virtual time.
	Listen func(*history.Event)

	settling   time.Duration // see [Job.scaled]
	pace       pace
	triesRests bool // see [prober.watchWaiter]
}

// Outcome is the result of one run.
type Outcome struct {
	Header history.Header
	Report check.Report
	Events []history.Event // if Record
	Survey Survey          // if Job.Survey
	// Declared describes the job's lock with what its workers have declared; nil in virtual time.
	Declared *lockinfo.Lock
	// Scale is the speed-up of a live run's last attempt, which may be less than was asked for; 0 in virtual time.
	Scale float64
}

// OutcomeOf returns what a recorder has seen of the job's run.
func (j Job) OutcomeOf(r *Recorder) Outcome {
	out := r.Outcome()
	out.Report.Work = int64(j.Scenario.Work.Max) // a history does not have it
	return out
}

// Survey is what Redis holds at the first grant.
type Survey struct {
	Keys        []string // the strings and hashes with an expiry, in the watched database
	Databases   []int    // those with any key
	Uncancelled []string // see [history.Traits]
	SentTime    bool     // an argument of a command was close to time.Now
}

// Database returns the number of the database to watch.
func (j Job) Database() int {
	if j.Traits == nil {
		return 0
	}
	return j.Traits.Database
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
		Latency:     int64(s.Network.Max),
		Effects:     map[string][]chaos.Effect{},
		Traits:      j.Traits,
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
	if h.NotApplicable = cmp.Or(lock.NotApplicable(s), j.needsCancellation(), j.Unplayable); h.NotApplicable != "" {
		h.MinSections = 0
	}
	for _, f := range s.Faults {
		if !slices.Equal(f.Effects(), f.Spec.Effects) {
			h.Effects[f.ID] = f.Effects()
		}
		if !slices.Contains(j.Optional, f.ID) {
			h.Faults = append(h.Faults, f.ID)
		}
	}
	for property, bound := range s.Bounds {
		h.Bounds[property] = int64(bound)
	}
	return h
}

// Fitted adapts the job to its lock: to its key, and in a built-in scenario to its lease. Stories assume
// one holder, so a semaphore gets one more client for each further permit. Otherwise nobody would wait.
func (j Job) Fitted() Job {
	if own := OwnLease(j.Strategy, j.Traits); own > 0 && own != j.Scenario.Lease && j.Scenario.IsBuiltin() {
		j = j.scaled(own)
	}
	if eager := j.Traits != nil && j.Traits.Eager; (eager || j.Strategy.Claim) && j.Scenario.IsBuiltin() {
		j = j.paced()
	}
	if j.futile() {
		s := *j.Scenario
		s.Limit = min(s.Limit, 15*time.Second)
		j.Scenario = &s
	}
	j.Strategy = j.Strategy.In(j.Scenario)
	if j.Traits != nil && j.Traits.Key != "" {
		j.Strategy = watching(j.Strategy, j.Traits.Key)
	}
	j.Scenario = lockinfo.ForPermits(j.Scenario, j.Strategy.Permits)
	return j
}

// futile reports whether hours of a built-in scenario would show no more than its first seconds.
func (j Job) futile() bool {
	if j.Traits == nil || !j.Scenario.IsBuiltin() {
		return false
	}
	missesVictim := j.Traits.SharedClient && len(j.Scenario.Faults) > 0
	return j.Traits.Barred != "" || missesVictim
}

// Faults returns the scenario's faults. If the lock never shows the event that a fault waits for,
// the fault gets the nearest event that the lock does show.
func (j Job) Faults() []chaos.Plan {
	faults := slices.Clone(j.Scenario.Faults)
	keyed := j.Strategy.Keyed()
	for i := range faults {
		f := &faults[i]
		if f.On == string(history.Renewed) && (!keyed || j.Strategy.Holders != nil) {
			f.On = chaos.Renewing
		}
		if f.On == string(history.Locked) && !keyed {
			atGrant(f)
		}
		// Others enter a semaphore at any time, which says nothing about the victim's lease.
		if f.Until == string(history.Expired) && !keyed || f.Until == string(history.Entered) && j.Strategy.Permits > 1 {
			forLease(f, j.Scenario.Lease)
		}
	}
	return faults
}

// atGrant times a fault by the grant of a lock whose key is not watched. A pause must begin while
// the reply is in flight: no lock can protect a holder that is paused later.
func atGrant(f *chaos.Plan) {
	if m, _ := f.Fault.(chaos.Message); m.Reply || f.Spec.StopsProcess {
		f.On = chaos.Locking
	} else {
		f.On = string(history.Acquired)
	}
}

// forLease ends a fault when the lease is over and a waiter has had time to notice.
func forLease(f *chaos.Plan, lease time.Duration) {
	length := lease + min(lease, 2*time.Second) + f.Plus.Max
	f.Until, f.For = "", chaos.Range{Min: min(f.For.Min, length), Max: min(f.For.Max, length)}
	if m, ok := f.Fault.(chaos.Message); ok {
		m.By = min(m.By, length)
		f.Fault = m
	}
}

// Terms returns the terms of the lock's language.
func (j Job) Terms() history.Terms { return history.LanguageOf(j.Strategy.Name).Terms() }
