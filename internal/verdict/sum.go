package verdict

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Sum adds up the runs of a cell. Their order does not matter: each field is a sum, a maximum,
// or the value of the smallest seed. Shards store a Sum as JSON.
type Sum struct {
	Totals   `json:"sum"`
	Stalls   int               `json:"stalls,omitempty"` // runs that stalled and ended their process
	Wall     time.Duration     `json:"wall"`
	Repeated int               `json:"repeated,omitempty"` // seeds that ran twice
	Unlike   map[uint64]string `json:"unlike,omitempty"`   // how a second run differed, by seed
	Worst    []*Run            `json:"worst,omitempty"`    // the runs at the worst moments, by seed; no other field counts them
	Moments  int               `json:"moments,omitempty"`  // how many of those are planned at the moments of the lock's own history
}

// Totals is the part of a [Sum] that comes from the reports of the runs.
type Totals struct {
	Runs               int               `json:"runs"`
	Unknown            int               `json:"unknown"`
	Broken             int               `json:"broken"` // runs with a violation or misbehaviour, unknown runs too
	check.Counters     `json:"counters"` // unknown runs add only Virtual, Commands and Requests
	check.ObservedRuns `json:"observed"`
	Waits              histogram                  `json:"waits"`
	UnknownSeed        uint64                     `json:"unknown_seed"` // the seed that gave UnknownReason
	UnknownReason      string                     `json:"unknown_reason"`
	UnknownAfter       string                     `json:"unknown_after,omitempty"` // of that seed
	Missing            missed                     `json:"missing,omitzero"`        // runs that lacked a part of the story
	NotApplicable      missed                     `json:"does_not_apply,omitzero"` // runs in which the story does not apply to the lock
	Evidence           map[string]evidence        `json:"evidence"`                // by property and observation
	Proof              map[string]evidence        `json:"proof"`                   // the same, with the violations of unknown runs
	Breaches           map[string]results.Breach  `json:"breaches"`                // by property; includes unknown runs
	Findings           map[string]results.Finding `json:"findings"`                // by class; without Replay
	Cannot             []string                   `json:"cannot,omitempty"`        // what the lock cannot do, sorted
	FirstEvidence      uint64                     `json:"first_evidence"`          // smallest seed that was not unknown
	FirstAlive         uint64                     `json:"first_alive"`             // smallest seed that did not end its process

	Explained       map[string]results.Breach `json:"explained,omitempty"`        // by signature; includes unknown runs
	Judged          int                       `json:"judged,omitempty"`           // runs whose violations have causes; 0 in older shards
	HarmRuns        map[check.Harm]int        `json:"harm_runs,omitempty"`        // runs that showed each harm
	FinishedSquares int                       `json:"finished_squares,omitempty"` // see results.Price
}

// missed counts runs in which the story did not happen, and keeps the reason of the first.
type missed struct {
	Runs   int           `json:"runs"`
	Seed   uint64        `json:"seed"`
	Reason string        `json:"reason"`
	Code   required.Kind `json:"code,omitempty"`
	After  string        `json:"after,omitempty"` // see [Run].UnknownAfter
}

func (m *missed) add(o missed) {
	if o.Reason == "" {
		return
	}
	m.Runs += o.Runs
	if lower(&m.Seed, o.Seed) {
		m.Reason, m.Code, m.After = o.Reason, o.Code, o.After
	}
}

// NewSum returns the sum of no runs.
func NewSum() Sum {
	names := check.Names()
	none := make(map[string]evidence, len(names))
	for _, name := range names {
		none[name] = evidence{}
	}
	return Sum{Unlike: map[uint64]string{}, Totals: Totals{
		Evidence: none, Proof: maps.Clone(none),
		Breaches: map[string]results.Breach{}, Findings: map[string]results.Finding{}, HarmRuns: map[check.Harm]int{},
		Explained: map[string]results.Breach{},
	}}
}

// Valid reports whether a stored sum has evidence, and only on properties that this program knows.
func (s *Sum) Valid() bool {
	for name := range s.Proof {
		if _, ok := s.Evidence[name]; !ok || !slices.Contains(check.Names(), name) {
			return false
		}
	}
	return !slices.Contains(s.Worst, nil) && len(s.Proof) > 0 && len(s.Proof) == len(s.Evidence)
}

// Add adds one run. An unknown run still adds its violations, because their events prove them.
func (s *Sum) Add(r *Run) {
	if r.Worst {
		stored := *r
		stored.Dead, stored.Wall = false, 0 // a shard does not keep these
		s.addWorst(&stored)
		s.Stalls += sumOf(r).Stalls
	} else {
		s.Merge(sumOf(r))
	}
}

// Seeds returns the number of runs, with those at the worst moments.
func (s *Sum) Seeds() int { return s.Runs + len(s.Worst) }

