package livemode

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// maxAttempts bounds the runs for one seed.
const maxAttempts = 4

// seedStep separates the seeds of further attempts from those that the user asks for.
const seedStep = 1000

// trial plays one seed of a scenario until a run leaves no doubt.
type trial struct {
	*player
	job  engine.Job
	lock shape
	seed uint64 // of the next attempt
}

// attempt is one run and its judgement.
type attempt struct {
	live.Played
	scale    float64
	failures []failure
	unknown  string // why it is too little evidence, unless the user accepts that
}

var errLeftOut = errors.New("left out, because it does not fit into go test's -timeout")

// Run returns a run whose verdict is not in doubt, or else an outcome that is unknown.
func (p *player) Run(ctx context.Context, j engine.Job) (engine.Outcome, error) {
	const reserve = 2 * time.Second // to report what was left out
	inTime, stop := context.WithTimeout(ctx, timeLeft(ctx)-reserve)
	defer stop()
	t := trial{player: p, job: j, lock: p.probe.first, seed: j.Seed}
	out, err := t.decide(inTime)
	if ctx.Err() == nil && (errors.Is(err, errLeftOut) || err != nil && inTime.Err() != nil) {
		p.leaveOut(length(t.fitted().Scenario))
		return t.unknown(errLeftOut.Error()), nil
	}
	out.Header.Seed = j.Seed // the same seed leads to the same attempts
	return out, err
}

// Estimate implements [gotest.Player].
func (p *player) Estimate(ctx context.Context, j engine.Job) (_ time.Duration, fits bool) {
	t := trial{player: p, job: j, lock: p.probe.first}
	fitted := t.fitted()
	if fitted.Header("live").NotApplicable != "" {
		return 0, true
	}
	scale, fits := t.lock.firstScale(fitted.Scenario, timeLeft(ctx))
	if !fits {
		return 0, false
	}
	return max(usualRun, time.Duration(float64(length(fitted.Scenario))/scale)), true
}

// OwnLease implements [gotest.Player].
func (p *player) OwnLease() time.Duration { return p.probe.first.traits.FixedLease() }

func (t *trial) decide(ctx context.Context) (engine.Outcome, error) {
	last, err := t.first(ctx)
	for n := 1; err == nil; n++ {
		moment, stop := context.WithTimeout(ctx, t.linger)
		t.awaitProof(moment, last.failures, stop)
		stop()
		open, _ := t.seen.unproven(last.failures)
		switch {
		case len(open) == 0 && (last.unknown == "" || n == maxAttempts):
			return last.Outcome, nil
		case n == maxAttempts:
			return t.unknown(fmt.Sprintf("the machine is too busy to confirm %s", open[0].cause)), nil
		case len(open) == 0:
			t.seed += seedStep // a story need not happen with each seed
		}
		t.say("is repeated, because a run at scale %v was inconclusive: %s", last.scale, doubt(last, open))
		var next attempt
		next, err = t.repeat(ctx, last, open)
		if err != nil && ctx.Err() != nil && t.seen.settle(open) {
			return last.Outcome, nil
		}
		hopeless := next.unknown == last.unknown && len(open) == 0 && next.scale == 1 && length(t.fitted().Scenario) > usualRun/2
		if hopeless {
			n = max(n, maxAttempts-1)
		}
		last = next
	}
	return engine.Outcome{}, err
}

func (t *trial) say(format string, args ...any) {
	t.log(t.job.Scenario.Name + " " + fmt.Sprintf(format, args...))
}

func doubt(a attempt, open []failure) string {
	if len(open) == 0 {
		return a.unknown
	}
	return strings.Join(wording.Map(open, func(f failure) string { return f.cause }), ", ")
}

// first plays the first attempt, on what the glance has shown. If the exact probe contradicts the
// glance, that attempt is void.
func (t *trial) first(ctx context.Context) (attempt, error) {
	for {
		assumed := t.lock
		scale, fits := assumed.firstScale(t.fitted().Scenario, timeLeft(ctx))
		if !fits && t.fitted().Unplayable == "" {
			return attempt{}, errLeftOut
		}
		run, err := t.play(ctx, t.fitted(), scale, nil)
		if err != nil {
			return attempt{}, err
		}
		flawless := len(run.Report.Violations)+len(run.Report.Aborts) == 0 && run.Report.Unknown == ""
		if a := t.judge(run, scale); flawless && scale == 1 && len(a.failures) == 0 && a.unknown == "" {
			return a, nil
		}
		if t.lock, err = t.probe.await(ctx); err != nil {
			return attempt{}, err
		}
		if sameFit(assumed.traits, t.lock.traits) && (scale == 1 || t.lock.scales) {
			run.Header.Traits = t.lock.traits
			run.Report = cause.Of(run.Header, run.Events)
			return t.count(t.judge(run, scale), nil), nil
		}
		t.say("starts again, because the lock has another key or lease than it seemed, or needs real time")
	}
}

