package pipeline

import (
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Display shows the progress of a test.
type Display interface {
	// View says how a step reports while it runs.
	View(Step) View
	// Show calls run, and shows its outcome. It may leave the step out, as go test does for -run. An error ends the test.
	Show(step Step, run RunFunc) error
}

// RunFunc runs one step, and returns its results.
type RunFunc func(View) (results.Results, error)

// Step is the part of a phase that a [Display] shows as one unit.
type Step struct {
	Phase    Phase
	Lock     string // empty if the step has all locks of the plan
	Scenario string // empty unless the step is a single scenario
}

// Phase names a phase of [Test.Run] for the user.
type Phase string

// The phases.
const (
	Probe          Phase = "probe"
	FirstScenarios Phase = "first scenarios"
	Scenarios      Phase = "scenarios"
	DeclaredWork   Phase = "declared work"
	Sweep          Phase = "sweep"
	Guarantee      Phase = "guarantee"
	Thresholds     Phase = "thresholds"
	Comparison     Phase = "comparison"
)

// View has the fields of [runner.Options] that differ from step to step. Each may be nil.
type View struct {
	Progress func(runner.Progress)
	Found    func(results.Defect)
	Replay   func(in runner.Input, lock, flag string, n uint64) string
}

func (t *Test) show(step Step, run RunFunc) error {
	if t.Display != nil {
		return t.Display.Show(step, run)
	}
	_, err := run(View{})
	return err
}

func (t *Test) optionsFor(v View) runner.Options {
	o := t.Options
	o.Progress, o.Found, o.Replay = v.Progress, v.Found, v.Replay
	return o
}
