// Package engine holds what the virtual and the live world share, so that a scenario means the
// same in both.
//
// A [Stage] is one run. On it, an [Actor] plays the critical sections of each thread, the [Nemesis]
// injects the faults, and the [Recorder] writes the history. A [Holder] makes the calls into the
// lock under test. Packages virtual and live supply the processes, the network and Redis.
package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/redis/keyobserver"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// Reasons why a fault cannot fire.
var (
	ErrGone         = errors.New("target is no longer running")
	ErrNoKey        = errors.New("there is no key to delete")
	ErrForeignValue = errors.New("the strategy's Holders cannot name a third party")
)

// Settling is how long a run waits after the last section for delayed messages and faults.
const Settling = 2 * time.Minute

// maxRestarts ends a crash loop.
const maxRestarts = 10

// Process is a world's type for a client's process. It embeds a [*Life].
type Process interface{ life() *Life }

// Stage is the part of a run that is the same in both worlds.
type Stage[P Process] struct {
	Job
	*Recorder
	Clock   *Clock
	Nemesis *Nemesis        // nil until Arm
	Over    context.Context // done when the clients must stop
	End     func()          // cancels Over

	ballot   *keyobserver.Ballot
	resource *resource
	world    chaos.World // nil until Arm

	firstEntry  context.Context // done when a client has entered, or with Over
	noteEntry   func()
	victimAsked context.Context // likewise, when the victim of a staged fault has begun an acquire
	noteAsking  func()

	mu        sync.Mutex
	processes []P
}

// NewStage returns a stage without processes. See [NewClock] for scale.
func NewStage[P Process](ctx context.Context, j Job, h history.Header, scale float64) *Stage[P] {
	s := &Stage[P]{Job: j, Clock: NewClock(scale)}
	s.Over, s.End = context.WithCancel(ctx)
	s.firstEntry, s.noteEntry = context.WithCancel(s.Over)
	s.victimAsked, s.noteAsking = context.WithCancel(s.Over)
	s.Recorder = NewRecorder(s.Clock, h, j.Record)
	s.skipsLines, s.flood = j.SkipsLines, floodWatch{pause: j.shortestPause(), end: s.endFlood}
	s.resource = &resource{emit: s.Emit, stock: j.Scenario.Stock, delays: map[string]delay{}}
	return s
}

// Emit records an event. In virtual time it scrubs findings, whose addresses differ between runs.
func (s *Stage[P]) Emit(e history.Event) {
	if e.Kind == history.Finding && s.header.Mode == "sim" {
		e.Text = stack.Scrub(e.Text)
	}
	s.Recorder.Emit(e)
	if e.Kind == history.Entered {
		s.noteEntry()
	}
	if e.Kind == history.Waiting && s.Staged.hasCast() && history.Process(e.Client) == s.Victim() {
		s.noteAsking()
	}
}

// EmitAt returns an Emit for the events of one server, counted from 0.
func (s *Stage[P]) EmitAt(server int) func(history.Event) {
	return func(e history.Event) {
		if e.Kind == history.Denied { // a waiter hears no at each try
			if _, news := s.deprived.LoadAndDelete(e.Client); !news {
				return
			}
		}
		e.Server = s.ServerNumber(server)
		s.Emit(e)
	}
}

// ServerNumber returns how events name the server with an index: from 1, and 0 if it is the only one.
func (s *Stage[P]) ServerNumber(server int) int {
	if s.Scenario.Servers > 1 {
		return server + 1
	}
	return 0
}

// Finding records a finding about the whole run, unless class is empty.
func (s *Stage[P]) Finding(class, text string) {
	if class == check.Lacking {
		text += "; " + adviceOnLack(s.Strategy.Info())
	}
	if class != "" {
		s.Emit(history.Event{Kind: history.Finding, Detail: class, Text: text})
	}
}

