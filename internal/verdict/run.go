// Package verdict adds up runs and judges them by the causes of their violations, and by a
// scenario's expectations.
//
// [NewRun] summarizes one run, and a [Sum] adds runs in any order, so memory does not grow with their number.
// [Facts] has the sums of a whole test. [Decide] turns them into the results that all outputs show: [Rule] judges each
// violation, [Cell.Judge] each lock in each scenario, and [Defects] lists what to fix. [ReviewOf] selects from the
// results what the owner of one lock must know.
package verdict

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/reports/results"
)

// Run summarizes one seed. Children send it, and shards store it.
type Run struct {
	Seed uint64 `json:"seed"`
	check.Counters
	Waits     []int64                   `json:"waits,omitempty"`
	Unknown   string                    `json:"unknown,omitempty"`
	Story     required.Outcome          `json:"story,omitzero"`
	Findings  []check.Finding           `json:"findings,omitempty"`
	Cannot    []string                  `json:"cannot,omitempty"`
	Breaches  map[string]results.Breach `json:"breaches,omitempty"` // by property
	Explained map[string]results.Breach `json:"explained"`          // by signature, with needless aborts; nil in older shards
	Repeated  bool                      `json:"repeated,omitempty"` // the seed ran twice
	Differs   string                    `json:"differs,omitempty"`  // how the second run differed

	UnknownAfter string `json:"unknown_after,omitempty"` // see [check.Report]

	Worst  bool   `json:"worst,omitempty"`  // it tries a worst moment, beside the planned seeds
	Moment string `json:"moment,omitempty"` // when its fault came, if its seed stands for a moment of the lock's history

	Skipped int `json:"skipped,omitempty"` // the polls that rests have saved
	// Unconfirmed is the result of [Blamed] if the waiters rested, and so may have caused it.
	Unconfirmed []string `json:"unconfirmed,omitempty"`

	Dead bool          `json:"-"` // the run ended its process
	Wall time.Duration `json:"-"` // the real time that it took
}

// NewRun summarizes the report of one seed.
func NewRun(seed uint64, r check.Report) *Run {
	run := &Run{
		Seed: seed, Counters: r.Counters, Waits: r.Waits, Unknown: r.Unknown, Story: r.Story, Cannot: r.Cannot, UnknownAfter: r.UnknownAfter,
		Breaches: map[string]results.Breach{}, Explained: map[string]results.Breach{},
	}
	for _, f := range r.Findings {
		longest := limits.Sentence
		if f.Class == check.Unfit && f.Code == check.OutsideBubble { // it has several paths, and ends with the remedy
			longest = limits.Message
		}
		f.Detail = limits.Shorten(f.Detail, longest)
		run.Findings = append(run.Findings, f)
	}
	count := func(in map[string]results.Breach, key string, v check.Violation) {
		one := results.Breach{Count: 1, Worst: v.Size, FirstSeed: seed, First: v}
		if v.NobodyWaited {
			one.NobodyWaited = 1
		}
		b := addBreaches(in[key], one)
		b.Runs, b.Squares = 1, b.Count*b.Count
		in[key] = b
	}
	for _, v := range slices.Concat(r.Violations, r.Aborts) {
		if len(v.Causes) == 0 {
			v.Causes = unexplained()
		}
		count(run.Explained, v.Signature(), v)
		if v.Property != check.Aborted {
			count(run.Breaches, v.Property, v.WithoutSteps())
		}
	}
	return run
}

// addBreaches adds two sums of one property's violations.
func addBreaches(a, b results.Breach) results.Breach {
	a.Count += b.Count
	a.Runs += b.Runs
	a.NobodyWaited += b.NobodyWaited
	a.Squares += b.Squares
	a.Worst = max(a.Worst, b.Worst)
	if lower(&a.FirstSeed, b.FirstSeed) {
		a.First = b.First
	}
	return a
}

// lower sets *first to seed if seed is smaller, and reports whether it did. Zero means no seed.
func lower(first *uint64, seed uint64) bool {
	if seed == 0 || *first != 0 && *first <= seed {
		return false
	}
	*first = seed
	return true
}

// Spin is the class of the finding that a goroutine ran while virtual time stood still.
const Spin = "spin"

// MaxStalls is the number of stalled runs after which a cell is given up. Each stall costs
// seconds of real time, and more stalls show nothing new.
const MaxStalls = 3

func isStall(class string) bool { return class == Spin || class == check.StuckTime }

// Stalled reports whether the run stopped virtual time.
func (r *Run) Stalled() bool {
	return slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return isStall(f.Class) })
}

// Stalls reports whether a cell was given up because its runs stopped virtual time.
func Stalls(cell results.Strategy) bool {
	return slices.ContainsFunc(cell.Findings, func(f results.Finding) bool { return isStall(f.Class) && f.Count >= MaxStalls })
}
