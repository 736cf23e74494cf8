package pool

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// Simulate runs one job in virtual time. Tests replace it.
var Simulate = virtual.Run

// Player plays one seed at a time in this process.
type Player struct {
	Host bubble.Host
	tape []*history.Event // the events of the current run
	cost Cost             // since the last outcome was sent
}

// maxTape bounds the events of a history that a child sends: about 9 MB of its memory.
const maxTape = 50_000

// listen keeps one event more than maxTape, which marks the run as too long.
func (p *Player) listen(e *history.Event) {
	if len(p.tape) <= maxTape {
		p.tape = append(p.tape, e)
	}
}

// Play runs a job with the settings of an order. It returns the summary and the whole run.
func (p *Player) Play(j engine.Job, o Order) (*Outcome, engine.Outcome) {
	seed, twice := j.Seed, slices.Contains(o.Twice, j.Seed)
	j.Optional, j.Traits, j.Unfit = o.Optional, o.Traits, o.Unfit
	j.Strategy.MaxWork = cmp.Or(o.MaxWork, j.Strategy.MaxWork)
	if j.TruePolls = o.Repeat > 0; o.Repeat > 1 {
		j.Seed = engine.Generator(seed, fmt.Sprint("repeat ", o.Repeat)).Uint64()
	}
	// A sweep numbers its messages in a run with all polls. The verdict must come from the run that a replay gives.
	numbersApart := o.Messages && j.MayRest()
	j.Survey = j.Survey || o.Messages && !numbersApart
	j.Record = j.Record || twice || o.Watch || o.Hold || o.Record != ""
	again := j
	again.Record = true
	p.tape = nil // a reused array would keep the longest run alive, and each collection would scan it
	if o.Proofs != nil || o.Sweep {
		j.Listen = p.listen
	}
	out := p.simulating(Simulate, j)
	if out.CutStartUp {
		j.ConnectsFirst, again.ConnectsFirst, p.tape = true, true, nil
		out = p.simulating(Simulate, j)
	}
	if out.Overslept {
		j.PollsThroughLockOut, again.PollsThroughLockOut, p.tape = true, true, nil
		out = p.simulating(Simulate, j)
	}
	if earlier := withEarlierFaults(j, out); earlier != nil {
		j.Scenario, again.Scenario, p.tape = earlier, earlier, nil
		out = p.simulating(Simulate, j)
	}
	if keptOutByPool(j, out) {
		j, again, p.tape = withFreePoolAtAcquire(j), withFreePoolAtAcquire(again), nil
		out = p.simulating(Simulate, j)
	}
	if out.Events == nil && out.Header.NotApplicable == "" { // a constructor may have sent commands all the same
		out.Events = history.Values(p.tape)
	}
	tainted := mayLeaveState(j, out.Report)
	if slices.ContainsFunc(out.Report.Violations, isGoroutineLeak) {
		examineLeak(&out, p.simulating(Simulate, again).Events)
	}
	out.Header.Seed = seed // the same seed leads to the same repeats
	got := &Outcome{Run: *verdict.NewRun(seed, out.Report), Tainted: tainted}
	if j.MayRest() {
		got.Blamed = verdict.Blamed(j.Scenario, j.Strategy.Info(), j.Traits, &got.Run)
	}
	if got.Skipped = out.SkippedPolls; got.Skipped > 0 && !j.TruePolls {
		got.Unconfirmed = got.Blamed
	}
	if twice && !tainted {
		got.Repeated, got.Differs = true, firstDifference(out.Events, p.simulating(Simulate, again).Events)
	}
	if o.Watch {
		got.Behaviour = behaviour(out.Events)
	}
	if o.Hold {
		got.Hold = guarantee.Observe(out.Header, out.Events)
	}
	if o.Sweep {
		got.Trace = sweep.Observe(out.Header, out.Events, o.Messages && !numbersApart)
	}
	getsNoFaults := len(j.Scenario.Faults) == 0 && got.EndsLockedOut()
	if numbersApart && o.Sweep && !getsNoFaults {
		again.Survey, again.Seed, again.TruePolls = true, seed, false
		surveyed := sweep.Observe(out.Header, p.simulating(Simulate, again).Events, true)
		got.Trace.Messages, got.Trace.Thinned = surveyed.Messages, surveyed.Thinned
	}
	return got, out
}

// Probe plays the probe runs of a lock.
func (p *Player) Probe(s strategy.Strategy) *history.Traits { return probe.Run(s, p.probeRun) }

func (p *Player) probeRun(j engine.Job) engine.Outcome { return p.simulating(virtual.Run, j) }

// mayLeaveState reports whether a run may have left something in this process that a later run could see.
func mayLeaveState(j engine.Job, r check.Report) bool {
	if j.Strategy.HasShim() { // its clients end with the run, unless the shim gave up
		return slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return check.OfSurroundings(f.Class) })
	}
	inProcess := func(v check.Violation) bool { return v.Property == classLeak && v.Left != history.LeftKey }
	return len(r.Findings) > 0 || slices.ContainsFunc(r.Violations, inProcess)
}

func isGoroutineLeak(v check.Violation) bool { return v.Left == history.LeftGoroutine }

// examineLeak checks leaked goroutines against a second run. If that run leaks too, it gives a
// finding with a stack. If not, the lock starts its goroutines once per process, as for a timer
// wheel, and the violation is withdrawn.
func examineLeak(out *engine.Outcome, again []history.Event) {
	isGoroutine := func(e history.Event) bool {
		return e.IsLeak() && e.Detail == history.LeftGoroutine
	}
	if i := slices.IndexFunc(again, isGoroutine); i >= 0 {
		description, trace := again[i].Leftover()
		out.Report.Findings = append(out.Report.Findings, check.Finding{Class: classLeak, Detail: description, Stack: stack.Scrub(trace)})
		return
	}
	out.Report.Violations = slices.DeleteFunc(out.Report.Violations, isGoroutineLeak)
	for i, e := range out.Events {
		if isGoroutine(e) {
			out.Events[i].Value = 1 // so that the stored history is judged alike
		}
	}
}

// firstDifference says where two histories first differ, or returns "".
func firstDifference(first, again []history.Event) string {
	for i := range max(len(first), len(again)) {
		if i == len(first) || i == len(again) || !first[i].Same(again[i]) {
			return fmt.Sprintf("its history differs from event %d on: first %s, then %s", i+1, nextEvent(first[i:]), nextEvent(again[i:]))
		}
	}
	return ""
}

func nextEvent(events []history.Event) string {
	if len(events) == 0 {
		return "nothing more"
	}
	e := events[0]
	if e.Client == "" {
		return fmt.Sprintf("%s at %s", e.Kind, time.Duration(e.At))
	}
	return fmt.Sprintf("%s of %s at %s", e.Kind, e.Client, time.Duration(e.At))
}
