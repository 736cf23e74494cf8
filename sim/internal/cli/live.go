package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/live"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
	"github.com/lockchaos/simrun/sim/internal/world/live/workercheck"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
)

// fewSeeds is the number of seeds below which an expectation of "some" cannot fail.
const fewSeeds = 20

// patience is how long a worker may take to answer; no flag sets it.
var patience time.Duration

// workerCommand parses a worker's command line and checks that it can start.
func workerCommand(line string) (worker.Command, error) {
	command, err := worker.ParseCommand(line)
	if err != nil {
		return command, err
	}
	return command, command.Check()
}

// defaultsForWorker lets -worker stand alone: the mode is then live, and the worker is judged as a
// lock of its own. The returned function undoes that lock's registration.
func defaultsForWorker(f *flags) (undo func()) {
	if !f.given("worker") {
		return func() {}
	}
	if !f.given("mode") {
		f.mode = modeLive
	}
	f.strategy = cmp.Or(f.strategy, wording.Worker)
	if _, taken := strategy.Lookup(wording.Worker); taken || f.strategy != wording.Worker {
		return func() {}
	}
	strategy.Register(strategy.Worker)
	return func() { strategy.Unregister(wording.Worker) }
}

// checkScale rejects a scale at which the shortest lease is too short. Up to the default
// scale, such a scenario runs more slowly instead.
func checkScale(f *flags, p runner.Plan) error {
	shortest := slices.MinFunc(p.Scenarios, func(a, b runner.Input) int { return cmp.Compare(a.Scenario.Lease, b.Scenario.Lease) }).Scenario
	lasts := time.Duration(float64(shortest.Lease) / f.scale)
	if lasts >= live.LeastLease || f.scale <= live.DefaultScale && shortest.Lease >= live.LeastLease {
		return nil
	}
	remedy := fmt.Sprintf("-scale %d is the highest that works", shortest.Lease/live.LeastLease)
	if shortest.Lease < live.LeastLease {
		remedy = "no -scale is low enough"
	}
	return usagef("-scale %v: the lease of scenario %s, %v, would last %v, and less than %v is too short to judge a lock by; %s",
		f.scale, shortest.Name, shortest.Lease, lasts.Round(time.Microsecond), live.LeastLease, remedy)
}

// openSession starts the servers and proxies that live runs share. servers is the most that one run
// needs.
func openSession(ctx context.Context, f *flags, servers int) (*live.Session, error) {
	// The results report what happens to the harness's own connections.
	logging.Disable()
	o := live.Options{Scale: f.scale, Redis: f.redis, Servers: servers, Shared: f.shared, Toxiproxy: f.toxiproxy, Bound: patience}
	if f.worker != "" {
		var err error
		if o.Worker, err = workerCommand(f.worker); err != nil {
			return nil, usagef("-worker: %v", err)
		}
		if f.mode == modeBoth && f.strategy == wording.Worker {
			return nil, usagef("-worker with -mode both needs -strategy, the lock that stands in for the worker in virtual time")
		}
	}
	session, err := live.Open(ctx, o)
	if err != nil {
		return nil, usagef("live mode: %w", err)
	}
	return session, nil
}

// planLive adapts a plan to live mode. A seed takes seconds there, so the default is one seed.
func planLive(f *flags, p *runner.Plan, o *runner.Options, session *live.Session) {
	if f.mode == modeBoth || !f.given("seeds") && !f.given("seed") {
		p.Count = 1
	}
	p.Replay, p.KeepsWorstSeeds = p.Count < fewSeeds, !f.given("seed")
	if !f.given("procs") {
		o.Procs = liveProcs
	}
	o.Program = program() + " -mode live" + f.arguments(true)
	o.Live, o.Setup = probe.ByName{Play: session.Run, MaxWork: f.maxWork}, session.Setup()
}

// workerGrace is how long a worker may take to exit. It is longer than in a run,
// which simply kills a late worker.
const workerGrace = 5 * time.Second

// checkWorker plays the worker protocol with a program. Its verdict is about the
// protocol alone.
func checkWorker(e *env) (int, error) {
	if len(e.args) != 1 {
		return 0, usagef("%s needs the worker's command as one argument, such as %s %[1]s 'python3 worker.py'", verbWorkerCheck, program())
	}
	command, err := workerCommand(e.args[0])
	if err != nil {
		return 0, usagef("%s: %w", verbWorkerCheck, err)
	}
	o := workercheck.Options{Command: command, Strategy: "token", Redis: e.flags.redis, Shared: e.flags.shared}
	if o.Worker.Grace = workerGrace; e.flags.given("strategy") {
		o.Strategy = e.flags.strategy
	}
	if err := checkKnown("strategy", strategyNames(), o.Strategy); err != nil {
		return 0, err
	}
	ctx := e.interruptible()
	logging.Disable()
	if o.Worker.Reaper, err = proc.StartReaper(); err != nil {
		return 0, err
	}
	defer func() { _ = o.Worker.Reaper.Close() }()

	found := map[workercheck.Result]int{}
	err = workercheck.Run(ctx, o, func(f workercheck.Finding) {
		found[f.Result]++
		fmt.Fprintf(e.out, "%s %-16s %s\n", f.Result, f.Name, text.OneLine(f.Text))
	})
	switch wrong := found[workercheck.Wrong]; {
	case ctx.Err() != nil && !errors.As(err, new(workercheck.OpenError)):
		fmt.Fprintln(e.out, "interrupted")
		return ExitUnknown, nil
	case err != nil:
		return 0, usagef("%s: %w", verbWorkerCheck, err)
	case wrong > 0:
		fmt.Fprintf(e.out, "\nThe worker breaks %s; docs/worker-protocol.md has them all.\n", text.Count(wrong, "rule"))
		return ExitFail, nil
	case found[workercheck.Untried] > 0:
		fmt.Fprintln(e.out, "\nThe machine is too busy to check every rule; try again later.")
		return ExitUnknown, nil
	}
	fmt.Fprintln(e.out, "\nThe worker follows the protocol. To test its lock, run scenarios with -worker.")
	return ExitPass, nil
}