// repeat plays the scenario again. As soon as the open failures of the
// last attempt are proven, here or in another scenario, repeat stops and returns that attempt.
func (t *trial) repeat(ctx context.Context, last attempt, open []failure) (attempt, error) {
	job := t.fitted()
	scale := t.nextScale(job.Scenario, last, open, timeLeft(ctx)*9/10)
	running, stop := context.WithCancel(ctx)
	defer stop()
	if len(open) > 0 {
		go t.awaitProof(running, open, stop)
	}
	var counted []failure
	run, err := t.play(running, job, scale, func(soFar live.Played) {
		soFar.Report = cause.Of(soFar.Header, soFar.Events)
		for _, f := range open {
			s := sightingOf(f.cause, soFar, scale)
			if len(causedBy(f.cause, soFar.Report)) > 0 && s.solidIn != "" && !slices.Contains(counted, f) {
				counted = append(counted, f)
				t.seen.add(f, s)
			}
		}
	})
	if still, _ := t.seen.unproven(open); len(open) > 0 && len(still) == 0 && err != nil {
		return last, nil
	}
	if err != nil {
		return attempt{}, err
	}
	return t.count(t.judge(run, scale), counted), nil
}

// nextScale returns the scale of a repetition. Only real time can prove a failure, but a faster run
// can show sooner that a stall was the cause.
func (t *trial) nextScale(s *scenarios.Scenario, last attempt, open []failure, left time.Duration) float64 {
	undisturbed := func(f failure) bool { return sightingOf(f.cause, last.Played, 1).solidIn != "" }
	switch {
	case !t.lock.scales || last.scale == 1:
		return 1
	case len(open) > 0 && !slices.ContainsFunc(open, undisturbed):
		left = min(left, time.Duration(2*float64(length(s))/last.scale))
	case len(open) > 0 && late(last, open) < left:
		return 1
	}
	scale, _ := scaleFor(s, left)
	return scale
}

// late returns when the last of the failures first showed, with time to see it.
func late(a attempt, failures []failure) (at time.Duration) {
	for _, f := range failures {
		if v := causedBy(f.cause, a.Report); len(v) > 0 {
			at = max(at, time.Duration(v[0].At+a.Header.Lease))
		}
	}
	return at
}

// awaitProof calls proven once all the failures count.
func (t *trial) awaitProof(ctx context.Context, failures []failure, proven func()) {
	for {
		open, news := t.seen.unproven(failures)
		if len(open) == 0 {
			proven()
			return
		}
		select {
		case <-news:
		case <-ctx.Done():
			return
		}
	}
}

func (t *trial) fitted() engine.Job {
	j := t.job
	j.Seed, j.Traits = t.seed, t.lock.traits
	j.Unplayable = live.NeedsVirtualTime(j) // before its times change
	j = j.Fitted()
	j.Scenario = limited(j.Scenario)
	return j
}

// judge applies the rule of the verdict to one run.
func (t *trial) judge(run live.Played, scale float64) attempt {
	a, name := attempt{Played: run, scale: scale}, t.job.Scenario.Name
	cell := verdict.Cell{
		Scenario: t.job.Scenario, Strategy: t.job.Strategy.Info(), Planned: 1, FewSeeds: true, Live: true,
		Sum: verdict.NewSum(), Replay: func(string, uint64) string { return "" },
	}
	cell.Add(verdict.NewRun(t.seed, run.Report))
	judged := cell.Judge()
	for _, blamed := range verdict.FailingCauses(judged) {
		a.failures = append(a.failures, failureOf(blamed, name))
	}
	if judged.Verdict == results.Fail && len(a.failures) == 0 {
		a.failures = []failure{{"a failure", name}}
	}
	if !t.job.Strategy.Info().Accepts(lockinfo.Unknown, name, verdict.Named(t.job.Scenario).Family()) {
		a.unknown = judged.UnknownReason
	}
	return a
}

// count adds an attempt's failures to the sightings, except those that are counted already.
func (t *trial) count(a attempt, counted []failure) attempt {
	for _, f := range a.failures {
		s := sightingOf(f.cause, a.Played, a.scale)
		if slices.Contains(counted, f) {
			s.runs = 0
		}
		t.seen.add(f, s)
	}
	return a
}

// unknown returns an outcome that says nothing about the lock.
func (t *trial) unknown(reason string) engine.Outcome {
	out := t.job.Unplayed("live")
	out.Report.Unknown = reason
	return out
}
