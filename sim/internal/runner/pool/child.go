package pool

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
)

// IsChild reports whether a pool started this process.
func IsChild() bool { return os.Getenv(childEnv) != "" }

// Child serves the parent process, and never returns. Call it if [IsChild], as soon as all
// strategies are registered. It takes over stdin and stdout; see [proc.TakeStreams].
func Child() {
	bubble.Main(func(h bubble.Host) int {
		ChildIn(h)
		return 0
	})
}

// ChildIn is [Child] in an existing host, such as a test. own lists unregistered strategies. It returns at
// the end of its input, also in the middle of a run. The caller may then run its teardown, and must exit.
func ChildIn(h bubble.Host, own ...strategy.Strategy) {
	stall, err := time.ParseDuration(os.Getenv(childEnv))
	if err != nil {
		fmt.Fprintf(os.Stderr, "simrun: %s: %v\n", childEnv, err)
		os.Exit(1)
	}
	// The lock may start this program too, and that process is no child.
	os.Unsetenv(childEnv)
	// The terminal signals the whole group, but only the parent may react.
	signal.Ignore(os.Interrupt, proc.Hangup)
	// Collecting at the default rate costs a third of a run's time. GOMEMLIMIT bounds the heap.
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(800)
	}
	// The user's init or TestMain may have overridden the environment's GOMAXPROCS=1.
	runtime.GOMAXPROCS(1)
	debug.SetMaxStack(limits.GoStack)
	in, out := proc.TakeStreams()
	s := &server{Player: Player{Host: h}, own: own, out: out, goroutines: runtime.NumGoroutine()}
	s.hasBackground = slices.ContainsFunc(stack.Parse(stack.All()), func(g stack.Goroutine) bool { return !runsTest(g) })
	s.guard = guard{stop: s.stop, warn: func(w string) { _ = s.send(reply{Warning: w}) }} // the run's outcome reports a broken pipe
	secret.OnLearn(func(value string) { _ = s.send(reply{Secret: value}) })               // the next reply reports a broken pipe
	go s.monitor.watch(stall, s.send, s.stall)
	go s.monitor.watchMutexes(s.stall)
	go followLiveHeap()
	s.exitIf(s.serve(in))
	isRetired.Store(true)
	s.guard.beginTeardown()
}

// exitIf ends the process after an error of the harness.
func (s *server) exitIf(err error) {
	if err != nil {
		_ = s.send(reply{Error: err.Error()})
		os.Exit(1)
	}
}

// maxLeftovers bounds the goroutines that finished runs leave in a child, such as those of an
// unclosed Redis client. They keep their runs in memory, and slow each search for leaks down.
const maxLeftovers = 300

// server is the child's end of the protocol.
type server struct {
	Player
	own        []strategy.Strategy
	monitor    monitor
	guard      guard
	guarded    string // the lock whose settings the guard has
	goroutines int    // before the first run

	hasBackground bool     // the set-up has left a goroutine
	examined      []string // see examineFailure

	signature string
	mu        sync.Mutex // guards out
	out       *os.File

	definition Definition // of the latest order
	scenario   *scenarios.Scenario
}

// send writes a reply. It starts a new line, because the lock may have left one unfinished.
func (s *server) send(r reply) error {
	line, err := json.Marshal(r)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	_, err = fmt.Fprintf(s.out, "\n%s%s %s\n", replyMark, s.signature, line)
	return err
}

func (s *server) sendOutcome(got *Outcome) error {
	if isRetired.Load() { // it has got another answer, or nobody waits for one
		return nil
	}
	got.Cost, s.cost = s.cost, Cost{}
	return s.send(reply{Seed: got.Seed, Outcome: got})
}

// serve reads requests until the input ends. Another goroutine answers them, because a run may never end.
func (s *server) serve(in io.Reader) error {
	dec := json.NewDecoder(in)
	if err := dec.Decode(&s.signature); err != nil {
		return fmt.Errorf("reading the signature: %w", err)
	}
	if err := s.send(reply{Hello: wireVersion}); err != nil {
		return err
	}
	requests := make(chan request, 1)
	go func() {
		for r := range requests {
			s.exitIf(s.answer(r))
		}
	}()
	for {
		var r request
		switch err := dec.Decode(&r); {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("reading a request: %w", err)
		case r.Retire:
			isRetired.Store(true)
			debug.FreeOSMemory()
		default:
			requests <- r
		}
	}
}

