package cli

import (
	"cmp"

	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// progressLine is the [pipeline.Display] of the command line.
type progressLine struct {
	e     *env
	found func(results.Defect) // may be nil
}

func (l progressLine) View(step pipeline.Step) pipeline.View {
	show := newProgress(l.e)
	return pipeline.View{Found: l.found, Progress: func(p runner.Progress) {
		if step.Lock != "" {
			p.Phase = string(step.Phase) + " of " + step.Lock
		}
		show(p)
	}}
}

func (l progressLine) Show(step pipeline.Step, run pipeline.RunFunc) error {
	_, err := run(l.View(step))
	return err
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
