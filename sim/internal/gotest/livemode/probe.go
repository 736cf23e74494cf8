package livemode

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
)

// prober plays [probe.Run] three times at once:
//
//   - A glance cuts each run short. Within seconds it finds the key and the lease, so that the
//     scenarios can begin.
//   - The exact probe takes more than a minute of real time. The verdict rests on it.
//   - The fast probe shows whether the lock is the same at a higher speed.
//
// The quicker probes start the exact runs that they foresee, so those overlap.
type prober struct {
	first shape // from the glance
	exact shape // set before done is closed
	err   error // likewise
	done  chan struct{}

	ctx     context.Context
	play    playFunc
	running *sync.WaitGroup
	runs    sync.Map // the exact runs, each a func() (engine.Outcome, error)
}

// shape is what a probe has shown.
type shape struct {
	traits *history.Traits // nil if the lock lets nobody in
	scales bool            // its times follow Env.Lease
	poll   time.Duration   // the longest pause between a waiter's tries; 0: it does not poll
}

// probeScale turns [history.ProbeLease] into shortestLease.
const probeScale = float64(history.ProbeLease / shortestLease)

// startProbe returns after the glance.
func startProbe(ctx context.Context, s strategy.Strategy, play playFunc, running *sync.WaitGroup) (*prober, error) {
	p := &prober{ctx: ctx, play: play, running: running, done: make(chan struct{})}
	var fast *history.Traits
	var fastProbe sync.WaitGroup
	fastProbe.Go(func() { fast, _ = traitsOf(s, p.fastRun) }) // after an error the lock runs in real time
	running.Go(fastProbe.Wait)
	var calm []history.Event
	traits, err := p.measured(s, func(j engine.Job) (engine.Outcome, error) {
		out, err := p.shortRun(j)
		if calm == nil && err == nil {
			calm, err = out.Events, unmade(out)
		}
		return out, err
	})
	if err != nil {
		return nil, err
	}
	p.first = shape{traits, traits != nil && traits.Lease == 0, pollOf(calm)}
	running.Go(func() {
		defer close(p.done)
		traits, p.err = p.measured(s, func(j engine.Job) (engine.Outcome, error) { return p.exactRun(j)() })
		fastProbe.Wait()
		if sameFit(traits, p.first.traits) && traits != nil && p.first.traits != nil {
			traits.Lease = p.first.traits.Lease
		}
		if traits != nil && traits.Lease == 0 && !scales(traits, fast) { // a stall may have spoilt it
			fast, _ = traitsOf(s, p.fastRun)
		}
		p.exact = shape{traits, scales(traits, fast), p.first.poll}
	})
	return p, nil
}

// await returns the result of the exact probe.
func (p *prober) await(ctx context.Context) (shape, error) {
	select {
	case <-p.done:
		return p.exact, p.err
	case <-ctx.Done():
		return shape{}, ctx.Err()
	}
}

// traitsOf is [probe.Run] with runs that may fail.
func traitsOf(s strategy.Strategy, play func(engine.Job) (engine.Outcome, error)) (_ *history.Traits, err error) {
	t := probe.Run(s, func(j engine.Job) (out engine.Outcome) {
		if err == nil {
			out, err = play(j)
		}
		return out
	})
	if err != nil {
		return nil, err
	}
	return t, nil
}

// measured is traitsOf, and also finds out whether the lock has a fixed lease.
func (p *prober) measured(s strategy.Strategy, play func(engine.Job) (engine.Outcome, error)) (*history.Traits, error) {
	var calm *scenarios.Scenario
	t, err := traitsOf(s, func(j engine.Job) (engine.Outcome, error) {
		calm = cmp.Or(calm, j.Scenario)
		return play(j)
	})
	if t == nil || !t.Keyed || t.Endless {
		return t, err
	}
	lone := *calm
	lone.Clients, lone.MinSections, lone.Lease, lone.Renew = 1, 1, 3*calm.Lease, 3*calm.Renew
	out, err := p.run(engine.Job{Scenario: &lone, Strategy: s, Traits: t, Seed: 1, Record: true, Survey: true}, 1, time.Millisecond, 0, 10*time.Second)
	life, second := cmp.Or(time.Duration(t.Lease), history.ProbeLease), firstLife(out.Events)
	if t.Fixed = (second - life).Abs() < life/4; t.Fixed { // a lock may add jitter
		t.Lease = int64(max(second, time.Duration(t.Lease)))
	}
	t.Lease = int64(roundUp(time.Duration(t.Lease)))
	return t, err
}

