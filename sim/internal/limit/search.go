// Package limit finds how much a lock survives. It is the only search of that kind: gates with `after: any`, the
// guarantee with its thresholds, margins and curves all use it.
//
// [Search.Holds] finds the holds in which a fault is tried, and [Search.Moments] lists their moments. [Search.Find]
// returns the harshest round value at which none of those does harm.
package limit

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// Search runs one lock, and remembers each run. It is not safe for concurrent use, but uses all cores of its pool.
// Its results do not depend on their number.
type Search struct {
	Pool *pool.Pool
	Lock lockinfo.Lock
	// OnRun, if set, sees each new run, in a fixed order.
	OnRun func(Run)
	// PollsFully repeats a run with full polling if skipped polls may have caused its violation.
	PollsFully bool
	// CountsOnlyHarm says that nobody reads the source lines of the runs.
	CountsOnlyHarm bool

	ctx  context.Context
	runs map[runKey]Run
	err  error
}

// New returns a search that ends with ctx.
func New(ctx context.Context, p *pool.Pool, lock lockinfo.Lock) *Search {
	return &Search{Pool: p, Lock: lock, ctx: ctx, runs: map[runKey]Run{}}
}

// Scenario is a scenario in both its forms.
type Scenario struct {
	*scenarios.Scenario
	Definition pool.Definition

	holdsFrom *pool.Definition // if set, it differs only in the fault, so its runs without the fault stand for these
}

// Run is one seed of a scenario.
type Run struct {
	Scenario Scenario
	*pool.Outcome
}

// Doubt says why the run is too little evidence, or returns "".
func (r Run) Doubt() string { return r.Trial().Unknown }

type runKey struct {
	name, source string
	seed         uint64
}

// Err returns the first error, which may be the end of the context. Each later run is unknown.
func (s *Search) Err() error { return s.err }

// Fail ends the search with an error, unless that is nil.
func (s *Search) Fail(err error) { s.err = cmp.Or(s.err, err) }

// Runs counts the runs so far.
func (s *Search) Runs() int { return len(s.runs) }

// Play returns the run of one seed.
func (s *Search) Play(sc Scenario, seed uint64) Run { return s.PlayAll(sc, []uint64{seed})[0] }

// batch is how many consecutive ordinary seeds one child gets.
const batch = 8

// PlayAll returns the runs of some seeds, in their order.
func (s *Search) PlayAll(sc Scenario, seeds []uint64) (runs []Run) {
	order := pool.Order{Scenario: sc.Definition, Strategy: s.Lock.Name, Count: 1, Hold: true, KeepRests: !s.PollsFully}
	order.SkipsLines = s.CountsOnlyHarm && lockinfo.IsBuiltin(s.Lock.Name) // a line decides whether a user's lock accepts a library's defect
	var orders []pool.Order
	for _, seed := range slices.Compact(slices.Sorted(slices.Values(seeds))) {
		last := len(orders) - 1
		_, isMoment := moment.Of(seed)
		switch _, isKnown := s.runs[keyOf(sc.Definition, seed)]; {
		case isKnown, s.err != nil:
		case !isMoment && last >= 0 && orders[last].First+uint64(orders[last].Count) == seed && seed%batch != 0:
			orders[last].Count++
		default:
			order.First, order.At = seed, s.startOf(sc, seed)
			orders = append(orders, order)
		}
	}
	for _, got := range s.do(orders) {
		s.runs[keyOf(sc.Definition, got.Seed)] = Run{sc, got}
		if s.OnRun != nil {
			s.OnRun(Run{sc, got})
		}
	}
	for _, seed := range seeds {
		run, isKnown := s.runs[keyOf(sc.Definition, seed)]
		if !isKnown {
			run = Run{sc, new(pool.Outcome)}
			run.Seed, run.Unknown = seed, "the run did not end"
		}
		runs = append(runs, run)
	}
	return runs
}

func keyOf(d pool.Definition, seed uint64) runKey { return runKey{d.Name, string(d.Source), seed} }

// startOf returns where the fault of a seed begins, if that is a moment and its staging has run without the fault.
func (s *Search) startOf(sc Scenario, seed uint64) *moment.Start {
	m, isMoment := moment.Of(seed)
	calm, hasRun := s.runs[keyOf(*cmp.Or(sc.holdsFrom, &sc.Definition), moment.Moment{Staging: m.Staging}.Seed())]
	if !isMoment || !hasRun {
		return nil
	}
	return calm.Staged.At(m.Nth)
}

func (s *Search) do(orders []pool.Order) []*pool.Outcome {
	outcomes := make([][]*pool.Outcome, len(orders))
	s.Fail(SideBySide(len(orders), s.Pool.Procs(), func(i int) error {
		return s.Pool.Do(s.ctx, orders[i], func(got *pool.Outcome) bool {
			outcomes[i] = append(outcomes[i], got)
			return true
		})
	}))
	return slices.Concat(outcomes...)
}

// SideBySide calls f for each index below n, with at most width calls at once. It returns the error of the lowest index.
func SideBySide(n, width int, f func(i int) error) error {
	errs, turns := make([]error, n), make(chan struct{}, width)
	var all sync.WaitGroup
	for i := range n {
		turns <- struct{}{}
		all.Go(func() {
			errs[i] = f(i)
			<-turns
		})
	}
	all.Wait()
	return cmp.Or(errs...)
}