// showsKeyAnyway reports whether the key of a lock that declares BySections helps to explain this run.
func (s *Stage[P]) showsKeyAnyway() bool {
	return s.Traits != nil && s.Traits.HelpsBySections && !lockinfo.HidesHolders(s.Scenario.Client)
}

// Watch returns the keys in which the strategy keeps a lock, and the ballot for their observers.
func (s *Stage[P]) Watch(key string) ([]string, *keyobserver.Ballot) {
	keys := s.Strategy.Watched(key)
	secret.KeepKeys(append([]string{key}, keys...)...)
	s.useKeys(scope.Keys{Given: key, Watched: keys, Kept: s.Strategy.Kept(key, 1)})
	s.ballot = keyobserver.NewBallot(s.Scenario.Servers, len(keys), s.Strategy.Quorum, func(e history.Event) {
		e.Dur, e.Age = int64(s.Clock.Scaled(time.Duration(e.Dur))), int64(s.Clock.Scaled(time.Duration(e.Age)))
		s.Emit(e)
	})
	switch {
	case s.Strategy.Keyed():
	case s.showsKeyAnyway():
		s.ballot.Noted()
	default:
		s.ballot.Unowned()
	}
	s.ballot.Threads = s.Scenario.Client.Threads > 1
	return keys, s.ballot
}

// Add adds a process, which faults can then hit.
func (s *Stage[P]) Add(p P) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.processes = append(s.processes, p)
}

// Processes lists all processes so far. A restarted client has several, the latest last.
func (s *Stage[P]) Processes() []P {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.processes
}

// Living returns a client's latest process. It fails with [ErrGone] if that process is dead.
func (s *Stage[P]) Living(client string) (none P, err error) {
	for _, p := range slices.Backward(s.Processes()) {
		switch l := p.life(); {
		case l.Name != client:
		case !l.Alive():
			return none, fmt.Errorf("client %s: %w", client, ErrGone)
		default:
			return p, nil
		}
	}
	return none, fmt.Errorf("client %s: no such client", client)
}

// DelayWrite implements [chaos.World] for both worlds.
func (s *Stage[P]) DelayWrite(client string, d time.Duration, fired func(string)) error {
	_, err := s.Living(client)
	if err == nil {
		s.resource.delayWrite(client, delay{d, fired})
	}
	return err
}

// AddThread gives a process its next thread. place is the client's index in the scenario.
func (s *Stage[P]) AddThread(l *Life, place int, d Driver) *Actor {
	thread, seed := len(l.Actors), s.Seed
	if l.previous != nil {
		seed = Generator(seed, l.ID()).Uint64()
	}
	name := s.header.Clients[place*s.Scenario.Client.Threads+thread]
	a := &Actor{
		Name: name, thread: thread, life: l, driver: d, reads: place < s.Scenario.Client.Readers, last: s.Scenario.Sections, reported: map[string]bool{},
		scenario: s.Scenario, clock: s.Clock, resource: s.resource, rests: s.Rests, retryGrowth: s.retryGrowth(), over: s.Over.Done(),
		freePoolAtAcquire: s.FreePoolAtAcquire, noteDeadline: s.noteDeadline,
		rng: Generator(seed, "worker "+name), net: Generator(seed, "resource "+name), firings: s.countFirings,
	}
	a.untilExit, a.startDelay = s.Strategy.UntilExit, s.neighboursLead
	a.noteWork = func(work time.Duration) { s.Nemesis.beginWork(name, work) }
	if s.Scenario.Origin == scenarios.FromGuarantee || s.Staged.hasCast() {
		a.isBlockedUntil = func(t time.Duration) bool { return s.Nemesis.blocks(l.Name, t) }
	}
	a.sleepThroughOutage = func() func() { return s.sleepThroughOutage(a) }
	s.takePart(a)
	a.exit = func() {
		l.exited.Store(a.untilExit)
		_, _ = s.world.Crash(l.Name) // it fails only if a fault was faster
	}
	l.Actors, l.record = append(l.Actors, a), s.Emit
	if l.previous != nil {
		a.takeOver(l.previous.Actors[thread])
	}
	return a
}

