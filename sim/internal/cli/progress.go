package cli

import (
	"cmp"
	"sync"
	"time"

	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// progressLine is the [pipeline.Display] of the command line. It shows one percentage and one estimate for all steps.
type progressLine struct {
	show  func(runner.Progress)
	found func(results.Defect) // may be nil

	weights     map[pipeline.Step]int // in runs of a scenario
	done, total int                   // sums of the weights
	namesLocks  bool
	inStages    bool
}

// usualWeights has the cost of the phases whose runs are not known in advance.
var usualWeights = map[pipeline.Phase]int{pipeline.DeclaredWork: 4, pipeline.Sweep: 150, pipeline.Guarantee: 100, pipeline.Thresholds: 30, pipeline.Comparison: 5}

func newProgressLine(e *env, t *pipeline.Test) *progressLine {
	first, others := t.Stages()
	l := &progressLine{show: newProgress(e), found: t.Options.Found, namesLocks: len(t.Plan.Locks()) > 1, inStages: t.Sizes.InStages}
	l.weights = map[pipeline.Step]int{{Phase: pipeline.FirstScenarios}: first.Runs(), {Phase: pipeline.Scenarios}: others.Runs()}
	for phase, weight := range usualWeights {
		locks := t.Plan.Whole
		switch phase {
		case pipeline.Sweep:
			locks = t.Plan.Sweep
		case pipeline.Thresholds:
			locks = t.LocksMeasuredForThresholds()
		}
		for _, lock := range locks {
			l.weights[pipeline.Step{Phase: phase, Lock: lock}] = weight
		}
	}
	for _, weight := range l.weights {
		l.total += weight
	}
	return l
}

func (l *progressLine) View(step pipeline.Step) pipeline.View {
	weight, reached := l.weights[step], 0
	if weight == l.total { // the only step
		return pipeline.View{Found: l.found, Progress: l.show}
	}
	name := string(step.Phase)
	if l.namesLocks && step.Lock != "" {
		name += " of " + step.Lock
	}
	return pipeline.View{Found: l.found, Progress: func(p runner.Progress) {
		share := float64(p.Ran) / float64(max(p.Runs, p.Ran, 1))
		reached = max(reached, int(share*float64(weight))) // a step may add runs to its plan
		l.show(runner.Progress{Phase: name, Runs: l.total, Ran: l.done + reached, Long: p.Long, Notice: p.Notice})
	}}
}

func (l *progressLine) Show(step pipeline.Step, run pipeline.RunFunc) (err error) {
	if step.Phase == pipeline.Probe && l.inStages {
		showWhile(l.show, string(step.Phase), func() { _, err = run(pipeline.View{}) })
		return err
	}
	_, err = run(l.View(step))
	l.done += l.weights[step]
	return err
}

// showWhile shows the name of a phase that comes before all runs, and so reports no progress itself.
func showWhile(show func(runner.Progress), phase string, do func()) {
	ended := make(chan struct{})
	var showing sync.WaitGroup
	showing.Go(func() {
		for {
			show(runner.Progress{Phase: phase})
			select {
			case <-ended:
				return
			case <-time.After(250 * time.Millisecond):
			}
		}
	})
	do()
	close(ended)
	showing.Wait()
}

// newProgress shows progress on standard error, on one line if that is a terminal.
func newProgress(e *env) func(runner.Progress) {
	switch {
	case e.flags.quiet:
		return func(runner.Progress) {}
	case e.onTerminal():
		return runner.Status(e.err, cmp.Or(reports.TerminalFor(e.err).Width, columns))
	}
	return runner.Lines(e.err)
}
