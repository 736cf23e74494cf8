package pool

import (
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/shim"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// ticksToStall is the number of ticks without progress that make a stall. The monitor counts
// ticks instead of reading the clock, so a suspended process does not look stalled.
const ticksToStall = 10

// ticksToDeadlock replaces ticksToStall if nothing runs and a goroutine waits for a mutex. The
// holder of that mutex waits for virtual time, so more patience would not help.
const ticksToDeadlock = 2

// monitor watches the progress of virtual time from outside the bubble.
type monitor struct {
	current atomic.Pointer[watchedRun] // nil between runs
}

type watchedRun struct {
	seed    uint64
	entered uint64 // engine.Entered before the run
}

func (m *monitor) begin(seed uint64) { m.current.Store(&watchedRun{seed, engine.Entered()}) }

func (m *monitor) end() { m.current.Store(nil) }

// watched returns the run that may stall, or nil.
func (m *monitor) watched() *watchedRun {
	if isRetired.Load() && simulations.Load() == 0 {
		return nil
	}
	return m.current.Load()
}

// watch sends heartbeats until a run stalls.
func (m *monitor) watch(bound time.Duration, send func(reply) error, stall func(check.Finding)) {
	var lastRun *watchedRun
	var lastProgress uint64
	still := standstill{bound: bound, cpu: proc.CPUTime, examine: examine}
	for range time.Tick(bound / ticksToStall) {
		run, progress := m.watched(), engine.Progress()
		if run == nil {
			continue
		}
		_ = send(reply{Sections: int(engine.Entered() - run.entered)})
		if run != lastRun || progress != lastProgress || shim.Waiting() {
			lastRun, lastProgress = run, progress
			still.reset()
			continue
		}
		// A run that ended while the stacks were read did not stall.
		if f, stalled := still.tick(); stalled && m.current.Load() == run {
			stall(f)
		}
	}
}

// glanceInterval is the time between two looks for a deadlock.
const glanceInterval = 40 * time.Millisecond

// watchMutexes reports a stall as soon as two looks in a row show a deadlock. A lock that holds
// a mutex during I/O stalls in many scenarios, and watch would need seconds for each.
func (m *monitor) watchMutexes(stall func(check.Finding)) {
	var lastProgress uint64
	lastCPU, looks := proc.CPUTime(), 0
	for ; ; time.Sleep(glanceInterval) {
		run, progress := m.watched(), engine.Progress()
		idle := proc.CPUTime()-lastCPU < glanceInterval/20
		if run == nil || progress != lastProgress || !idle || shim.Waiting() {
			looks = 0
		} else if dump := stack.All(); !deadlocked(dump) {
			looks = 0
			time.Sleep(10 * glanceInterval) // a dump is costly
		} else if looks++; looks == 2 && m.current.Load() == run {
			stall(classify(dump))
		}
		lastProgress, lastCPU = progress, proc.CPUTime()
	}
}

// standstill decides when a run without progress has stalled: it has used up its CPU
// time, or it has nothing left to run. A run that only waits for a core has not stalled.
type standstill struct {
	bound   time.Duration
	cpu     func() time.Duration
	examine func() check.Finding

	ticks       int
	began, last time.Duration // CPU time at the last progress, and at the last tick
}

func (s *standstill) reset() {
	s.ticks, s.began = 0, s.cpu()
	s.last = s.began
}

// working reports whether a finding is about code that runs, and may only lack a core.
func working(f check.Finding) bool { return f.Class == verdict.Spin || f.Code == check.OwnSpin }

// tick counts a tick without progress.
func (s *standstill) tick() (f check.Finding, stalled bool) {
	now := s.cpu()
	spent := now-s.began >= s.bound
	idle := now-s.last < s.bound/ticksToStall/50 // the monitor itself needs a little
	s.last = now
	if s.ticks++; s.ticks < ticksToDeadlock || !spent && !idle {
		return f, false
	}
	f = s.examine()
	if s.ticks < ticksToStall {
		return f, idle && f.Code == check.MutexHeld
	}
	return f, spent || !working(f)
}
