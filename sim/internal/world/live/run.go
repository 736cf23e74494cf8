package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/redis/resp"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// attempts bounds how often a seed runs if the machine stalls or a fault misses.
const attempts = 3

// Run runs one seed. A failing worker is a finding; errors come from simrun, the machine or ctx.
//
// If the machine stalls or a fault misses, Run repeats the seed at half the speed or less. If that
// happens in the last attempt too, its outcome has a finding that makes the verdict unknown.
func (s *Session) Run(ctx context.Context, j engine.Job) (engine.Outcome, error) {
	if j.Unplayable = NeedsVirtualTime(j); j.Unplayable != "" {
		return j.Unplayed("live"), nil
	}
	fitted := j.Fitted().Scenario
	room := roomFor(fitted, s.options.Scale)
	if err := s.room.Acquire(ctx, room); err != nil {
		return engine.Outcome{}, err
	}
	defer s.room.Release(room)
	scale := min(s.options.Scale, max(1, float64(fitted.Lease)/float64(LeastLease)))
	for attempt := 1; ; attempt++ {
		w, err := declaredWorld(ctx, s, j, scale)
		if err != nil {
			return engine.Outcome{}, err
		}
		stalled, err := w.run(ctx)
		if err != nil {
			return engine.Outcome{}, err
		}
		missed := w.misses.missed() != ""
		if !stalled && !missed || w.lostServer || attempt == attempts {
			out := w.Outcome()
			out.Declared, out.Scale = new(w.Strategy.Info()), scale
			return out, nil
		}
		if missed { // above the default scale, even the next regular renewal looks like a late retry
			scale = min(scale, DefaultScale)
		}
		scale = max(scale/2, min(scale, 1))
		why := "the machine stalled"
		if !stalled {
			why = "a fault missed"
		}
		engine.ReportRepeat(ctx, why, scale)
	}
}

// roomFor returns a run's share of the capacity: one for each idle client, more for busy clients. A
// large crowd runs alone, because its bursts would delay other runs.
func roomFor(s *scenarios.Scenario, scale float64) int64 {
	if s.Clients > capacity/4 {
		return capacity
	}
	const rests = 200 * time.Millisecond // a client with at least this real cycle is mostly idle
	cycle := time.Duration(float64(s.Work.Min+s.Work.Max+s.Think.Min+s.Think.Max) / 2 / scale)
	return min(int64(s.Clients)*int64(max(rests/max(cycle, 1), 1)), capacity/2)
}

// run lets the clients work until they are done or reach the scenario's limit, and then closes the
// world. It reports whether a stall of the machine spoilt the run.
func (w *world) run(ctx context.Context) (stalled bool, err error) {
	defer w.close()
	begun := time.Now()
	done := w.start(ctx)
	select {
	case <-done:
	case <-time.After(w.Clock.Real(w.Scenario.Limit)):
		w.End()
		w.Nemesis.Stop() // so that no client waits for a fault to end
	case <-ctx.Done():
		w.abandon()
	}
	<-done // every request to a worker is bounded
	if w.Settle(ctx); ctx.Err() != nil {
		return false, ctx.Err()
	}
	w.awaitUnsubscribed(ctx)
	w.stalls.close() // the search for leftovers can take long, and no stall changes its result
	stall := w.session.stalls.longest(begun, time.Now(), w.tolerance)
	w.reportLeftovers(ctx)
	w.reportProcesses()
	// A harmed server is slow because of the lock, and would be on a faster machine too. So is a server
	// that handles a huge value.
	harmed := slices.ContainsFunc(w.servers, func(s *server) bool { return engine.Closed(s.redis.Harmed()) })
	huge := slices.ContainsFunc(w.servers, func(s *server) bool { return errors.Is(s.observer.err(), resp.ErrLarge) })
	if other := w.stalls.longest(begun, time.Now(), w.tolerance); other.length() > 0 && stall.length() == 0 && !harmed && !huge {
		stall = other
		w.session.processStalled.Store(true)
	}
	w.conclude(begun, stall)
	return stall.length() > 0 && !harmed, ctx.Err()
}

// start lets the clients begin. The channel is closed when all have finished.
func (w *world) start(ctx context.Context) <-chan struct{} {
	w.pingAll()
	done := w.Play(
		func(c *client, thread int) { c.Actors[thread].Run() },
		func(dead *client, next *engine.Life) *client { return w.restart(ctx, dead, next) })
	for _, s := range w.servers {
		go func() {
			select {
			case <-s.redis.Harmed():
				w.End()
			case <-w.Over.Done():
			}
		}()
	}
	return done
}

