package reports

import (
	"io"
	"os"

	"golang.org/x/term"

	"github.com/lockchaos/simrun/internal/report/terminal"
	"github.com/lockchaos/simrun/reports/results"
)

// TerminalOptions says what to write for a terminal.
type TerminalOptions struct {
	Width   int    // columns; 0 means no limit
	Colour  bool   // ANSI colours
	Details bool   // add totals and all proofs, and show every scenario in full
	Dir     string // the result folder, which holds the histories; without it there are no steps
	Steps   bool   // begin with all steps of each lock's first violation
	Exit    bool   // the verdict is the program's exit code, and the last line names that code
}

// TerminalFor returns the options that suit w. Only a terminal has colours, and NO_COLOR and TERM=dumb
// turn them off. The width is that of the terminal, or else 0.
func TerminalFor(w io.Writer) TerminalOptions {
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) {
		return TerminalOptions{}
	}
	o := TerminalOptions{Colour: os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"}
	if w, _, err := term.GetSize(int(f.Fd())); err == nil && w > 0 {
		o.Width = w
	}
	return o
}

// Terminal writes results for people at a terminal. It says first whether the locks are
// safe, then what went wrong and how to fix it, and last why the run passes or
// fails. No line is wider than the width, except for what people copy: commands, code and the
// line that accepts defects.
func Terminal(w io.Writer, r Results, o TerminalOptions) error {
	return terminal.Results(w, r, terminal.Options(o))
}

// TerminalAgreement prints whether virtual and live runs agree. It lists the cells that
// disagree or vary, each with the reason. Dir is the result folder.
func TerminalAgreement(w io.Writer, dir string, a Agreement) error {
	return terminal.Agreement(w, dir, a)
}

// TerminalMargin prints the value at which each lock breaks.
func TerminalMargin(w io.Writer, m Margin, o TerminalOptions) error {
	return terminal.Margin(w, m, terminal.Options(o))
}

// TerminalDiff writes what changed since the named baseline.
func TerminalDiff(w io.Writer, baseline string, d results.Diff, o TerminalOptions) error {
	return terminal.Diff(w, baseline, d, terminal.Options(o))
}

// DiffMarkdown writes a diff of [results.Compare] for a pull request's comment: a summary, then a row for each
// changed cell. Cells that got worse come first.
func DiffMarkdown(w io.Writer, d results.Diff) error { return terminal.DiffMarkdown(w, d) }
