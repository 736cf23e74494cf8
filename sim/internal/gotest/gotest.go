// Package gotest runs a lock inside `go test`, with one subtest for each scenario.
//
// Seeds run in child processes, so a lock that panics or hangs fails only one subtest. A child
// is the test binary, started again for the test that called [Test]. When it reaches the same
// call, it serves its parent.
package gotest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/gotest/testflags"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// Test runs the strategy with one subtest for each scenario. Without names it uses the built-in
// scenarios that are [About] the lock.
func Test(t *testing.T, s strategy.Strategy, names ...string) {
	t.Helper()
	TestWith(t, s, withoutPNG, names...)
}

func withoutPNG(dir string, r results.Results) ([]string, error) {
	return report.Write(context.Background(), dir, r, report.Options{})
}

// TestWith is [Test] with another writer of the results.
func TestWith(t *testing.T, s strategy.Strategy, write WriteFunc, names ...string) {
	t.Helper()
	at, child := enter(t, &s)
	if child {
		return
	}
	if name := selectedCase(t, names); name != "" {
		names = []string{name}
	}
	inputs := inputsFor(t, s, names, sweeps(names))
	began := time.Now()
	dir, kept := resultFolder(t, at)
	ctx, stop := beforeTimeout(t)
	defer stop()
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	at = at.asWanted(ctx, t, &s)
	all := session{t: t, at: at, strategy: s, dir: dir, giveUp: giveUp}
	isWhole := len(names) == 0 && testflags.Seed == 0 && !filtersSubtests(t)
	if isWhole { // without -v, go test holds back the log until the test ends
		all.found = runner.Announcer(func(line string) { fmt.Printf("%s: %s\n", t.Name(), line) })
	}
	all.open(ctx)
	defer all.close()
	jobs := make([]job, len(inputs))
	for i, in := range inputs {
		jobs[i].Input = in
		// A scenario can start before its subtest only if that is sure to run, under the scenario's name.
		if i > 0 && len(names) == 0 && at.nth == 1 && !filtersSubtests(t) {
			jobs[i-1].next = &jobs[i]
		}
	}
	for i, in := range inputs {
		t.Run(in.Scenario.Name, func(t *testing.T) {
			t.Helper()
			all.subtest(ctx, t, &jobs[i])
		})
		if all.futile {
			break
		}
	}
	if len(names) == 0 && !all.futile {
		all.declaredWork(ctx)
	}
	if sweeps(names) && !all.futile {
		t.Run(sweepName, func(t *testing.T) {
			t.Helper()
			all.sweep(ctx, t)
		})
	}
	if isWhole {
		all.measure(ctx, kept)
	}
	all.finish(ctx, write, kept, began)
}

// inputsFor reads the scenarios of a test, and logs their warnings.
func inputsFor(t *testing.T, s strategy.Strategy, names []string, withSweep bool) []runner.Input {
	t.Helper()
	inputs, err := prepare(s, names)
	if err != nil {
		t.Fatalf("simrun: %v", err)
	}
	var inRun, unused []string
	for _, in := range inputs {
		inRun = append(inRun, in.Scenario.Name)
		for _, w := range in.Warnings() {
			t.Logf("simrun: warning: %v", w)
		}
	}
	if !withSweep {
		unused = []string{"simrun.sweep"}
	}
	warnIgnored(t, s, inRun, unused...)
	return inputs
}

// prepare checks the strategy and reads the scenarios.
func prepare(s strategy.Strategy, names []string) ([]runner.Input, error) {
	if s.New == nil {
		return nil, errors.New("the strategy needs New, which makes the lock of one client")
	}
	if err := s.CheckTimes(); err != nil {
		return nil, err
	}
	known := []string{s.Name}
	for _, other := range strategy.All() {
		known = append(known, other.Name)
	}
	if s.Like != "" && !slices.Contains(known[1:], s.Like) {
		return nil, fmt.Errorf("the strategy is Like %q, which is unknown; %s", s.Like, text.Suggest(s.Like, known[1:]))
	}
	if err := lockinfo.CheckAccept(s.Accept); err != nil {
		return nil, fmt.Errorf("in Accept, %w", err)
	}
	builtin := scenarios.Builtin()
	slices.SortStableFunc(builtin, runner.CompareOrder)
	var inputs []runner.Input
	for _, sc := range builtin {
		if _, taken := sc.Expect[s.Name]; taken {
			return nil, fmt.Errorf("%q is the name of a reference lock, with expectations of its own; give the strategy another Name", s.Name)
		}
		if len(names) == 0 && About(s, sc) {
			inputs = append(inputs, runner.Input{Scenario: sc})
		}
	}
	for _, name := range names {
		if name == sweepName {
			continue
		}
		sc, source, err := scenarios.Read(name)
		if err == nil {
			err = lockinfo.CheckExpect(sc, known)
		}
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(inputs, func(in runner.Input) bool { return in.Scenario.Name == sc.Name }) {
			return nil, fmt.Errorf("two scenarios have the name %q", sc.Name)
		}
		inputs = append(inputs, runner.Input{Scenario: sc, Source: source})
	}
	return inputs, nil
}

// About reports whether a built-in scenario is part of a lock's test.
func About(s strategy.Strategy, sc *scenarios.Scenario) bool { return s.Info().Suits(sc) }

