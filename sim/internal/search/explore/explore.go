// Package explore searches for scenarios in which a lock fails: seeded random schedules of
// every fault, at random times and at the moments that matter.
//
// A search varies the runs that did something new, as a coverage-guided fuzzer does. It
// groups violations into kinds by property and faults. For each kind it reports a small
// scenario, the rate of failure there, and whether another lock avoids it.
//
// The same seed and number of runs give the same findings on every machine. A violation that no
// lease avoids is never blamed on the lock. A search cannot prove a lock safe. Package pool runs the
// seeds, and package check judges the histories.
package explore

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

// Search says what to search.
type Search struct {
	Strategy strategy.Strategy
	Seed     uint64
	Runs     int            // 0: no bound
	For      time.Duration  // 0: no bound; judging takes as long again, and longer if the verdict needs it
	Faults   []string       // names of the faults to try; empty means the default set
	Dir      string         // an existing folder for the corpus and the findings; "" keeps nothing
	Progress func(Progress) // may be nil
	Shard    shard.Shard    // the share of the runs that [RunShard] does
	Pool     pool.Options
	// Try, if not nil, runs the trials instead of child processes. Up to Pool.Procs calls run at once.
	// The reference lock then keeps the scenario's lease and renewals.
	Try func(context.Context, pool.Trial) (pool.TrialResult, error)
}

// Progress is how far a search has got.
type Progress struct {
	Runs, Broken, Unknown int
	Judged, ToJudge       int // kinds of violation, once the search has ended
	JudgedRuns            int // runs spent on judging
}

// session is the state that searching and judging share.
type session struct {
	Search
	yardstick yardstick
	tally     Progress
	close     func() // ends the child processes
}

func open(o Search) *session {
	s := &session{Search: o, yardstick: yardstick{lock: o.Strategy}, close: func() {}}
	if s.Try == nil {
		children := pool.New(o.Pool)
		s.Try, s.Pool.Procs, s.close = children.Run, children.Procs(), children.Close
		s.yardstick.try, s.yardstick.measured = s.Try, map[strategy.Timing]strategy.Timing{}
	}
	s.Pool.Procs = max(s.Pool.Procs, 1)
	return s
}

func (s *session) progress() {
	if s.Progress != nil {
		s.Progress(s.tally)
	}
}

func (s *session) tested() contender { return contender{name: s.Strategy.Name} }

func (s *session) runReference(ctx context.Context, sc *scenarios.Scenario, fences bool, seeds []uint64) (contender, bySeed, error) {
	reference, err := s.yardstick.in(ctx, sc.Draft(), fences)
	if err != nil {
		return reference, nil, err
	}
	runs, err := s.runSeeds(ctx, reference, sc, seeds, nil)
	return reference, runs, err
}

// runSeeds runs a scenario under a lock with each seed, with the search's limit on virtual time.
// If goOn is not nil and returns false for a result, no more runs start.
func (s *session) runSeeds(ctx context.Context, lock contender, sc *scenarios.Scenario, seeds []uint64, goOn func(pool.TrialResult) bool) (runs bySeed, failed error) {
	d := sc.Draft()
	if d.Get("limit") == nil {
		d = limited(d)
	}
	runs = bySeed{}
	var mu sync.Mutex // guards seeds, runs and failed
	var workers sync.WaitGroup
	for range s.Pool.Procs {
		workers.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			for len(seeds) > 0 && failed == nil {
				seed := seeds[0]
				seeds = seeds[1:]
				mu.Unlock()
				r, err := s.Try(ctx, pool.Trial{Source: d.YAML(), Strategy: lock.name, Timing: lock.timing, Seed: seed})
				mu.Lock()
				runs[seed], failed = r, cmp.Or(failed, err)
				if goOn != nil && !goOn(r) {
					seeds = nil
				}
			}
		})
	}
	workers.Wait()
	s.tally.JudgedRuns += len(runs)
	s.progress()
	return runs, failed
}

// fresh returns n seeds that are not in used. It begins with first, then counts up from 1.
func fresh(first uint64, used bySeed, n int) (seeds []uint64) {
	for i := uint64(0); len(seeds) < n; i++ {
		seed := cmp.Or(i, first)
		if _, done := used[seed]; !done && i != first {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

// kind identifies a group of violations.
type kind struct {
	Property string   `json:"property"` // or the class of a finding, such as panic
	Causes   []string `json:"causes"`   // see [causesOf]
}

// sighting holds the first run that showed a kind, and the first in which the reference lock avoided it.
type sighting struct {
	kind
	First   example  `json:"first"`
	Differs *example `json:"differs,omitempty"`
}

// example is enough of a run to repeat it.
type example struct {
	Source string `json:"source"`
	Seed   uint64 `json:"seed"`
	Text   string `json:"text,omitempty"` // describes the violation
	Fenced bool   `json:"fenced,omitempty"`
}

// clientPrefix marks a cause that is a key of `client:`.
const clientPrefix = "client."

// causesOf lists a scenario's faults and client settings, such as pause and client.threads, sorted.
func causesOf(s draft) (causes []string) {
	for _, key := range s.Mapping("client").Keys() {
		causes = append(causes, clientPrefix+key)
	}
	for _, f := range s.Faults() {
		causes = append(causes, f.Name)
	}
	slices.Sort(causes)
	return slices.Compact(causes)
}

func (k kind) String() string { return strings.Join(append([]string{k.Property}, k.Causes...), " ") }

func (k kind) same(as kind) bool { return k.covered(as) && as.covered(k) }

// covered reports whether the kind by explains k: both have the same property, and k has all its
// causes. A kind without causes does not explain the effect of a fault.
func (k kind) covered(by kind) bool {
	return by.Property == k.Property && (len(by.Causes) > 0 || len(k.Causes) == 0) &&
		!slices.ContainsFunc(by.Causes, func(cause string) bool { return !slices.Contains(k.Causes, cause) })
}
