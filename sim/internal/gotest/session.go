package gotest

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// session is one call of [Test]. It is the [pipeline.Display] that shows each scenario and the sweep as a subtest.
type session struct {
	t        *testing.T
	at       call
	strategy strategy.Strategy
	test     *pipeline.Test
	ctx      context.Context
	giveUp   context.CancelCauseFunc // ends ctx, which skips the remaining scenarios
	found    func(results.Defect)    // may be nil
	subtests chan func()             // see runPipeline
	progress *progress

	shown    int                // the scenarios that got a subtest
	judged   []results.Scenario // those that got a verdict
	reported []string           // the defects and doubts that have failed a subtest
	blocked  *wording.Review    // of the scenario that has met an obstacle, or nil
	futile   bool               // further steps can show nothing new

	noProcesses error // why the switch to processes has failed, or nil

	live    Player // nil in virtual time
	running roster // the live scenarios that have not ended
}

// newSession returns a session that writes histories into dir. The caller sets the sizes of its test.
func newSession(ctx context.Context, t *testing.T, at call, lock strategy.Strategy, inputs []runner.Input, dir string) *session {
	s := &session{t: t, at: at, strategy: lock}
	s.ctx, s.giveUp = context.WithCancelCause(ctx)
	s.test = &pipeline.Test{Plan: PlanFor(lock, inputs...), Display: s, Options: runner.Options{Dir: dir, KeepRestsFlag: keepRestsFlag}}
	s.test.Made = &results.Made{Simrun: proc.Version()}
	return s
}

// run runs the test, and fails it unless its verdict is a pass. It writes the results if they are kept.
func (s *session) run(kept bool, began time.Time) {
	s.t.Helper()
	r, err := s.runPipeline()
	s.at.fatalIf(s.t, err)
	if s.shown == 0 && len(r.Sweeps) == 0 { // -run has selected no subtest
		return
	}
	if r.Verdict != results.Pass {
		s.t.Fail()
	}
	if kept && len(r.Scenarios)+len(r.Sweeps) > 0 {
		s.report(r, began)
	}
	s.conclude(r, context.Cause(s.ctx))
}

// runPipeline runs the test in another goroutine, and its subtests in this one. go test then prints their messages
// at the user's line, because all frames in between are helpers.
func (s *session) runPipeline() (r results.Results, err error) {
	s.t.Helper()
	s.subtests, s.progress = make(chan func()), newProgress(s.test, time.Now)
	if s.live == nil { // a live test has its own lines
		defer s.progress.show(s.t.Name())()
	}
	go func() {
		defer close(s.subtests)
		r, err = s.test.Run(s.ctx)
	}()
	for run := range s.subtests {
		if s.live != nil {
			go run() // t.Parallel would admit only one for each core
		} else {
			run()
		}
	}
	return r, err
}

// subtest shows a step in a subtest, and waits for its end.
func (s *session) subtest(name string, show func(*testing.T, pipeline.Step, pipeline.RunFunc), step pipeline.Step, run pipeline.RunFunc) {
	ended := make(chan struct{})
	s.subtests <- func() {
		s.t.Helper()
		s.t.Run(name, func(t *testing.T) {
			t.Helper()
			show(t, step, run)
		})
		close(ended)
	}
	<-ended
}

// View lets each run be replayed as the subtest with its scenario's name.
func (s *session) View(step pipeline.Step) (v pipeline.View) {
	v.Replay = func(in runner.Input, lock, flag string, n uint64) string {
		return s.at.replayer(s.at.test+"/"+in.Scenario.Name)(in, lock, flag, n)
	}
	switch step.Phase {
	case pipeline.Sweep:
		v.Found, v.Progress = s.found, s.progress.begin(sweepStage, s.t.Failed())
	case pipeline.Guarantee, pipeline.Thresholds:
		v.Progress = s.progress.begin(guaranteeStage, s.t.Failed())
	}
	return v
}

// Show runs a scenario or the sweep in a subtest, and any other step in the test itself.
func (s *session) Show(step pipeline.Step, run pipeline.RunFunc) error {
	switch {
	case s.futile:
		return nil
	case step.Scenario != "":
		s.subtest(step.Scenario, s.showScenario, step, run)
		return nil
	case step.Phase == pipeline.Sweep:
		s.subtest(sweepName, s.showSweep, step, run)
		return nil
	case step.Phase == pipeline.Probe && filtersSubtests(s.t): // perhaps no subtest runs; the first that does probes the lock
		return nil
	}
	r, err := run(s.View(step))
	if r.Interrupted && (step.Phase == pipeline.Guarantee || step.Phase == pipeline.Thresholds) {
		s.t.Errorf("%v while measuring the %s; %s", context.Cause(s.ctx), step.Phase, s.progress.timeoutAdvice())
	}
	return err
}

func (s *session) showScenario(t *testing.T, step pipeline.Step, run pipeline.RunFunc) {
	t.Helper()
	// go test numbers a name that an earlier call has taken. s.at is read late, because the switch to processes changes it.
	view := pipeline.View{Replay: func(in runner.Input, lock, flag string, n uint64) string {
		return s.at.replayer(t.Name())(in, lock, flag, n)
	}}
	if s.live != nil {
		ended := s.running.add(step.Scenario)
		view.Progress = func(p runner.Progress) {
			if p.Done {
				ended()
			}
		}
	}
	r, err := run(view)
	if s.live == nil && s.fallBack(t, step, r) {
		r, err = run(view)
	}
	sc := s.judge(t, r, err)
	switch {
	case s.test.Baseline == nil:
		s.tell(t, sc)
	case slices.ContainsFunc(r.Checks, func(c results.Check) bool { return c.Scenario == sc.Name && c.Status != results.Passed }):
		t.Fail() // conclude says what has changed
	}
}

// judge adds the results of a scenario to the session. It ends the subtest if they give no verdict.
func (s *session) judge(t *testing.T, r results.Results, err error) results.Scenario {
	t.Helper()
	s.at.fatalIf(t, err)
	s.shown++
	if r.Interrupted && len(r.NotRun) > 0 && r.Verdict != results.Fail {
		t.Skipf("not judged: %v", context.Cause(s.ctx)) // conclude fails the test
	}
	sc := r.Scenarios[0]
	s.judged = append(s.judged, sc)
	s.progress.reach(len(s.judged), len(s.test.Plan.Scenarios))
	if s.live != nil {
		if r.Verdict != results.Pass && testFlag("failfast") == "true" {
			s.giveUp(errFailFast)
		}
		return sc
	}
	cell := sc.Strategies[0]
	s.futile = verdict.BarredByDefect(cell)
	if v := wording.ReviewOf(r, cell.Name); v.Obstacle().Kind != verdict.NoObstacle {
		s.blocked, s.futile = &v, true
		t.FailNow() // conclude says why
	}
	if s.found != nil && cell.Verdict == results.Fail {
		for _, d := range verdict.DefectsIn(s.judged...) { // together they show what is a consequence
			s.found(d)
		}
	}
	s.giveUpIfHopeless()
	return sc
}
