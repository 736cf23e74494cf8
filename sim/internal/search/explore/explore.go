// Package explore searches for scenarios in which a lock fails. A [Sweep] tries every fault at
// every message of small workloads. A [Search] draws random scenarios with several faults.
//
// A search varies the runs that did something new, as a coverage-guided fuzzer does. It
// groups violations into kinds by their defect, or else by property and faults. For each kind
// it reports a small scenario and the rate of failure there.
//
// The same seed and number of runs give the same findings on every machine. A violation that no
// lease avoids is never blamed on the lock. A search cannot prove a lock safe. Package pool runs the
// seeds, and package cause judges the histories.
package explore

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

// Search says what to search.
type Search struct {
	Strategy lockinfo.Lock
	Seed     uint64
	Runs     int            // 0: no bound
	For      time.Duration  // 0: no bound; judging takes as long again
	Faults   []string       // names of the faults to try; empty means the default set
	Dir      string         // an existing folder for the corpus and the findings; "" keeps nothing
	Progress func(Progress) // may be nil
	Shard    shard.Shard    // the share of the runs that [RunShard] does
	Pool     pool.Options
	// Try, if not nil, runs the trials instead of child processes. Up to Pool.Procs calls run at once.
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
	tally Progress
	close func() // ends the child processes
}

func open(o Search) *session {
	s := &session{Search: o, close: func() {}}
	if s.Try == nil {
		children := pool.New(o.Pool)
		s.Try, s.Pool.Procs, s.close = children.Run, children.Procs(), children.Close
	}
	s.Pool.Procs = max(s.Pool.Procs, 1)
	return s
}

func (s *session) progress() {
	if s.Progress != nil {
		s.Progress(s.tally)
	}
}

// runSeeds runs a scenario with each seed, with the search's limit on virtual time.
// If goOn is not nil and returns false for a result, no more runs start.
func (s *session) runSeeds(ctx context.Context, sc *scenarios.Scenario, seeds []uint64, goOn func(pool.TrialResult) bool) (runs bySeed, failed error) {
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
				r, err := s.Try(ctx, pool.Trial{Source: d.YAML(), Strategy: s.Strategy.Name, Seed: seed})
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

// fresh returns n seeds. It begins with first, then counts up from 1.
func fresh(first uint64, n int) []uint64 {
	seeds := []uint64{first}
	for seed := uint64(1); len(seeds) < n; seed++ {
		if seed != first {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

// kind identifies a group of violations.
type kind struct {
	Property string   `json:"property"`         // or the class of a finding, such as panic
	Causes   []string `json:"causes"`           // see [causesOf]
	Defect   string   `json:"defect,omitempty"` // empty if limits explain the violation

	Suspected string `json:"suspected,omitempty"` // see [check.Attribution]
}

// sighting holds the first run that showed a kind.
type sighting struct {
	kind
	First   example  `json:"first"`
	Differs *example `json:"differs,omitempty"` // a second run, in older shards
}

// example is enough of a run to repeat it.
type example struct {
	Source string   `json:"source"`
	Seed   uint64   `json:"seed"`
	Text   string   `json:"text,omitempty"` // describes the violation
	Why    []string `json:"why,omitempty"`  // its causes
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

func (k kind) String() string {
	return strings.TrimSpace(strings.Join(append([]string{k.Defect + k.Suspected, k.Property}, k.Causes...), " "))
}

// covered reports whether the kind by makes k needless. A defect is reported once, with its worst
// harm and its fewest faults. Otherwise both must have the same property, and k all causes of by. A
// kind without causes does not explain the effect of a fault.
func (k kind) covered(by kind) bool {
	if k.Defect != by.Defect || k.Suspected != by.Suspected {
		return false
	}
	if cause.KindOf(k.Defect) == cause.Defect {
		return cmp.Or(check.Compare(by.Property, k.Property), len(by.Causes)-len(k.Causes)) <= 0
	}
	lacks := func(name string) bool { return !slices.Contains(k.Causes, name) }
	return by.Property == k.Property && (len(by.Causes) > 0 || len(k.Causes) == 0) && !slices.ContainsFunc(by.Causes, lacks)
}

// kindsOf returns a kind for each defect of a violation, accepted or not, or else one for its limits.
func kindsOf(v check.Violation) (kinds []kind) {
	x, atLimit := verdict.Rule(v, verdict.Terms{}), false
	for _, why := range x.Causes {
		switch verdict.RulingOf(x, why) {
		case verdict.Defect, verdict.Accepted:
			kinds = append(kinds, kind{Property: v.Property, Defect: why.Name, Suspected: why.Suspected})
		case verdict.Limit:
			atLimit = true
		case verdict.Harmless:
		}
	}
	if kinds == nil && atLimit {
		return []kind{{Property: v.Property}}
	}
	return kinds
}

// in returns the violation by which a run shows the kind, or nil.
func (k kind) in(r pool.TrialResult) *check.Violation {
	same := func(other kind) bool { return other.Property == k.Property && other.Defect == k.Defect }
	for _, v := range r.Violations {
		if slices.ContainsFunc(kindsOf(v), same) {
			return &v
		}
	}
	return nil
}

// bySeed holds the runs of one scenario.
type bySeed = map[uint64]pool.TrialResult

// seedsIn lists the seeds that show the kind.
func (k kind) seedsIn(runs bySeed) []uint64 {
	return slices.DeleteFunc(sortedKeys(runs), func(seed uint64) bool { return k.in(runs[seed]) == nil })
}
