package pool

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// Simulate runs one job in virtual time. Tests replace it.
var Simulate = virtual.Run

// Player runs one seed at a time in this process.
type Player struct {
	Host  bubble.Host
	cost  Cost // since the last outcome was sent
	holds map[holdKey]*moment.Hold
}

// maxEvents bounds the events of a history that a child sends: about 9 MB of its memory.
const maxEvents = 50_000

// Play runs a job with the settings of a request. It returns the summary and the whole run.
func (p *Player) Play(j engine.Job, o Order) (*Outcome, engine.Outcome) {
	seed, run := j.Seed, p.run
	if o.Proofs != nil || o.Sweep {
		run = p.runBuffered
	}
	var out engine.Outcome
	var atMoment staged
	withRepeats := func(j engine.Job, reason engine.Reason) (engine.Job, engine.Outcome) {
		return runWithRepeats(j, reason, run)
	}
	j = o.configure(j)
	if m, isMoment := j.Moment(); isMoment {
		j, out, atMoment = p.playMoment(j, m, o, withRepeats)
	} else {
		j, out = withRepeats(p.withRenewal(j), o.Reason)
	}
	out.Header.Seed = seed // the same seed leads to the same repeats
	tainted := mayLeaveState(j, out.Report)
	if slices.ContainsFunc(out.Report.Violations, isGoroutineLeak) {
		examineLeak(&out, p.record(j, engine.ForLeak))
	}
	got := summarize(j, o, out)
	got.Tainted, got.Moment, got.Staged, got.Effect = tainted, atMoment.text, atMoment.hold, atMoment.effect
	if slices.Contains(o.Twice, seed) && !tainted {
		got.Repeated, got.Differs = true, firstDifference(out.Events, p.record(j, engine.ForDeterminism))
	}
	lacksMessages := o.Sweep && o.Messages && !j.Survey
	sweepEndsHere := len(j.Scenario.Faults) == 0 && got.EndsLockedOut()
	if lacksMessages && !sweepEndsHere {
		j.Survey, j.Seed, j.TruePolls = true, seed, false
		numbered := sweep.Observe(out.Header, p.record(j, engine.ForMessages), true)
		got.Trace.Messages, got.Trace.Thinned = numbered.Messages, numbered.Thinned
	}
	return got, out
}

// configure returns the job with the settings of the request.
func (o Order) configure(j engine.Job) engine.Job {
	j.Optional, j.Traits, j.Unfit, j.SkipsLines = o.Optional, o.Traits, o.Unfit, o.SkipsLines
	j.Strategy.MaxWork = cmp.Or(o.MaxWork, j.Strategy.MaxWork)
	needsEvents := o.Watch || o.Hold || o.Record != ""
	j.Record = j.Record || needsEvents || slices.Contains(o.Twice, j.Seed)

	// A request that confirms a failure skips no poll. The failure may depend on when the polls fall,
	// so each try after the first draws other random numbers.
	confirms, isLaterTry := o.Repeat > 0, o.Repeat > 1
	j.TruePolls = confirms
	if isLaterTry {
		j.MomentSeed = j.Seed
		j.Seed = engine.Generator(j.Seed, fmt.Sprint("repeat ", o.Repeat)).Uint64()
	}

	// A sweep needs the run's messages numbered. That would change which polls are skipped, so a run that
	// may skip some leaves it to a second run; see Play.
	if maySkipPolls := j.MayRest(); o.Messages && !maySkipPolls {
		j.Survey = true
	}
	return j
}

// withRenewal finds the renewal before which the job's faults are to come. A lock need not renew when the scenario
// says so. Until its first fault, the run with the latest moment has the same steps.
func (p *Player) withRenewal(j engine.Job) engine.Job {
	if j.WorstMoment() == history.BeforeRenewal {
		late := j
		late.MomentSeed = history.BeforeEnd.Seed()
		j.Renewal = j.RiskiestRenewal(p.record(late, engine.ForRenewals))
	}
	return j
}

// summarize returns what the request asks about a run.
func summarize(j engine.Job, o Order, out engine.Outcome) *Outcome {
	got := &Outcome{Run: *verdict.NewRun(out.Header.Seed, out.Report)}
	got.Skipped = out.SkippedPolls
	blamed := sync.OnceValue(func() []string { return verdict.Blamed(j.Scenario, j.Strategy.Info(), j.Traits, &got.Run) })
	if maySkipPolls := j.MayRest(); maySkipPolls { // the parent compares the failures with and without skipped polls
		got.Blamed = blamed()
	}
	got.IsAccepted = isOwnGo(j.Strategy.Name) && len(got.failures()) > 0 && len(blamed()) == 0
	if needsFullPolling := got.Skipped > 0 && !j.TruePolls; needsFullPolling {
		got.Unconfirmed = got.Blamed
	}
	if o.Watch {
		got.Behaviour = behaviour(out.Events)
	}
	if o.Hold && j.Staged.Kind == 0 {
		got.Hold = moment.ObserveCase(out.Header, out.Events)
	}
	if o.Sweep {
		got.Trace = sweep.Observe(out.Header, out.Events, o.Messages && j.Survey)
	}
	return got
}

func (p *Player) run(j engine.Job, reason engine.Reason) engine.Outcome {
	return p.simulating(Simulate, j, reason)
}

// record runs a job for its events.
func (p *Player) record(j engine.Job, reason engine.Reason) []history.Event {
	j.Record = true
	return p.run(j, reason).Events
}

// runBuffered runs a job, and keeps its first events. One more than maxEvents marks the run as too long.
func (p *Player) runBuffered(j engine.Job, reason engine.Reason) engine.Outcome {
	var buffer []*history.Event
	j.Listen = func(e *history.Event) {
		if len(buffer) <= maxEvents {
			buffer = append(buffer, e)
		}
	}
	out := p.run(j, reason)
	if out.Events == nil && out.Header.NotApplicable == "" { // a constructor may have sent commands all the same
		out.Events = history.Values(buffer)
	}
	buffer = nil // a goroutine that the lock leaves would keep it alive
	return out
}

// Probe finds the traits of a lock.
func (p *Player) Probe(s strategy.Strategy) *history.Traits { return probe.Run(s, p.probeRun) }

func (p *Player) probeRun(j engine.Job) engine.Outcome {
	return p.simulating(virtual.Run, j, engine.ForProbe)
}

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