// session is one call of [Test].
type session struct {
	t        *testing.T
	at       call
	strategy strategy.Strategy
	dir      string // of the results
	children *pool.Pool
	ahead    sync.WaitGroup // jobs that started before their subtests
	started  []*job         // in their order; a job is added before it starts the next
	done     []results.Results
	judged   []results.Scenario      // the scenarios that got a verdict
	swept    *results.Results        // nil without a sweep
	measured *results.Results        // the guarantee or its proofs of defects, and the thresholds; nil in a partial test
	reported []string                // the defects and doubts that have failed a subtest
	obstacle string                  // why no scenario can judge the lock
	futile   bool                    // further scenarios can show nothing new
	giveUp   context.CancelCauseFunc // skips the remaining scenarios
	live     Player                  // nil in virtual time
	found    func(results.Defect)    // may be nil

	mayRunAhead context.Context
	stopAhead   context.CancelFunc
	noProcesses error // why the switch to processes has failed, or nil
}

func (s *session) close() {
	s.stopAhead()
	s.ahead.Wait()
	s.children.Close()
}

// job is the runs of one scenario.
type job struct {
	runner.Input
	next *job // if not nil, it starts as soon as this job leaves a core idle

	subtest string
	once    sync.Once
	running sync.WaitGroup
	results results.Results
	err     error
}

// run runs a job for the named subtest, or waits for it if it has started.
func (s *session) run(ctx context.Context, j *job, subtest string) {
	unstarted := j.next
	progress := func(p runner.Progress) {
		if next := unstarted; next != nil && p.Ran > 0 && p.Runs-p.Ran < s.children.Procs() {
			unstarted = nil
			s.ahead.Go(func() { s.run(s.mayRunAhead, next, s.at.test+"/"+next.Scenario.Name) })
		}
	}
	j.once.Do(func() {
		j.running.Add(1)
		defer j.running.Done()
		earlier := s.started
		s.started, j.subtest = append(s.started, j), subtest
		plan := PlanFor(s.strategy, j.Input)
		plan.First, plan.Count, plan.Replay = seeds(s.strategy, j.Scenario)
		plan.Repeat, plan.KeepRests = repeatPercent(plan.Count), plan.Replay && testflags.KeepRests
		j.results, j.err = runner.Run(ctx, plan, runner.Options{
			Dir: s.dir, Pool: s.children, Replay: s.at.replayer(subtest), KeepRestsFlag: keepRestsFlag, Progress: progress,
			Earlier: func() []results.Scenario { return awaitResults(earlier) },
		})
	})
}

func awaitResults(jobs []*job) (all []results.Scenario) {
	for _, j := range jobs {
		j.running.Wait()
		all = append(all, j.results.Scenarios...)
	}
	return all
}

func (s *session) subtest(ctx context.Context, t *testing.T, j *job) {
	t.Helper()
	s.run(ctx, j, t.Name())
	if s.fallBack(ctx, t, j.results) {
		s.run(ctx, j, t.Name())
	}
	s.tell(t, s.judge(ctx, t, j))
}

// judge adds the results of a job to the session. It ends the subtest if they give no verdict.
func (s *session) judge(ctx context.Context, t *testing.T, j *job) results.Scenario {
	t.Helper()
	s.at.fatalIf(t, j.err)
	r := j.results
	s.done = append(s.done, r)
	if r.Interrupted && len(r.NotRun) > 0 && r.Verdict != results.Fail {
		t.Skipf("not judged: %v", context.Cause(ctx)) // conclude fails the test
	}
	sc := r.Scenarios[0]
	s.judged = append(s.judged, sc)
	cell := sc.Strategies[0]
	s.obstacle = wording.ReviewOf(r, cell.Name).Obstacle()
	s.futile = s.obstacle != "" || wording.BarredByDefect(cell)
	if s.obstacle != "" {
		if slices.ContainsFunc(cell.Findings, func(f results.Finding) bool { return f.Class == "panic" }) {
			s.obstacle += findings(cell) // with the stack
		}
		t.FailNow() // conclude says why
	}
	if s.found != nil && cell.Verdict == results.Fail {
		for _, d := range verdict.Defects(results.Results{Scenarios: s.judged}) { // together they show what is a consequence
			s.found(d)
		}
	}
	if alwaysStalls(s.judged) && !slices.ContainsFunc(s.judged, holdsMutex) { // such a stall is found at once
		s.giveUp(errors.New("the lock stops virtual time in every scenario; gave up"))
	}
	if churns(s.judged) {
		s.giveUp(errors.New("the lock floods Redis or livelocks; gave up"))
	}
	if s.strategy.Processes && isAbandoned(s.judged) {
		s.giveUp(errors.New("the lock does what its processes cannot simulate; gave up"))
	}
	return sc
}

// PlanFor says how [Test] runs a scenario. The caller sets the seeds.
func PlanFor(s strategy.Strategy, in runner.Input) runner.Plan {
	return runner.Plan{
		Scenarios:  []runner.Input{in},
		Strategies: func(*scenarios.Scenario) []string { return []string{s.Name} },
		Own:        []lockinfo.Lock{s.Info()},
		MayVary:    true, // a service's lock may draw from a generator that has no seed
	}
}
