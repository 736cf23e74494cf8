// Package runner runs a plan: many seeds of many scenarios under many strategies, on all
// cores. Package pool runs the seeds. The sums of the runs are facts, which package verdict judges.
//
// The facts do not depend on the number of cores, on the order in which seeds finish, or on
// the wall clock. An interrupt keeps the runs that are done.
package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Run runs the plan. If ctx ends early, the facts are marked as interrupted and the error is
// nil. A cell is given up after [verdict.MaxStalls] stalls.
//
// An error is a fault of the harness or of the live environment, never of a lock. The facts
// still hold the live runs that were done. With [ErrNoHistory] they are complete.
func Run(ctx context.Context, p Plan, o Options) (verdict.Facts, error) {
	return newQueue(p, o).run(ctx)
}

// run does the remaining tasks.
func (q *queue) run(ctx context.Context) (verdict.Facts, error) {
	began := time.Now()
	defer q.usePool()()
	err := q.work(ctx, q.confirm, q.closeCells)
	if err != nil && q.opt.Live == nil {
		return verdict.Facts{}, err
	}
	if q.opt.Live == nil {
		q.addTraits(ctx)
	}
	f := q.facts(ctx.Err() != nil || err != nil)
	if q.plan.Control && q.opt.Live == nil && !f.Interrupted {
		err = q.repeatFaultFree(ctx, f)
	}
	f.WallSeconds = time.Since(began).Seconds()
	return f, cmp.Or(err, q.historyErr)
}

// addTraits gives each cell the result of its lock's probe. The pool has it already, unless other
// processes ran the seeds. If the probe fails or is interrupted, the results do without.
func (q *queue) addTraits(ctx context.Context) {
	for _, c := range q.cells {
		if c.Runs > 0 {
			c.Probed, _ = q.opt.Pool.Traits(ctx, c.Strategy.Name)
		}
	}
}

// usePool makes a pool if the queue has none. The returned function closes only such a pool.
func (q *queue) usePool() (done func()) {
	if q.opt.Pool != nil {
		return func() {}
	}
	q.opt.Pool = pool.New(q.opt.Options)
	return q.opt.Pool.Close
}

// closeCells writes the remaining histories. It may leave tasks.
func (q *queue) closeCells(context.Context) error {
	for _, c := range q.cells {
		q.closeCell(c)
	}
	q.checkReplays()
	return nil
}

// work does all tasks, and then each step with the tasks that it leaves.
func (q *queue) work(ctx context.Context, steps ...func(context.Context) error) error {
	if pool.IsChild() {
		return pool.ErrNotHooked
	}
	defer q.usePool()()
	q.opt.Progress(q.progress)
	err := q.doTasks(ctx)
	for i := 0; i < len(steps) && err == nil; i++ {
		if err = steps[i](ctx); err == nil {
			err = q.doTasks(ctx)
		}
	}
	q.progress.Done = true
	q.opt.Progress(q.progress)
	return err
}

