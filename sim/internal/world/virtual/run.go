// Package virtual runs one seed of a scenario in virtual time, with the real go-redis,
// miniredis and Toxiproxy toxics. A seed gives the same history to the byte, and the lock
// needs no hook.
package virtual

import (
	"context"
	"fmt"
	"math/rand"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// oneWorld serializes worlds: they share process-wide generators.
var oneWorld sync.Mutex

// Run runs one seed. A lock that panics, blocks or leaks gets a finding. A panic in one of the
// lock's goroutines or in simrun ends the process, so package pool calls Run in a child.
func Run(h bubble.Host, j engine.Job) engine.Outcome {
	j.Scenario = j.OnItsServers()
	if j.Unfit != nil {
		return j.Unplayed("sim")
	}
	var extra []engine.Reason
	j.Unplayable = j.Dependence(func(j engine.Job) engine.Outcome {
		extra = append(extra, engine.ForNeighbours)
		return runVia(h, j, false)
	})
	viaToxics := slices.ContainsFunc(j.Scenario.Faults, func(p chaos.Plan) bool { return p.Spec.NeedsToxics })
	out := runWithClockControl(j, func(j engine.Job) engine.Outcome { return runVia(h, j, viaToxics) })
	out.ExtraRuns = append(out.ExtraRuns, extra...)
	return out
}

// runVia runs one seed. The clients' connections go through Toxiproxy's links if
// viaToxics is set.
func runVia(h bubble.Host, j engine.Job, viaToxics bool) engine.Outcome {
	oneWorld.Lock()
	defer oneWorld.Unlock()
	j = j.Fitted()
	header := j.Header("sim")
	if header.NotApplicable != "" {
		return j.Unplayed("sim")
	}
	var rec *engine.Recorder
	var survey engine.Survey
	var pools []*pool
	starts, cutStartUp := 0, false
	err := h.Run(func() {
		w, err := newWorld(j, header, viaToxics)
		if err != nil {
			rec = engine.NewRecorder(engine.NewClock(1), header, j.Record)
			rec.Emit(unmade(err))
			rec.Emit(history.Event{Kind: history.End, Value: j.Scenario.Stock})
			return
		}
		defer func() { pools = w.pools() }()
		if j.Unplayable = strategy.Lacks(w.drivers()[0].Lock, j.Traits, j.Scenario.Client); j.Unplayable != "" {
			w.closeLocks()
			w.takeDown()
			return
		}
		rec = w.Recorder
		w.run()
		survey, starts, cutStartUp = w.survey, len(w.Processes()), w.startUp.Load().wasCut()
		survey.Uncancelled = lockers.Uncancelled(w.drivers()[0].Lock)
		survey.HasClose = w.drivers()[0].HasClose()
		survey.HasLost = lockers.HasLost(w.drivers()[0].Lock)
		survey.WrapsWork = lockers.WrapsWork(w.drivers()[0].Lock)
		survey.ForOneThread = lockers.IsPersonal(w.drivers()[0].Lock)
		survey.Requests, survey.Left = w.Requests(), w.Left()
		survey.CostlySites = w.CostlySites.Load()
		survey.OwnClient = j.Strategy.Serve == nil && w.hasOwnClient()
		survey.Sentinel = w.servers[0].mini.HasSentinel()
		survey.SentTime = w.servers[0].sawTime.Load()
		if keys := w.servers[0].crossSlot.Load(); keys != nil {
			survey.CrossSlot = *keys
		}
	})
	if slices.ContainsFunc(pools, (*pool).mayHaveWaited) {
		// go-redis keeps the timers of such waits in a sync.Pool, but a timer works only in the
		// bubble that made it. Two collections empty all pools.
		runtime.GC()
		runtime.GC()
	}
	if j.Unplayable != "" {
		return j.Unplayed("sim")
	}
	out := j.OutcomeOf(rec)
	out.Survey, out.Starts, out.CutStartUp = survey, starts, cutStartUp
	if err != nil && !rec.Explained() {
		out.Report.Findings = append(out.Report.Findings, check.Finding{Class: "leak", Detail: err.Error()})
	}
	return out
}

// hasOwnClient reports whether a Go lock has connected to Redis, but never through Env.Redis.
func (w *world) hasOwnClient() bool {
	if l := w.drivers()[0].Lock; lockers.IsForeign(l) {
		process := lockers.ProcessOf(l)
		return process != nil && process.HasOwnClient()
	}
	hasDialed := func(l *pool) bool { return l.dialed.Load() > 0 }
	isUsed := func(l *pool) bool { return l.rdb.PoolStats().Misses > 0 }
	return slices.ContainsFunc(w.pools(), hasDialed) && !slices.ContainsFunc(w.pools(), isUsed)
}

func newWorld(j engine.Job, h history.Header, viaToxics bool) (*world, error) {
	w := &world{Stage: engine.NewStage[*process](context.Background(), j, h, 1)}
	w.Recorder.Listen = w.listen
	w.AllowRests()
	w.WhenIdle(w.locateWaiters)
	// Toxiproxy's toxics and many locks draw from the global generator.
	rand.Seed(int64(engine.Generator(j.Seed, "process-wide").Uint64())) //lint:ignore SA1019 see the godebug line in go.mod
	if err := w.openServers(h.Clients); err != nil {
		w.takeDown()
		return nil, err
	}
	for place, name := range j.Scenario.ClientNames() {
		w.addProcess(engine.NewLife(name), place, func(l *pool) {
			if viaToxics {
				l.toxics = &toxicLinks{seed: j.Seed}
			}
		})
	}
	if err := w.construct(w.Processes()...); err != nil {
		w.takeDown()
		return nil, fmt.Errorf("strategy %s: %w", j.Strategy.Name, err)
	}
	w.Interpreter = lockers.InterpreterOf(w.drivers()[0].Lock)
	w.awaitStartUp()
	w.Arm(func(server, firing int) chaos.World { return view{w, w.servers[server], firing} })
	return w, nil
}

// run lets the clients work until they are done or reach the scenario's limit. Then it records
// what they left behind and takes the world down.
func (w *world) run() {
	done := w.Play(func(p *process, thread int) { p.drivers[thread].run() }, w.restart)
	if !within(w.Scenario.Limit, done, w.servers[0].mini.Harmed()) {
		w.reportOverdue()
		w.End()
		w.Nemesis.Stop() // a client that a fault holds up is not blocked by the lock
		// A call into the lock that respects its context ends within this time.
		if !within(w.Scenario.Wait+releaseTimeout+time.Minute, done, nil) {
			w.reportBlocked()
		}
	}
	w.Settle(context.Background())
	for _, r := range w.servers {
		if r.endHalfOpen(anyHalf) { // what Redis keeps of them is no leak of the lock
			time.Sleep(drainTime)
		}
	}
	w.closeLocks()
	w.reportBypass()
	w.ReportStrayRelease()
	for _, r := range w.servers {
		w.Finding(r.mini.Harm())
	}
	w.stopService()
	w.reportLeftovers()
	for _, r := range w.servers {
		r.loseInFlight()
	}
	w.Finish()
	w.takeDown()
}

// within reports whether done is closed within d, and before other, which may be nil.
func within(d time.Duration, done, other <-chan struct{}) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-done:
		return true
	case <-other:
		return false
	case <-timer.C:
		return false
	}
}

// closeLocks closes each lock that has a Close. A Close that does not return is a finding.
func (w *world) closeLocks() {
	closed := false
	for _, d := range w.drivers() {
		if lockers.Closer(d.Lock) == nil || d.Shared || !d.p.Alive() {
			continue
		}
		if closed = true; d.LockClosed.Load() {
			continue // the client has closed it, and few locks can be closed twice
		}
		d.closeLock(func() {}, func() {})
		if !within(w.Settling(), d.closed, nil) {
			w.Emit(history.Event{
				Kind: history.Finding, Client: d.actor.Name, Detail: "blocked", Call: history.InClose,
				Text: w.Terms().Method("Close") + " of client " + d.actor.Name + " did not return within " + text.Duration(w.Settling()),
			})
		}
	}
	if closed {
		time.Sleep(leakGrace) // until Redis sees that their connections are closed
	}
}
