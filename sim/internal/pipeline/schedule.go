package pipeline

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Schedule says how the scenarios are divided into steps.
type Schedule int

// The schedules. A Go test needs a step for each scenario, because each is a subtest.
const (
	Together    Schedule = iota // one step has all scenarios
	OneByOne                    // each scenario is a step
	Overlapping                 // the same, but the next one starts when a core is idle, before its step is shown
	AllAtOnce                   // the same, but all start at once, for live runs; their steps end in order
)

// job is one scenario that is a step of its own.
type job struct {
	step Step
	plan runner.Plan
	next *job // starts as soon as this job leaves a core idle; may be nil
	view View // set when it starts

	once    sync.Once
	running sync.WaitGroup
	facts   verdict.Facts
	err     error
}

// jobs tracks the jobs of a test in virtual time.
type jobs struct {
	started []*job // in order; a job is added before it starts the next
	shown   int    // how many of them have reached their step

	early     sync.WaitGroup // those that started before their step
	earlyCtx  context.Context
	stopEarly context.CancelFunc
}

// runPlan runs the scenarios of a plan by the test's schedule.
func (t *Test) runPlan(ctx context.Context, step Step, plan runner.Plan) error {
	switch {
	case len(plan.Scenarios) == 0:
		return nil
	case t.Sizes.Schedule == Together:
		return t.runTogether(ctx, step, plan)
	case t.Sizes.Schedule == AllAtOnce:
		return t.runAllAtOnce(ctx, t.split(step, plan))
	}
	for _, j := range t.split(step, plan) {
		if err := t.show(j.step, func(v View) (results.Results, error) { return t.finishJob(ctx, j, v) }); err != nil {
			return err
		}
		if t.stopIfWithheld(); t.facts.Stopped != nil {
			break
		}
	}
	return nil
}

func (t *Test) runTogether(ctx context.Context, step Step, plan runner.Plan) error {
	return t.show(step, func(v View) (_ results.Results, err error) {
		var f verdict.Facts
		o := t.optionsFor(v)
		if step.Phase == Scenarios {
			o.Earlier = func() []results.Scenario { return t.soFar().Scenarios }
		}
		if t.Shards != nil && step.Phase == Scenarios {
			f, err = t.Shards.Merge(ctx, o)
		} else {
			f, err = t.runUntilWithheld(ctx, plan, o)
		}
		r := t.add(f)
		t.stopIfWithheld()
		return r, err
	})
}

// split returns a job for each scenario of a plan.
func (t *Test) split(step Step, plan runner.Plan) (all []*job) {
	for i, in := range plan.Scenarios {
		j := &job{step: step, plan: plan.With(in)}
		j.step.Scenario = in.Scenario.Name
		t.Sizes.SetSeeds(&j.plan)
		if i > 0 && t.Sizes.Schedule == Overlapping {
			all[i-1].next = j
		}
		all = append(all, j)
	}
	return all
}

// runAllAtOnce ends the steps in order, so that the same one is the first to show a defect each time.
func (t *Test) runAllAtOnce(ctx context.Context, all []*job) error {
	errs := make([]error, len(all))
	previous := make(chan struct{})
	close(previous)
	for i, j := range all {
		turn, ended := previous, make(chan struct{})
		previous = ended
		go func() {
			defer func() { <-turn; close(ended) }()
			errs[i] = t.show(j.step, func(v View) (results.Results, error) {
				o := t.optionsFor(v)
				o.Procs = j.plan.Count
				f, err := runner.Run(ctx, j.plan, o)
				<-turn
				return t.add(f), err
			})
		}()
	}
	<-previous
	return errors.Join(errs...)
}

// finishJob runs a job to its end, and adds its facts to the test.
func (t *Test) finishJob(ctx context.Context, j *job, v View) (results.Results, error) {
	if t.jobs.stopEarly == nil {
		t.jobs.earlyCtx, t.jobs.stopEarly = context.WithCancel(ctx)
	}
	t.runJob(ctx, j, v)
	t.jobs.shown++
	return t.add(j.facts), j.err
}

// runJob runs a job, or waits for it if it has started.
func (t *Test) runJob(ctx context.Context, j *job, v View) {
	j.once.Do(func() {
		j.running.Add(1)
		defer j.running.Done()
		earlier := t.jobs.started
		t.jobs.started, j.view = append(t.jobs.started, j), v

		o := t.optionsFor(v)
		o.Earlier = func() []results.Scenario { return t.decide(awaitFacts(earlier)).Scenarios }
		if j.next != nil {
			o.Progress = t.startWhenIdle(j.next)
		}
		j.plan.Own = t.Plan.Own // the display may have changed the lock
		j.facts, j.err = runner.Run(ctx, j.plan, o)
	})
}

// startWhenIdle returns a progress function that starts the next job once fewer runs are left than there are cores.
func (t *Test) startWhenIdle(next *job) func(runner.Progress) {
	start := sync.OnceFunc(func() {
		t.jobs.early.Go(func() { t.runJob(t.jobs.earlyCtx, next, t.Display.View(next.step)) })
	})
	return func(p runner.Progress) {
		hasBegun, runsLeft := p.Ran > 0, p.Runs-p.Ran
		if hasBegun && runsLeft < t.Options.Pool.Procs() {
			start()
		}
	}
}

func awaitFacts(all []*job) (f verdict.Facts) {
	for _, j := range all {
		j.running.Wait()
		f.Add(j.facts)
	}
	return f
}

// StopJobs cancels the scenarios that have started before their step. They start anew when their step comes.
// A display must call it before it changes the pool or the lock.
func (t *Test) StopJobs() {
	if t.jobs.stopEarly != nil {
		t.jobs.stopEarly()
	}
	t.jobs.early.Wait()
	t.jobs.stopEarly = nil
	t.jobs.keepOnly(t.jobs.shown)
}

// StartOver forgets all facts, so that a verdict never mixes two ways of running the lock. It runs the scenarios
// before the current step again, and passes each outcome to show. The display then runs the current step again.
func (t *Test) StartOver(ctx context.Context, current Step, show func(results.Results, error)) {
	earlier := slices.DeleteFunc(slices.Clone(t.jobs.started), func(j *job) bool { return j.step == current })
	var views []View // a job that starts early writes its own
	for _, j := range earlier {
		views = append(views, j.view)
	}
	t.jobs.keepOnly(0)
	t.forgetFacts()
	for i, j := range earlier {
		show(t.finishJob(ctx, j, views[i]))
	}
}

// keepOnly lets all jobs but the first n run again.
func (all *jobs) keepOnly(n int) {
	for _, j := range all.started[n:] {
		*j = job{step: j.step, plan: j.plan, next: j.next}
	}
	all.started, all.shown = all.started[:n], n
}