func sumOf(r *Run) *Sum {
	one := NewSum()
	one.Runs, one.Wall, one.Breaches, one.Cannot = 1, r.Wall, r.Breaches, r.Cannot
	if r.Explained != nil {
		one.Explained, one.Judged = r.Explained, 1
	}
	one.Missing = missed{1, r.Seed, r.Story.Missing, r.Story.Code, r.UnknownAfter}
	one.NotApplicable = missed{1, r.Seed, r.Story.NotApplicable, r.Story.Code, ""}
	if len(r.Breaches) > 0 || slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return !check.OfSurroundings(f.Class) }) {
		one.Broken = 1
	}
	one.Findings = findingsOf(r)
	for name, b := range r.Breaches {
		one.HarmRuns[b.Harm(name)] = 1
	}
	if !r.Dead {
		one.FirstAlive = r.Seed
	} else if r.Stalled() || slices.ContainsFunc(r.Findings, check.Finding.IsOwnStall) {
		one.Stalls = 1
	}
	if r.Repeated {
		one.Repeated = 1
	}
	if r.Differs != "" {
		one.Unlike[r.Seed] = fmt.Sprintf("seed %d was run twice: %s", r.Seed, r.Differs)
	}
	for name := range one.Proof {
		one.Proof[name] = evidenceOf(r.Seed, r.Breaches[name].Count)
	}
	if r.Unknown != "" {
		one.Unknown, one.UnknownSeed, one.UnknownReason, one.UnknownAfter = 1, r.Seed, r.Unknown, r.UnknownAfter
		one.Virtual, one.Commands, one.Requests = r.Virtual, r.Commands, r.Requests
	} else {
		for _, o := range check.Observations {
			one.Proof[o.Name] = evidenceOf(r.Seed, o.Count(r.Counters))
		}
		one.Evidence, one.FirstEvidence, one.Counters = one.Proof, r.Seed, r.Counters
		one.ObservedRuns.Add(r.Counters)
		one.FinishedSquares = r.Finished * r.Finished
		one.Waits.add(r.Waits...)
	}
	return &one
}

// Merge adds the sum of other runs.
func (s *Sum) Merge(o *Sum) {
	s.Runs += o.Runs
	s.addWorst(o.Worst...)
	s.Moments = max(s.Moments, o.Moments)
	s.Unknown += o.Unknown
	s.Broken += o.Broken
	s.Stalls += o.Stalls
	s.Wall += o.Wall
	s.Repeated += o.Repeated
	maps.Copy(s.Unlike, o.Unlike)
	s.Counters.Add(o.Counters)
	for _, observation := range check.Observations {
		*observation.Runs(&s.ObservedRuns) += *observation.Runs(&o.ObservedRuns)
	}
	s.FinishedSquares += o.FinishedSquares
	for harm, runs := range o.HarmRuns {
		s.HarmRuns[harm] += runs
	}
	s.Waits.merge(o.Waits)
	if lower(&s.UnknownSeed, o.UnknownSeed) {
		s.UnknownReason, s.UnknownAfter = o.UnknownReason, o.UnknownAfter
	}
	s.Missing.add(o.Missing)
	s.NotApplicable.add(o.NotApplicable)
	mergeMap(s.Evidence, o.Evidence, addEvidence)
	mergeMap(s.Proof, o.Proof, addEvidence)
	mergeMap(s.Breaches, o.Breaches, addBreaches)
	s.Judged += o.Judged
	mergeMap(s.Explained, o.Explained, addBreaches)
	mergeMap(s.Findings, o.Findings, addFindings)
	s.Cannot = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Cannot, o.Cannot))))
	lower(&s.FirstEvidence, o.FirstEvidence)
	lower(&s.FirstAlive, o.FirstAlive)
}

func mergeMap[V any](into, from map[string]V, add func(V, V) V) {
	for key, v := range from {
		into[key] = add(into[key], v)
	}
}

// findingsOf returns the first finding of each class. An exit has its own key, because accepting it must not accept the
// uncaught error of another run. Beside such an error it is left out, so that a run counts once for each class.
func findingsOf(r *Run) map[string]results.Finding {
	all := map[string]results.Finding{}
	for _, f := range slices.Backward(r.Findings) {
		key := f.Class
		if f.Code == check.Exit {
			key += " " + string(f.Code)
		}
		all[key] = results.Finding{Class: f.Class, Seed: r.Seed, Count: 1, Detail: f.Detail, Stack: f.Stack, Call: f.Call, Code: f.Code}
	}
	maps.DeleteFunc(all, func(_ string, f results.Finding) bool { return f.Code == check.Exit && all[f.Class].Count > 0 })
	return all
}

func addFindings(a, b results.Finding) results.Finding {
	a.Count += b.Count
	if lower(&a.Seed, b.Seed) {
		a.Class, a.Detail, a.Stack, a.Call, a.Code = b.Class, b.Detail, b.Stack, b.Call, b.Code
	}
	return a
}

// evidenceFor returns the evidence for or against an expectation. Unknown runs count
// in one case only: their violations refute the expectation "none". A worst moment does that too, and confirms "some".
func (s *Sum) evidenceFor(name string, want scenarios.Expectation) evidence {
	if proof := s.Proof[name]; want == scenarios.None && proof.with > 0 || want == scenarios.Some && proof.moment != "" {
		return proof
	}
	return s.Evidence[name]
}

// unchecked lists the properties that no run was checked for, as in the shards of an older simrun.
func (s *Sum) unchecked() []string {
	return slices.DeleteFunc(check.Names(), func(name string) bool { return s.Runs == 0 || s.Proof[name].runs > 0 })
}
