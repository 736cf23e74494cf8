package explore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/confirm"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
)

// Sweep tries each fault at each message of the lock. Package sweep defines the cases.
type Sweep struct {
	Strategy  lockinfo.Lock
	Workloads []string // empty means all that suit the lock
	First     uint64   // the first seed of each workload; 0 means 1
	Seeds     int      // 0 means 1
	ByKind    bool     // try each fault only at the first message of each kind
	// Beside has the results of the lock's other scenarios. A defect that they show needs no second
	// proof. If there are none, the workloads without faults take their place in the results.
	Beside  results.Results
	Options runner.Options

	Pairs bool          // after the single faults, try each second fault
	For   time.Duration // for the pairs; 0: no bound
	Runs  int           // of pairs; 0: no bound
	Shard shard.Shard   // the share of the pairs
	Log   string        // the file that keeps the finished pairs, and from which a sweep resumes; "" keeps nothing
	Head  shard.Header  // of Log
	Parts []shard.Part  // shards whose pairs count instead of new runs
}

// The budgets of single faults. They count no real time, so a sweep ends alike on every machine.
const (
	maxRuns     = 2_000   // of one workload
	maxCommands = 300_000 // of one workload; a lock that polls every 20 ms stays below it
)

// Run returns the facts of the sweep, with a scenario for each defect. After an interrupt, they
// have what was done.
func (o Sweep) Run(ctx context.Context) (verdict.Facts, error) {
	began := time.Now()
	s := &sweeper{Sweep: o, found: newFindings()}
	if s.Options.Pool == nil {
		s.Options.Pool = pool.New(o.Options.Options)
		defer s.Options.Pool.Close()
	}
	if s.result.ByKind = o.ByKind; o.ByKind {
		s.kinds = sweep.Kinds{}
	}
	s.confirmer = confirm.New(s.Options.Pool, provenBy(o.Beside))
	err := s.singles(ctx)
	if err == nil && o.Pairs {
		err = s.pairs(ctx)
	}
	s.status.Done = true
	s.progress(0)
	if err != nil && ctx.Err() == nil {
		return verdict.Facts{}, err
	}
	f, err := s.facts(ctx)
	f.WallSeconds = time.Since(began).Seconds()
	return f, err
}

// sweeper is the state of one sweep.
type sweeper struct {
	Sweep
	result  results.Sweep
	found   findings
	calm    []proof // the runs without a fault
	costly  int     // runs that stalled or flooded
	virtual time.Duration
	status  runner.Progress

	traits    *history.Traits // may be nil
	kinds     sweep.Kinds     // nil unless ByKind
	confirmer *confirm.Confirmer
}

func (s *sweeper) progress(ran int) {
	s.status.Ran += ran
	if s.Options.Progress != nil {
		s.Options.Progress(s.status)
	}
}

// trial is one run of a sweep.
type trial struct {
	sweep.Case
	seed    uint64
	expands bool              // its messages will get faults
	got     *pool.Outcome     // nil if it was not played
	cell    *results.SweptRun // where its outcome goes, or nil

	tooCostly bool // it failed with rests, and true polls would exceed their bound
}

// order returns the order of a trial. Pairs are divided among shards, so none may depend on what another has confirmed.
func (s *sweeper) order(t *trial) pool.Order {
	o := pool.Order{Scenario: pool.Definition{Name: t.Name()}, Strategy: s.Strategy.Name, First: t.seed, Count: 1, Sweep: true}
	o.Messages, o.KeepRests = t.expands, s.result.Pairs == nil
	return o
}

func (s *sweeper) play(ctx context.Context, t *trial) error {
	return s.Options.Pool.Do(ctx, s.order(t), func(got *pool.Outcome) bool {
		t.got = got
		return true
	})
}

// workloads returns the first run of each workload and seed.
func (s *sweeper) workloads() (all []*trial) {
	for i := range sweep.Workloads {
		w := &sweep.Workloads[i]
		fits := w.Quorum == s.Strategy.Quorum && (!w.Claim || s.Strategy.Claim) && (!w.Semaphore || s.Strategy.Permits > 1)
		if slices.Contains(s.Workloads, w.Name) || (len(s.Workloads) == 0 && fits) {
			for n := range max(s.Seeds, 1) * max(w.Seeds, 1) {
				all = append(all, &trial{Case: sweep.Case{Workload: w}, seed: max(s.First, 1) + uint64(n), expands: !w.Calm})
			}
		}
	}
	if s.ByKind {
		slices.SortStableFunc(all, func(a, b *trial) int { return cmp.Compare(a.Workload.Like, b.Workload.Like) })
	}
	return all
}