// firstLife returns the life of the key when the first client enters.
func firstLife(events []history.Event) (life time.Duration) {
	for _, e := range events {
		switch e.Kind {
		case history.Locked, history.Renewed, history.Shortened:
			life = time.Duration(e.Dur)
		case history.Entered:
			return life
		}
	}
	return 0
}

// roundUp restores a lease from the life that was left when simrun looked.
func roundUp(life time.Duration) time.Duration {
	unit := 10 * time.Millisecond
	if life > time.Second {
		unit = 250 * time.Millisecond
	}
	const clockError = 3 * time.Millisecond
	return (life - clockError + unit).Truncate(unit)
}

// unmade returns the error of the strategy's New, if it failed in this run.
func unmade(out engine.Outcome) error {
	for _, f := range out.Report.Findings {
		if f.Class == "refused" && out.Report.Sections == 0 {
			return fmt.Errorf("cannot make the lock: %s", f.Detail)
		}
	}
	return nil
}

// exactRun starts a run in real time, unless it has begun. The function waits for it.
func (p *prober) exactRun(j engine.Job) func() (engine.Outcome, error) {
	const halfMinute = 35 * time.Second // two such rounds still outlast a key that is named after the minute
	id := fmt.Sprint(verdict.Digest(j.Scenario), j.Strategy.Watched(""), j.Database(), serviceNames(j))
	run := sync.OnceValues(func() (engine.Outcome, error) { return p.run(j, 1, j.Scenario.Work.Max, halfMinute, 3*time.Minute) })
	if earlier, started := p.runs.LoadOrStore(id, run); started {
		return earlier.(func() (engine.Outcome, error))
	}
	p.running.Go(func() { _, _ = run() })
	return run
}

func serviceNames(j engine.Job) []string {
	if j.Scope == nil {
		return nil
	}
	return j.Scope.Service
}

func (p *prober) shortRun(j engine.Job) (engine.Outcome, error) {
	const work = 2500 * time.Millisecond // the rival gives up before
	if j.Scenario.Clients > 1 {          // later runs depend on what a short one cannot show
		p.exactRun(j)
	}
	return p.run(j, 1, work, 500*time.Millisecond, 10*time.Second)
}

func (p *prober) fastRun(j engine.Job) (engine.Outcome, error) {
	p.exactRun(j)
	return p.run(j, probeScale, j.Scenario.Work.Max, time.Second, time.Minute)
}

// run plays a probe run with upper bounds for its times.
func (p *prober) run(j engine.Job, scale float64, work, round, limit time.Duration) (engine.Outcome, error) {
	s := *j.Scenario
	s.Work.Min, s.Work.Max = min(s.Work.Min, work), min(s.Work.Max, work)
	s.Client.AskEvery, s.Limit = min(s.Client.AskEvery, round), min(s.Limit, limit+work)
	j.Scenario = &s
	played, err := p.play(p.ctx, j.Fitted(), scale, nil)
	return played.Outcome, err
}

// pollOf returns the longest pause between two commands of a client that was refused. A waiter
// that asks only at the start does not poll.
func pollOf(events []history.Event) (longest time.Duration) {
	i := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Refused })
	if i < 0 {
		return 0
	}
	var last int64
	for _, e := range events[:i] {
		if e.Kind == history.Command && e.Client == events[i].Client && !history.Housekeeping(e.Detail) {
			if last > 0 {
				longest = max(longest, time.Duration(e.At-last))
			}
			last = e.At
		}
	}
	return longest
}

// sameFit reports whether both traits fit a scenario to the lock in the same way.
func sameFit(a, b *history.Traits) bool {
	var none history.Traits
	if a == nil {
		a = &none
	}
	if b == nil {
		b = &none
	}
	sameLease := a.Fixed == b.Fixed && time.Duration(a.Lease-b.Lease).Abs() <= time.Duration(a.Lease/4)
	return a.Key == b.Key && a.Database == b.Database && sameLease
}

// scales reports whether a lock does at a higher speed what it does in real time.
func scales(exact, fast *history.Traits) bool {
	if exact == nil || fast == nil {
		return false
	}
	// The scale multiplies the delay of a measurement, which makes the lease look shorter.
	near := history.ProbeLease*3/4 < time.Duration(fast.Lease) && time.Duration(fast.Lease) < history.ProbeLease*5/4
	followsLease := exact.Lease == 0 && (fast.Lease == 0 || near)
	keepsUp := (fast.Renews || !exact.Renews) && (fast.Signals || !exact.Signals)
	return followsLease && keepsUp
}