func (s *server) answer(r request) error {
	secret.Learn(r.Secrets...)
	if r.Probe != nil {
		return s.probe(*r.Probe)
	}
	return s.runSeeds(*r.Seeds)
}

// loadLock finds a lock, and keeps a user's Go code from real servers and files. If nothing can do that, it
// stops the child, so that no code of the lock runs.
func (s *server) loadLock(name string) (strategy.Strategy, error) {
	if TestHooks.Register != nil {
		TestHooks.Register(name)
	}
	st, ok := strategy.Lookup(name, s.own...)
	if !ok {
		return st, fmt.Errorf("strategy %q is not registered in the child", name)
	}
	if s.guarded != name && isOwnGo(st.Name) && !st.Processes && !st.Info().Spec {
		isFirst := s.guarded == "" // the parent sends only locks with the same files
		s.guarded = name
		if s.guard.allowServers(st.AllowServers); isFirst {
			if err := s.guard.start(s.out, st.AllowFiles, filepath.SplitList(os.Getenv(logsEnv))); err != nil && !st.Unguarded {
				s.stop(unguarded(err))
			}
		}
	}
	return st, nil
}

func (s *server) runSeeds(o Order) error {
	st, err := s.loadLock(o.Strategy)
	if err != nil {
		return err
	}
	if s.scenario == nil || !reflect.DeepEqual(s.definition, o.Scenario) {
		s.definition = o.Scenario
		if s.scenario, err = o.Scenario.Read(); err != nil {
			return fmt.Errorf("scenario %s: %w", o.Scenario.Name, err)
		}
	}
	for i := range o.Count {
		seed := o.First + uint64(i)
		s.monitor.begin(seed)
		got, out := s.Play(engine.Job{Scenario: s.scenario, Strategy: st, Seed: seed}, o)
		s.monitor.end()
		got.Tainted = got.Tainted || runtime.NumGoroutine() > s.goroutines+maxLeftovers
		o.attachHistory(got, out, ownTemp)
		s.examineFailure(got)
		if err := s.sendOutcome(got); err != nil {
			return err
		}
	}
	return nil
}

func (s *server) probe(r probeRequest) error {
	st, err := s.loadLock(r.Strategy)
	if err != nil {
		return err
	}
	got := &Outcome{Run: verdict.Run{Seed: probeSeed}}
	run := func(j engine.Job) engine.Outcome {
		out := s.probeRun(j)
		got.Tainted = got.Tainted || mayLeaveState(j, out.Report)
		if i := slices.IndexFunc(out.Report.Findings, isRefusal); i >= 0 && got.Findings == nil {
			got.Findings = out.Report.Findings[i : i+1]
		}
		return out
	}
	s.monitor.begin(probeSeed)
	switch r.Question {
	case askTraits:
		soFar := func(t history.Traits) { _ = s.send(reply{Traits: &t}) } // the last reply reports a broken pipe
		got.Traits = probe.RunInSteps(st, run, soFar)
		got.Unfit = unsupportedAdapter(st, got.Traits, run)
	case askSharing:
		got.Unfit = unsupportedGoLock(st, r.Traits, run)
	case askToken:
		got.Token = []byte(probe.SharedToken(st, r.Traits, run))
	}
	s.monitor.end()
	return s.sendOutcome(got)
}

// unsupportedAdapter returns why virtual time cannot judge a lock in another language, or nil.
func unsupportedAdapter(st strategy.Strategy, t *history.Traits, run func(engine.Job) engine.Outcome) *engine.Unfit {
	language := history.LanguageOf(st.Name)
	if language == "" || t == nil {
		return nil
	}
	// Java's clients share the large libraries. This JVM must do, because a new one takes seconds.
	if language == history.Java && probe.SharesState(st, t, run) {
		return &engine.Unfit{Reason: probe.SharedLibrary}
	}
	return probe.EarlyStart(st, t, run)
}

// unsupportedGoLock returns why virtual time cannot judge a Go lock, or nil.
func unsupportedGoLock(st strategy.Strategy, t *history.Traits, run func(engine.Job) engine.Outcome) *engine.Unfit {
	if st.Serve != nil {
		return nil
	}
	if !st.Processes && probe.SharesState(st, t, run) {
		return &engine.Unfit{Reason: probe.SharedState}
	}
	return probe.EarlyStart(st, t, run)
}