// abandon ends the faults and kills the clients, without a trace in the history.
func (w *world) abandon() {
	w.Nemesis.Stop()
	for _, c := range w.Processes() {
		c.MarkDead()
		_, _ = c.proc.Kill()
	}
}

// unsubscribeWait is how long an idle lock may keep a subscription, in real time, which the scale does
// not shorten. Package lock keeps one for about 3 s.
const unsubscribeWait = 4 * time.Second

// awaitUnsubscribed gives the locks time to end their subscriptions.
func (w *world) awaitUnsubscribed(ctx context.Context) {
	subscribed := func(s *server) bool { return len(s.channels(ctx)) > 0 }
	for end := time.Now().Add(unsubscribeWait); time.Now().Before(end) && slices.ContainsFunc(w.servers, subscribed); {
		time.Sleep(maxSchedulerDelay)
	}
}

// reportLeftovers records subscriptions and keys without expiry. A search that fails cannot show that there are none.
func (w *world) reportLeftovers(ctx context.Context) {
	for i, s := range w.servers {
		leftovers, err := s.leftovers(ctx, w.Recorder, w.key, w.Kept(w.key, w.Scenario.Client.Keys))
		if err != nil && !engine.Closed(s.redis.Harmed()) { // harm has its own finding
			s.observer.breaks(err)
		}
		for _, left := range leftovers {
			w.EmitAt(i)(left)
		}
	}
}

// reportProcesses records the workers' standard error, and each death after the last request, as by
// a leftover timer.
func (w *world) reportProcesses() {
	for _, c := range w.Processes() {
		if err := c.proc.Crashed(); err != nil {
			c.failed(0, "the idle process", err)
		}
		if log := c.proc.Log().String(); log != "" {
			w.Emit(history.Event{Kind: history.Logged, Client: c.Name, Text: log})
		}
	}
}

// conclude records all reasons to doubt the run, and then its end.
func (w *world) conclude(begun time.Time, stall failure) {
	var routes []route
	var doubts []error
	for _, s := range w.servers {
		class, what := s.redis.Harm()
		w.Finding(class, what)
		w.lostServer = w.lostServer || class != "" && s.redis.Prefix() != ""
		doubts = append(doubts, s.observer.err(), s.clock.err(s.redis))
		routes = append(routes, s.routes...)
	}
	for _, err := range slices.Insert(doubts, 0, w.session.proxies.failureSince(begun, routes)) {
		if err != nil {
			w.Finding(check.Unwatched, err.Error())
		}
	}
	if miss := w.misses.missed(); miss != "" {
		w.Finding(check.Missed, miss)
	}
	if long := stall.length(); stall.err != nil {
		w.Finding(check.Standstill, stall.err.Error())
	} else if long > 0 {
		w.Finding(check.Standstill, fmt.Sprintf(
			"%s stood still for %v, that is %v of the scenario: %s", cmp.Or(stall.process, "it"),
			long.Round(time.Millisecond), w.Clock.Scaled(long).Round(time.Millisecond), stallAdvice(w.Scenario.Lease, long)))
	}
	w.Finish()
}

var errDeclarations = errors.New(`the workers declare different locks; answer each start with the same "lock", and name keys in "holders" by KEYS[1]`)

// declaredWorld builds the world for the lock that the workers declare. A worker declares its
// lock when it starts, which needs a world. So the first world assumes the last declaration,
// and is built again if that was wrong.
func declaredWorld(ctx context.Context, s *Session, j engine.Job, scale float64) (*world, error) {
	if err := s.starts.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer s.starts.Release(1)
	reference := j.Strategy
	for range 2 {
		assumed := s.declared[reference.Name]
		j.Strategy = assumed.Apply(reference)
		w, err := newWorld(ctx, s, j.Fitted(), scale)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(w.Processes(), func(c *client) bool {
			return c.proc.Declared != nil && !reflect.DeepEqual(*c.proc.Declared, assumed)
		})
		if i < 0 {
			return w, nil
		}
		other, shared := w.Processes()[i].proc.Declared, w.servers[0].redis.Prefix() != ""
		w.close()
		if err := other.Confined(); err != nil && shared {
			return nil, err
		}
		s.declared[reference.Name] = *other
	}
	return nil, errDeclarations
}