// singles plays each workload without a fault, and then with each fault at each of its messages.
func (s *sweeper) singles(ctx context.Context) error {
	s.result.Strategy = s.Strategy.Name
	for _, f := range sweep.Faults {
		s.result.Faults = append(s.result.Faults, results.SweptFault{Name: f.Name, Text: f.Text})
	}
	traits, err := s.Options.Pool.Traits(ctx, s.Strategy.Name)
	if err != nil {
		return err
	}
	s.traits = traits
	var planned [][]*trial
	var leftOut *sweep.Workload
	for _, calm := range s.workloads() {
		if calm.Workload == leftOut { // its other seeds would only repeat that
			continue
		}
		if s.costly < verdict.MaxStalls {
			if err := s.play(ctx, calm); err != nil {
				return err
			}
			if err := s.confirm(ctx, []*trial{calm}); err != nil {
				return err
			}
		}
		if calm.got == nil || applies(calm.got) {
			excludesNobody := traits != nil && traits.AdmitsAll && calm.got != nil && calm.got.Breaches[results.Overlap].Count > 0
			w, trials := s.plan(calm, excludesNobody)
			w.NotJudged = s.unjudged()
			s.result.Workloads, planned = append(s.result.Workloads, w), append(planned, trials)
			s.status.Runs += len(trials)
			if w.GivenUp == locksOut || w.GivenUp == failsWithoutFault {
				leftOut = calm.Workload
			}
			if excludesNobody {
				break
			}
		}
	}
	for i, trials := range planned {
		w := &s.result.Workloads[i]
		why, err := s.playAll(ctx, trials, &s.found, maxCommands)
		if w.GivenUp = cmp.Or(w.GivenUp, why); err != nil {
			return err
		}
		for j := range w.Messages { // a fault that does not apply to the lock is no gap in the sweep
			w.Messages[j].Runs = slices.DeleteFunc(w.Messages[j].Runs, func(r results.SweptRun) bool { return r.Outcome == "" })
		}
	}
	return nil
}

// unjudged lists the properties that a sweep cannot judge because the lock's key does not name its holder.
// Those that the lock's declarations rule out are no gap.
func (s *sweeper) unjudged() []string {
	anyClients := &scenarios.Scenario{}
	waived := lockinfo.Lock{SilentRelease: s.Strategy.SilentRelease, Claim: !s.Strategy.Releases()}.NotJudged(anyClients, false)
	return slices.DeleteFunc(s.Strategy.NotJudged(anyClients, false), func(name string) bool { return slices.Contains(waived, name) })
}

// applies reports whether the lock can play the run's scenario at all.
func applies(got *pool.Outcome) bool { return got.Story.NotApplicable == "" || got.Virtual > 0 }

// plan judges the run without a fault, and lists a trial for each fault at each of its messages.
func (s *sweeper) plan(calm *trial, excludesNobody bool) (w results.SweptWorkload, trials []*trial) {
	w = results.SweptWorkload{Summary: calm.Workload.Summary, Seed: calm.seed, SweptRun: notReached(calm.Case)}
	w.Replay = s.Options.ReplayOf(runner.Input{Scenario: &scenarios.Scenario{Name: calm.Name()}}, s.Strategy.Name, "seed", calm.seed)
	if calm.got == nil {
		w.GivenUp = givenUp
		return w, nil
	}
	w.SweptRun = s.judge(calm, &s.found)
	s.calm = append(s.calm, proofOf(calm, check.Violation{}))
	if w.GivenUp = cmp.Or(calm.got.Unknown, s.spend(calm.got)); calm.got.Trace == nil {
		w.GivenUp = cmp.Or(w.GivenUp, "the run without a fault ended its process")
	}
	switch { // each fault would be blamed for what the lock does without it
	case excludesNobody:
		w.GivenUp = keepsNobodyOut
	case calm.got.EndsLockedOut():
		w.GivenUp = locksOut
	case w.Outcome == results.SweptDefect && calm.expands:
		w.GivenUp = failsWithoutFault
	}
	if w.GivenUp != "" || !calm.expands {
		return w, nil
	}
	w.Thinned = calm.got.Trace.Thinned
	for _, m := range calm.got.Trace.Messages {
		hits := s.kinds.NewHits(calm.Workload, m)
		if len(hits) == 0 {
			w.Thinned += min(len(calm.Workload.Hits(m)), 1)
			continue
		}
		if len(trials)+len(hits) > maxRuns {
			w.GivenUp = "the lock sends too many messages; the later ones got no fault"
			break
		}
		runs := make([]results.SweptRun, len(hits))
		for i, h := range hits {
			t := &trial{Case: calm.With(h), seed: calm.seed, cell: &runs[i]}
			runs[i], trials = notReached(t.Case), append(trials, t)
		}
		at := float64(m.At) / float64(time.Millisecond)
		w.Messages = append(w.Messages, results.SweptMessage{Client: m.Client, Command: m.Command, Effect: m.Effect, AtMS: at, Runs: runs})
	}
	return w, trials
}