// Arm makes the nemesis. view is a [View] that has all faults.
func (s *Stage[P]) Arm(view func(server, firing int) chaos.World) {
	world := func(server, firing int) chaos.World { return view(server, firing) }
	s.world = world(0, 0)
	s.Nemesis = NewNemesis(s.Clock, world, s.header, s.Faults(), s.Emit)
	s.Nemesis.rests, s.Nemesis.moments = s.Rests, s.moments(s.header)
	s.Nemesis.point = s.Staged.Point
	for _, f := range s.Nemesis.armed {
		f.isStaged = s.isStaged(f.plan)
	}
	s.Recorder.mu.Lock() // a strategy's own server already runs, and may emit
	defer s.Recorder.mu.Unlock()
	s.Notify = s.Nemesis.Observe
}

// Play starts the faults and calls run for each thread and neighbour in a new goroutine. If the scenario
// restarts killed clients, restart makes their next process. The channel is closed when all have finished.
func (s *Stage[P]) Play(run func(p P, thread int), restart func(dead P, next *Life) P) <-chan struct{} {
	var working sync.WaitGroup
	spawn := func(f func()) { // not WaitGroup.Go, whose goroutines count as leaked by the lock
		working.Add(1)
		go func() {
			defer working.Done()
			f()
		}()
	}
	var start func(P)
	start = func(p P) {
		l := p.life()
		ended := make(chan struct{}, len(l.Actors))
		for thread := range l.Actors {
			spawn(func() {
				defer func() { ended <- struct{}{} }()
				run(p, thread)
			})
		}
		for i := range l.neighbours {
			spawn(func() { run(p, len(l.Actors)+i) })
		}
		if s.Scenario.Client.Restart.Max > 0 && l.restarts < maxRestarts {
			spawn(func() {
				if next := s.awaitRestart(l, ended); next != nil {
					start(restart(p, next))
				}
			})
		}
	}
	s.Nemesis.Begin()
	for _, p := range s.Processes() {
		start(p)
	}
	done := make(chan struct{})
	go func() { working.Wait(); close(done) }()
	return done
}

// awaitRestart returns a client's next life once that is due. It returns nil if the process ends
// without being killed by a fault, or if the run ends first.
func (s *Stage[P]) awaitRestart(l *Life, threadEnded <-chan struct{}) *Life {
	for range l.Actors {
		select {
		case <-threadEnded:
		case <-l.dead:
		}
	}
	if !l.Killed.Load() || l.exited.Load() {
		return nil
	}
	if s.Scenario.Client.RestartAtEntry {
		<-s.firstEntry.Done()
	}
	next := NewLife(l.Name)
	next.previous, next.restarts = l, l.restarts+1
	if s.Scenario.Client.RestartRenames {
		next.Owner = next.ID()
	}
	rng := Generator(s.Seed, "restart "+next.ID())
	stagger := time.Duration(rng.Int64N(int64(time.Millisecond))) // separates clients that died together
	if s.Clock.Within(Draw(rng, s.Scenario.Client.Restart)+stagger, s.Over.Done()) {
		return nil
	}
	return next
}

// Outcome returns the result of the run so far.
func (s *Stage[P]) Outcome() Outcome { return s.Job.OutcomeOf(s.Recorder) }

// Settle waits for messages in flight and ends the faults. It stops waiting when ctx is done.
func (s *Stage[P]) Settle(ctx context.Context) {
	s.Clock.Within(s.Settling(), ctx.Done())
	if s.Nemesis.Stop() {
		s.Clock.Within(s.Settling(), ctx.Done())
	}
}

// Finish records the end of the history.
func (s *Stage[P]) Finish() {
	if s.ballot.Unkept() {
		s.Emit(history.Event{Kind: history.Unkept})
	}
	s.Emit(history.Event{Kind: history.End, Value: s.resource.read(0).stock})
}
