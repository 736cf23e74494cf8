package margin

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// bench runs the points and the searches of one command on one pool.
type bench struct {
	ctx context.Context
	runner.Options
	virtualSeconds float64
}

// newBench returns a bench that ends with ctx, and the function that closes it.
func newBench(ctx context.Context, o runner.Options) (b *bench, done func()) {
	o.Dir, done = "", func() {} // no histories
	if o.Pool == nil {
		o.Pool = pool.New(o.Options)
		done = o.Pool.Close
	}
	if o.Progress == nil {
		o.Progress = func(runner.Progress) {}
	}
	return &bench{ctx: ctx, Options: o}, done
}

func (b *bench) interrupted() bool { return b.ctx.Err() != nil }

// subject is a lock, with a scenario at that lock's numbers.
type subject struct {
	lock lockinfo.Lock
	runner.Input
}

// subjects gives each lock the scenario with its own lease and work, unless those are given.
func (b *bench) subjects(in runner.Input, locks []string, given runner.Changes) (all []subject, err error) {
	for _, name := range locks {
		s := subject{lock: runner.Plan{}.Lock(name, b.Options)}
		if s.Input, err = in.AtOwnNumbers(b.ctx, s.lock, given, b.Options); err != nil {
			return nil, fmt.Errorf("%s cannot run in %s, because %w", name, in.Scenario.Name, err)
		}
		all = append(all, s)
	}
	return all, nil
}

// numbersOf returns the lease and the time between renewals that a lock really has. Only its history shows a fixed
// expiry, or a rate of its own.
func (b *bench) numbersOf(s subject) results.LockNumbers {
	lease, renew := s.Scenario.Lease, time.Duration(0)
	traits, _ := b.Pool.Traits(b.ctx, s.lock.Name) // the runs report a probe that fails
	own := cmp.Or(traits.FixedLease(), lease)
	c := guarantee.Case{Lease: lease, Quorum: s.lock.Quorum}.AtAnyMoment(own)
	if sc, err := caseInput(c, runner.Changes{Renew: s.Scenario.Renew}); err == nil && traits != nil && traits.HasRenewals() {
		if first := limit.New(b.ctx, b.Pool, s.lock).FirstHold(sc.ForLimit(), 0).All; len(first) > 0 {
			renew = first[0].Interval.Round(time.Millisecond)
		}
	}
	if asked := s.Scenario.Renew; (renew - asked).Abs() <= asked/100 { // round trips make the difference
		renew = asked
	}
	return results.LockNumbers{Lock: s.lock.Name, LeaseMS: millis(int64(own)), RenewMS: millis(int64(renew))}
}

// caseInput returns a case of the guarantee with the user's other numbers. Its flags replay it.
func caseInput(c guarantee.Case, changes runner.Changes) (runner.Input, error) {
	sc, err := scenarios.Load(c.Name())
	if err != nil {
		return runner.Input{}, err
	}
	return changes.Apply(runner.Input{Scenario: sc})
}

// cell is a lock at one point. Its scenario has a name of its own.
type cell struct {
	runner.Input
	lock    string
	moments []uint64 // that run beside the seeds; the searches try all others
	done    func(results.Strategy)
}

// run measures some cells in one plan, which keeps all cores busy. It leaves out those that an interrupt has prevented.
func (b *bench) run(cells []cell, seeds int) error {
	if len(cells) == 0 || b.interrupted() {
		return nil
	}
	byName := map[string]cell{}
	p := runner.Plan{
		First: 1, Count: seeds, MayVary: true,
		Strategies: func(s *scenarios.Scenario) []string { return []string{byName[s.Name].lock} },
		Moments:    func(s *scenarios.Scenario, _ string) []uint64 { return byName[s.Name].moments },
	}
	for i, c := range cells {
		c.Scenario = new(*c.Scenario)
		c.Scenario.Name = fmt.Sprint(i+1, ": ", c.Scenario.Name)
		p.Scenarios, byName[c.Scenario.Name] = append(p.Scenarios, c.Input), c
	}
	ran, err := runner.Run(b.ctx, p, b.Options)
	for _, sc := range ran.Judged() {
		byName[sc.Name].done(sc.Strategies[0])
	}
	b.virtualSeconds += ran.VirtualSeconds
	return err
}

// task is the work of one search.
type task struct {
	lock lockinfo.Lock
	do   func(*limit.Search)
}

// search does some tasks side by side. usualRuns is about what one needs. An interrupt is no error.
func (b *bench) search(tasks []task, usualRuns int) error {
	var mu sync.Mutex
	var all sync.WaitGroup
	progress, errs := runner.Progress{Phase: "limits", Runs: usualRuns * len(tasks)}, make([]error, len(tasks))
	for i, t := range tasks {
		s := limit.New(b.ctx, b.Pool, t.lock)
		s.CountsOnlyHarm = true
		s.OnRun = func(limit.Run) {
			mu.Lock()
			defer mu.Unlock()
			progress.Ran++
			progress.Runs = max(progress.Runs, progress.Ran+1)
			b.Progress(progress)
		}
		all.Go(func() {
			t.do(s)
			errs[i] = s.Err()
		})
	}
	all.Wait()
	if b.Progress(runner.Progress{Done: true}); b.interrupted() {
		return nil
	}
	return cmp.Or(errs...)
}
