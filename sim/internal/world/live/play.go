package live

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

// This file plays runs at or near real speed, for the workers of a test. Such runs last a minute
// and mostly sleep, so many share the machine, and a stall need not spoil them.

// maxProcesses bounds the clients and servers of all such runs. Each needs about 5 MB of its own.
const maxProcesses = 400

// crowdedDelay replaces maxSchedulerDelay in the bounds. A command passes several processes, and
// each may be late without a stall that simrun can see.
const crowdedDelay = 400 * time.Millisecond

// Stall is a period in which simrun or a process of the run stood still, in the run's time.
type Stall struct{ From, To time.Duration }

// Played is a run with the stalls that it met.
type Played struct {
	engine.Outcome
	Stalls []Stall
}

// peekInterval is the real time between two calls of peek.
const peekInterval = 3 * time.Second

// Play plays a fitted job once at the given scale, and leaves the stalls to the caller. peek, if not
// nil, sees the history so far every few seconds, without a report.
func (s *Session) Play(ctx context.Context, j engine.Job, scale float64, peek func(Played)) (Played, error) {
	j.Unplayable = cmp.Or(j.Unplayable, NeedsVirtualTime(j))
	header := liveHeader(j, scale, s.tolerance(j, scale))
	if header.NotApplicable != "" {
		return Played{Outcome: j.Unplayed("live")}, nil
	}
	room := min(int64(j.Scenario.Clients+j.Scenario.Servers), maxProcesses)
	if err := s.crowd.Acquire(ctx, room); err != nil {
		return Played{}, err
	}
	defer s.crowd.Release(room)
	var mu sync.Mutex
	var events []history.Event
	if peek != nil {
		j.Listen = func(e *history.Event) {
			mu.Lock()
			defer mu.Unlock()
			events = append(events, *e)
		}
	}
	w, err := worldInTurn(ctx, s, j, scale)
	if err != nil {
		return Played{}, err
	}
	defer w.close()
	defer context.AfterFunc(ctx, w.dropCommands)()
	begun := time.Now()
	w.surveys = j.Survey
	w.stalls.add(crowdedDelay, w.detectQueue)
	w.work(ctx, func() {
		if peek != nil {
			mu.Lock()
			soFar := slices.Clone(events)
			mu.Unlock()
			peek(Played{engine.Outcome{Header: header, Events: soFar}, w.stallsSoFar()})
		}
	})
	if w.settle(ctx); ctx.Err() != nil {
		return Played{}, ctx.Err()
	}
	w.closeLocks(ctx)
	w.awaitUnsubscribed(ctx)
	w.reportLeftovers(ctx)
	w.reportGoroutines(ctx)
	w.stalls.close()
	w.conclude(begun, failure{})
	out := w.Outcome()
	out.Survey, out.Scale = w.survey, scale
	out.Survey.Requests, out.Survey.Left = w.Requests(), w.Left()
	return Played{out, w.stallsSoFar()}, ctx.Err()
}

// worldInTurn builds one world at a time. A probe run goes ahead, because all others wait for it.
func worldInTurn(ctx context.Context, s *Session, j engine.Job, scale float64) (*world, error) {
	if !j.Survey {
		if err := s.starts.Acquire(ctx, 1); err != nil {
			return nil, err
		}
		defer s.starts.Release(1)
	}
	return newWorld(ctx, s, j, scale)
}

// dropCommands closes the taps, so that nothing waits for a long queue of commands.
func (w *world) dropCommands() {
	for _, s := range w.servers {
		for _, r := range s.routes {
			go func() { _ = r.tap.Close() }() // the world's close waits for it
		}
	}
}

// lastWords is the real time that the clients get to finish after the scenario's limit.
const lastWords = 5 * time.Second

// work lets the clients work until they are done, or nobody has got the lock for the scenario's limit.
func (w *world) work(ctx context.Context, tick func()) {
	done, ticks := w.start(ctx), time.Tick(peekInterval)
	limit := time.After(w.Clock.Real(w.Scenario.Limit))
	var overdue <-chan time.Time
	for {
		select {
		case <-done:
			return
		case <-ticks:
			tick()
			continue
		case <-limit:
			if left := w.Scenario.Limit - (w.Clock.Now() - time.Duration(w.lastGrant.Load())); left > 0 {
				limit = time.After(w.Clock.Real(left))
				continue
			}
			w.End()
			w.Nemesis.Stop()
			overdue = time.After(lastWords)
			continue
		case <-overdue: // a waiter's context may last for many more minutes
		case <-ctx.Done():
		}
		w.abandon()
		<-done
		return
	}
}

