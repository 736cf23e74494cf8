package gotest

import (
	"fmt"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// progressInterval is the time between two lines of progress. A short test prints none.
const progressInterval = 30 * time.Second

// stage is a part of a test whose progress is known.
type stage struct {
	name   string
	weight float64 // its usual cost, in relation to that of the scenarios
}

var (
	scenarioStage  = stage{"the scenarios", 1}
	sweepStage     = stage{"the sweep", 2}
	guaranteeStage = stage{"the guarantee", 0.5}
)

// progress estimates how long a test will take. It is safe for concurrent use.
type progress struct {
	now   func() time.Time
	began time.Time

	mu      sync.Mutex
	stages  []stage
	current int       // indexes stages
	since   time.Time // when that stage began
	share   float64   // of that stage that is done
	passed  []string  // the names of stages
}

func newProgress(t *pipeline.Test, now func() time.Time) *progress {
	p := &progress{now: now, began: now(), since: now()}
	if len(t.Plan.Scenarios) > 0 || len(t.Plan.Sweep) == 0 {
		p.stages = append(p.stages, scenarioStage)
	}
	if len(t.Plan.Sweep) > 0 {
		p.stages = append(p.stages, sweepStage)
	}
	if t.Sizes.Guarantee {
		p.stages = append(p.stages, guaranteeStage)
	}
	return p
}

// begin starts a stage, and returns the function that takes its progress. hasFailed is the state of the test so far.
func (p *progress) begin(next stage, hasFailed bool) func(runner.Progress) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.stages[p.current] != next && p.current < len(p.stages)-1 {
		if !hasFailed {
			p.passed = append(p.passed, p.stages[p.current].name)
		}
		p.current, p.since, p.share = p.current+1, p.now(), 0
	}
	return func(runs runner.Progress) { p.reach(runs.Ran, runs.Runs) }
}

// reach notes how much of the current stage is done.
func (p *progress) reach(done, all int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.share = float64(done) / float64(max(all, done, 1))
}

// left estimates the remaining time, or returns 0 if nothing is done yet. The current stage goes on at its own pace
// once that is known. The others are as much faster or slower than usual as the test has been so far.
func (p *progress) left() time.Duration {
	const enoughForPace = 0.1
	var done, rest float64
	for _, earlier := range p.stages[:p.current] {
		done += earlier.weight
	}
	for _, later := range p.stages[p.current+1:] {
		rest += later.weight
	}
	weight, ofStage := p.stages[p.current].weight, 0.0
	if done += weight * p.share; done == 0 {
		return 0
	}
	if p.share < enoughForPace {
		rest += weight * (1 - p.share)
	} else {
		ofStage = float64(p.now().Sub(p.since)) * (1 - p.share) / p.share
	}
	return max(time.Duration(ofStage+float64(p.now().Sub(p.began))*rest/done), time.Second)
}

// line says how far the test has got, as in "in the sweep, 40 %; about 2 min left".
func (p *progress) line() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	said := fmt.Sprintf("in %s, %.0f %%", p.stages[p.current].name, 100*p.share)
	if left := p.left(); left > 0 {
		said += "; about " + roughly(left) + " left"
	}
	return said
}

// timeoutAdvice says what a test that has run out of time has shown, and how to give it enough.
func (p *progress) timeoutAdvice() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	said := "no stage has passed"
	if len(p.passed) > 0 {
		said = "the lock has passed " + text.List(p.passed)
	}
	left := p.left()
	if left == 0 {
		return said + "; raise -timeout"
	}
	needed := p.now().Sub(p.began) + left
	withMargin := (2*needed + time.Minute).Truncate(time.Minute) // the estimate is rough, and the machine may be busier
	return fmt.Sprintf("%s; the test needs about %s at this pace, so pass -timeout %.0fm", said, roughly(needed), withMargin.Minutes())
}

func roughly(d time.Duration) string {
	if d < 90*time.Second {
		return text.Duration(max(d.Round(10*time.Second), 10*time.Second))
	}
	return fmt.Sprintf("%.0f min", d.Minutes())
}

// show prints the progress until stop is called. go test passes that on at once with -v, or in the package's folder.
func (p *progress) show(test string) (stop func()) {
	return every(progressInterval, func() { fmt.Printf("%s: still running, %s\n", test, p.line()) })
}