// doTasks does all tasks, Options.Procs at once, until the first error or the end of ctx.
func (q *queue) doTasks(ctx context.Context) (err error) {
	if err := q.planMoments(ctx); err != nil || ctx.Err() != nil {
		return err
	}
	play := q.playVirtual
	if q.opt.Live != nil {
		play = q.playLive
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var all sync.WaitGroup
	var once sync.Once
	for range q.opt.Procs {
		all.Go(func() {
			for t, ok := q.take(); ok && ctx.Err() == nil; t, ok = q.take() {
				if e := play(ctx, t); e != nil && ctx.Err() == nil {
					once.Do(func() { err = e })
					stop()
				}
			}
		})
	}
	all.Wait()
	return err
}

// playVirtual runs a task in a child.
func (q *queue) playVirtual(ctx context.Context, t task) error {
	if t.suggestion != nil {
		return q.preview(ctx, t)
	}
	t.Pace = func(seed uint64, sections int, took time.Duration) { q.pace(t.cell, seed, sections, took) }
	return q.opt.Pool.Do(ctx, t.Order, func(got *pool.Outcome) bool { return q.add(&t, got) })
}

// playLive runs the one seed of a task. A live run cannot be repeated, so its history
// stays on disk until the cell is closed.
func (q *queue) playLive(ctx context.Context, t task) error {
	c := t.cell
	began := time.Now()
	reporting := engine.OnRepeat(ctx, func(why string, scale float64) { q.reportRepeat(t, why, scale) })
	out, err := q.opt.Live.Run(reporting, c.Scenario, c.Strategy.Name, t.First)
	if err != nil {
		return fmt.Errorf("scenario %s, strategy %s: %w", c.Scenario.Name, c.Strategy.Name, err)
	}
	if !q.opt.Probed && len(out.Events) > 0 && len(out.Report.Violations)+len(out.Report.Aborts) > 0 {
		out.Header.Traits = q.liveTraits(ctx, c)
		explained := cause.Of(out.Header, out.Events)
		out.Report.Violations, out.Report.Aborts = explained.Violations, explained.Aborts
	}
	got := &pool.Outcome{Run: *verdict.NewRun(t.First, out.Report)}
	got.Wall = time.Since(began)
	if c.file != "" {
		if err := pool.Record(c.liveFile(t.First), out); err != nil {
			return err
		}
	}
	q.mu.Lock()
	c.Declared, c.Probed = out.Declared, cmp.Or(out.Header.Traits, c.Probed)
	if out.Scale > 0 { // 0 if the scenario does not apply
		q.scales = append(q.scales, out.Scale)
	}
	q.mu.Unlock()
	q.add(&t, got)
	return nil
}

// reportRepeat says why a live run takes longer than planned.
func (q *queue) reportRepeat(t task, why string, scale float64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	p := q.progress
	p.Notice = fmt.Sprintf("repeating %s %s seed %d at scale %.4g, because %s", t.cell.Scenario.Name, t.cell.Strategy.Name, t.First, scale, why)
	q.opt.Progress(p)
}

// liveTraits probes a lock once. Live runs take real time, so that waits until a violation needs it.
// If the probe fails, the judge does without.
func (q *queue) liveTraits(ctx context.Context, c *cell) *history.Traits {
	if lockinfo.IsBuiltin(c.Strategy.Name) && !c.Worker {
		traits, _ := q.opt.Pool.Traits(ctx, c.Strategy.Name)
		return traits
	}
	probe, _ := q.probes.LoadOrStore(c.Strategy.Name, sync.OnceValue(func() *history.Traits {
		return q.opt.Live.Probe(ctx, c.Strategy.Name)
	}))
	return probe.(func() *history.Traits)()
}

// facts returns the cells after all work has ended. If an interrupt came before a scenario's first run,
// only NotRun names that scenario.
func (q *queue) facts(interrupted bool) verdict.Facts {
	f := verdict.Facts{Live: q.opt.Live != nil, Interrupted: interrupted}
	repeats := results.Determinism{Percent: q.plan.Repeat, Requested: !q.plan.MayVary}
	byScenario := make([][]*verdict.Cell, len(q.plan.Scenarios))
	for _, c := range q.cells {
		q.closeCell(c)
		if !c.Complete() {
			f.NotRun = append(f.NotRun, results.NotRun{Scenario: c.Scenario.Name, Strategy: c.Strategy.Name, Runs: c.Seeds(), PlannedRuns: c.Planned + c.PlannedWorst + c.Moments})
		}
		f.VirtualSeconds += float64(c.Virtual) / 1e9
		repeats.Runs += c.Repeated
		repeats.Differ += len(c.Unlike)
		byScenario[c.input] = append(byScenario[c.input], &c.Cell)
	}
	for i, in := range q.plan.Scenarios {
		if cells := byScenario[i]; !interrupted || slices.ContainsFunc(cells, func(c *verdict.Cell) bool { return c.Runs > 0 }) {
			f.Scenarios = append(f.Scenarios, verdict.ScenarioFacts{
				Scenario: in.Scenario, ChangedBy: strings.TrimSpace(in.Flags), Cells: cells, Repeats: in.Repeats, NotRepeated: in.NotRepeated,
			})
		}
	}
	if f.Live {
		f.Setup = q.opt.Setup.WithScales(q.scales...)
	} else if repeats.Percent > 0 {
		f.Determinism = &repeats
	}
	return f
}

// pace reports the progress of a single run that takes long.
func (q *queue) pace(c *cell, seed uint64, sections int, took time.Duration) {
	if took < 5*time.Second {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	sc := lockinfo.ForPermits(c.Scenario, c.Strategy.Permits)
	planned := len(sc.ThreadNames()) * sc.Sections
	q.progress.Long = fmt.Sprintf("%s %s seed %d: %s of %s", sc.Name, c.Strategy.Name, seed, text.Number(sections), text.Count(planned, "section"))
	if sections > 0 && sections < planned {
		left := time.Duration(float64(took) / float64(sections) * float64(planned-sections))
		q.progress.Long += ", " + timeLeft(left)
	}
	q.opt.Progress(q.progress)
}
