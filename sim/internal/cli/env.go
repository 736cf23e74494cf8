package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/term"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/terminal"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// The exit codes, as in Jepsen.
const (
	ExitPass     = 0
	ExitFail     = 1
	ExitUnknown  = 2   // too little evidence, or interrupted
	ExitUsage    = 254 // bad arguments, a bad scenario or history file
	ExitInternal = 255 // the results cannot be written, or a bug in simrun itself
)

// usageError is a mistake in the arguments, or in a file that they name.
type usageError struct{ error }

func usagef(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }

// usageIf turns err into a usage error with a prefix if it is one of the kinds. Any other err,
// including nil, stays as it is.
func usageIf(err error, prefix string, kinds ...error) error {
	if slices.ContainsFunc(kinds, func(kind error) bool { return errors.Is(err, kind) }) {
		return usagef("%s%w", prefix, err)
	}
	return err
}

// checkKnown rejects the first word that is not valid. The parameter what names the kind of word in
// the error.
func checkKnown(what string, valid []string, words ...string) error {
	for _, word := range words {
		if !slices.Contains(valid, word) {
			return usagef("unknown %s %q; %s", what, word, text.Suggest(word, valid))
		}
	}
	return nil
}

// mapped returns a string for each item.
func mapped[T any](items []T, name func(T) string) (names []string) {
	for _, item := range items {
		names = append(names, name(item))
	}
	return names
}

// errInterrupted means that the interrupt came before the first run.
var errInterrupted = errors.New("interrupted before anything ran")

func exitCode(err error) int {
	if errors.Is(err, errInterrupted) {
		return ExitUnknown
	}
	if _, ok := errors.AsType[usageError](err); ok {
		return ExitUsage
	}
	return ExitInternal
}

func codeOf(v results.Verdict) int {
	switch v {
	case results.Pass:
		return ExitPass
	case results.Fail:
		return ExitFail
	}
	return ExitUnknown
}

// env is what a verb works with.
type env struct {
	locks    lockFiles
	out, err io.Writer
	flags    *flags
	began    time.Time
	args     []string // the arguments other than the verb and the flags
	warnings pool.Warnings
	folder   *store.Folder // see [openDir]
	mayMove  bool          // simrun itself has chosen -out, so another folder will do
	isTest   bool          // the command gives a verdict on scenarios
	isReplay bool          // of one seed

	ctx        context.Context // see [env.interruptible]
	unregister func()
}

// made records which program and command produced the results. The default verb is left out.
func (e *env) made(verb string) *results.Made {
	command := strings.TrimSuffix(program()+" "+verb, " "+verbRun)
	_, folder := stack.Repository()
	return &results.Made{Simrun: proc.Version(), Command: command + e.flags.arguments(false), Date: e.began.UTC().Format(time.RFC3339), Folder: folder}
}

// echoTime is how long a further SIGINT counts as a copy of the first signal.
const echoTime = 500 * time.Millisecond

// interruptible returns the context that ends at SIGINT, SIGTERM or SIGHUP. Under nohup it ignores
// SIGHUP. Before the first call a signal kills the process, which may be blocked on a pipe.
//
// timeout(1) signals a process and then its group, and a closing terminal does much the same.
// So a repeated signal must not cost the results: only a later Ctrl-C kills the process.
func (e *env) interruptible() context.Context {
	if e.ctx != nil {
		return e.ctx
	}
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		signals = append(signals, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), signals...)
	disarm := context.AfterFunc(ctx, func() {
		time.Sleep(echoTime)
		signal.Reset(os.Interrupt)
	})
	e.ctx, e.unregister = ctx, func() {
		if disarm() { // a duplicate of the signal may still arrive
			stop()
		}
	}
	return ctx
}

func (e *env) interrupted() bool { return e.ctx != nil && e.ctx.Err() != nil }

// onTerminal reports whether standard error is a terminal.
func (e *env) onTerminal() bool {
	f, ok := e.err.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// columns is the width of help, and of a terminal that does not report its own.
const columns = 80

// terminal returns the options for standard output. Output to a file or a pipe wraps too.
func (e *env) terminal() reports.TerminalOptions {
	o := reports.TerminalFor(e.out)
	o.Width = cmp.Or(o.Width, terminal.DefaultWidth)
	return o
}