// moment is longer than the bound of a key that a release leaves behind.
const moment = 1500 * time.Millisecond

// Aftermath is how long a run goes on after its last section, at least. A renewal that survives
// the release shows within that time, and delayed messages arrive.
func Aftermath(s *scenarios.Scenario) time.Duration {
	wait := s.Renew
	for _, f := range s.Faults {
		if m, _ := f.Fault.(chaos.Message); f.Until == "" {
			wait = max(wait, m.By)
		}
		if f.Has(chaos.DelaysWrite) {
			wait = max(wait, f.Args.Durations["by"])
		}
	}
	return wait + moment
}

// settle is [engine.Stage.Settle] without the minutes in which nothing can happen.
func (w *world) settle(ctx context.Context) {
	wait, keyWait := Aftermath(w.Scenario), min(w.Scenario.Lease+moment, w.Settling())
	if w.Survey { // a probe run is not judged
		wait, keyWait = 0, moment
	}
	w.Clock.Within(wait, ctx.Done())
	if w.Nemesis.Stop() {
		w.Clock.Within(wait, ctx.Done())
	}
	locked := func(s *server) bool { return s.observer.there.Load() }
	for end := w.Clock.Now() + keyWait; w.Clock.Now() < end && ctx.Err() == nil && slices.ContainsFunc(w.servers, locked); {
		w.Clock.Within(moment/3, ctx.Done())
	}
}

// closeLocks closes each lock that has a Close, so that its subscriptions are no leftovers.
func (w *world) closeLocks(ctx context.Context) {
	var closing sync.WaitGroup
	for _, c := range w.Processes() {
		for thread := range c.Actors {
			closing.Go(func() {
				if !c.Alive() {
					return
				}
				if _, err := c.proc.Of(thread).Ask(ctx, worker.Request{Do: worker.DoCloseLock}); err != nil {
					c.failed(thread, "close", err)
				}
			})
		}
	}
	closing.Wait()
}

// reportGoroutines records a goroutine that a living client has leaked. It gives the goroutine as long to end
// as virtual time does.
func (w *world) reportGoroutines(ctx context.Context) {
	if w.Survey || engine.Closed(w.Over.Done()) { // a probe run is not judged, and one that was cut short has calls left
		return
	}
	end := w.Clock.Now() + w.Settling()
	for _, c := range w.Processes() {
		left := w.leakOf(ctx, c)
		for ; len(left) > 0 && w.Clock.Now() < end; left = w.leakOf(ctx, c) {
			w.Clock.Within(peekInterval, ctx.Done())
		}
		if len(left) > 0 {
			e := engine.LeftBehind(left[0])
			e.Text += "\n\n" + stack.Scrub(left[0].Text)
			w.Emit(e)
			return
		}
	}
}

// leakOf asks a client for a leaked goroutine.
func (w *world) leakOf(ctx context.Context, c *client) []stack.Goroutine {
	if !c.Alive() {
		return nil
	}
	a, err := c.proc.Of(0).Ask(ctx, worker.Request{Do: worker.DoLeaks})
	if err != nil {
		c.failed(0, "the idle process", err)
	}
	return stack.Parse(a.Stack)
}

// detectQueue notes a failure if commands queue for long before simrun has looked at the key for
// each. To the clients, that is a stall.
func (w *world) detectQueue(ctx context.Context, m *monitor, _, now time.Time) {
	for _, s := range w.servers {
		s.observer.awaitTurn(ctx)
	}
	if time.Since(now) > crowdedDelay {
		m.note(failure{from: now, to: time.Now()})
	}
}

// stallsSoFar lists the stalls of simrun, and of the run's processes and queues.
func (w *world) stallsSoFar() (all []Stall) {
	now, at := time.Now(), w.Clock.Now()
	begun := now.Add(-w.Clock.Real(at))
	for _, f := range append(w.session.stalls.during(begun, now), w.stalls.during(begun, now)...) {
		all = append(all, Stall{at - w.Clock.Scaled(now.Sub(f.from)), at - w.Clock.Scaled(now.Sub(f.to))})
	}
	return all
}