func notReached(c sweep.Case) results.SweptRun {
	r := results.SweptRun{Scenario: c.Name(), Outcome: results.SweptNotReached}
	if len(c.Hits) > 0 {
		r.Fault = c.Hits[0].Label()
	}
	return r
}

const (
	givenUp           = "the lock stalled or flooded in other workloads"
	keepsNobodyOut    = "a second client enters beside the holder without any fault"
	locksOut          = "a client is locked out to the end without any fault"
	failsWithoutFault = "the lock fails without any fault; fix or accept that defect first"
)

// spend counts the cost of a run. A stall or a flood takes seconds, so it returns a reason to stop.
func (s *sweeper) spend(got *pool.Outcome) (stop string) {
	s.virtual += time.Duration(got.Virtual)
	if !got.Stalled() && !flooded(got) {
		return ""
	}
	s.costly++
	return cmp.Or(got.Unknown, "a goroutine of the lock spins")
}

func flooded(got *pool.Outcome) bool {
	return slices.ContainsFunc(got.Findings, func(f check.Finding) bool { return f.Class == check.Flood })
}

// playAll plays trials until the lock has sent too many commands, and says why it left some out.
func (s *sweeper) playAll(ctx context.Context, trials []*trial, into *findings, budget int) (why string, err error) {
	if s.costly >= verdict.MaxStalls && len(trials) > 0 {
		why = givenUp
	}
	all, commands := len(trials), 0
	var played []*trial
	var stalled atomic.Bool // spares the runs in the window, each of which might stall too
	err = pipeline[*trial]{
		procs: s.Options.Pool.Procs(),
		next: func(int) (t *trial, ok bool) {
			if ok = why == "" && !stalled.Load() && len(trials) > 0; ok {
				t, trials = trials[0], trials[1:]
			}
			return t, ok
		},
		play: func(t *trial) error {
			err := s.play(ctx, t)
			if err == nil && (t.got.Stalled() || flooded(t.got)) {
				stalled.Store(true)
			}
			return err
		},
		learn: func(t *trial) error {
			if why != "" { // on a slower machine, this run would not have begun
				return nil
			}
			played, why = append(played, t), s.spend(t.got)
			if commands += t.got.Commands; commands > budget && len(played) < all {
				why = cmp.Or(why, "the lock sent more than "+text.Count(budget, "command")+s.traits.PollAdvice())
			}
			s.progress(1)
			return nil
		},
	}.work(ctx)
	err = cmp.Or(err, s.confirm(ctx, played))
	for _, t := range played {
		if r := s.judge(t, into); t.cell != nil {
			*t.cell = r
		}
		t.got = nil
	}
	s.progress(all - len(played))
	return why, cmp.Or(err, ctx.Err())
}

// facts returns the sweep, and the scenarios that prove its defects.
func (s *sweeper) facts(ctx context.Context) (verdict.Facts, error) {
	s.result.Defects, s.result.Accepted, s.result.Harms = s.found.defects(), s.found.Accepted, s.found.Harms
	f := verdict.Facts{Sweeps: []results.Sweep{s.result}, VirtualSeconds: s.virtual.Seconds()}
	proofs := s.found.proofsNotIn(s.Strategy.Name, s.Beside)
	if len(s.Beside.Scenarios) == 0 {
		proofs = append(proofs, s.calm...)
	}
	o := s.Options
	o.Progress, o.Found = nil, nil
	var errs []error
	for _, p := range proofs {
		if f.Has(p.Scenario) {
			continue
		}
		sc, err := scenarios.Load(p.Scenario)
		if err != nil {
			return f, err
		}
		// A history takes a moment, and even an interrupted sweep must show its proofs.
		one, err := runner.Proof(context.WithoutCancel(ctx), runner.Input{Scenario: sc}, s.Strategy, runsOf(p.Scenario, proofs), o)
		errs = append(errs, err)
		f.Add(one)
	}
	f.Interrupted = ctx.Err() != nil
	return f, errors.Join(errs...)
}
