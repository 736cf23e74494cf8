// Package cli is simrun's command line, for simrun itself and for programs that
// bring their own lock through package sim.
//
// Goals: flags in, exit code out; every mistake in the arguments is found before
// anything runs and reported in one line with its remedy.
// Non-goals: running seeds (package runner), judging (package check), drawing
// (package reports).
package cli

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

// Main runs simrun with the arguments that follow the program's name, and
// returns the code to exit with. Every strategy must be registered. In a process
// that simrun started, such as a live client, Main does not return.
func Main(args []string, stdout, stderr io.Writer) int {
	code, err := dispatch(args, stdout, stderr)
	if err == nil {
		return code
	}
	fmt.Fprintf(stderr, "simrun: %s\n", text.OneLine(err.Error()))
	return exitCode(err)
}

// serve does not return in a process that simrun has started.
func serve(args []string) {
	switch {
	case pool.IsChild():
		pool.Child()
	case worker.Is():
		worker.Run()
	case redisserver.IsHost(args):
		redisserver.RunHost()
	}
}

func dispatch(args []string, stdout, stderr io.Writer) (int, error) {
	locks := lockFiles{}
	defer locks.forget()
	if err := locks.inherit(); err != nil {
		return 0, err
	}
	serve(args)
	if len(args) > 0 && args[0] == completeCommand { // before the flags, because the line is unfinished
		return printCandidates(stdout, args[1:])
	}
	mayMove := false
	if len(args) > 0 && args[0] == launchCommand {
		var err error
		if args, mayMove, err = beginLaunched(args[1:]); err != nil {
			return 0, err
		}
	}
	f, rest, err := parseFlags(args)
	if err != nil {
		return 0, err
	}
	e := &env{out: stdout, err: stderr, flags: f, locks: locks, began: time.Now(), args: rest, mayMove: mayMove}
	switch {
	case len(args) == 0:
		return 0, usagef("nothing to do; try %[1]s expiry, %[1]s list or %[1]s help", program())
	case f.help:
		return printHelp(e)
	case f.version:
		return printVersion(e)
	}
	v, rest, err := chooseVerb(rest)
	if err != nil {
		return 0, err
	}
	rest = f.takeLocks(v.name, rest)
	if err := mergeRepeated(e, v.name); err != nil {
		return 0, err
	}
	if e.args, err = f.takeScenarios(v.name, rest); err != nil {
		return 0, err
	}
	defer defaultsForWorker(f)()
	if err := f.check(v.name); err != nil {
		return 0, err
	}
	e.warnIgnoredInAnyVerb(v.name)
	e.unregister = func() {}
	defer func() { e.unregister() }()
	if err := e.readLocks(v.name); err != nil {
		return 0, err
	}
	code, err := v.run(e)
	closeDir(e, err)
	return code, err
}

// readLocks reads the files of -strategy. A test's progress begins here, because an adapter may need a build.
func (e *env) readLocks(verb string) (err error) {
	if verb != verbTest {
		return e.locks.read(e.flags.strategy, e.err)
	}
	var warnings strings.Builder
	show := newProgress(e)
	showWhile(show, "build", func() { err = e.locks.read(e.flags.strategy, &warnings) })
	show(runner.Progress{Done: true})
	fmt.Fprint(e.err, warnings.String())
	return err
}
