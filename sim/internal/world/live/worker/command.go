package worker

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/kballard/go-shellquote"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/secret"
)

// ErrCommand: the worker's command line cannot be run.
var ErrCommand = errors.New("worker cannot be started")

// Verb is the argument that makes a program with registered strategies serve as
// a worker.
const Verb = "__simrun-worker"

// Is reports whether this process was started as a worker.
func Is() bool { return len(os.Args) == 2 && os.Args[1] == Verb }

// Command is a program that serves as a worker. It must stay in the process
// group it is started in.
type Command struct {
	Path string // as exec.Command takes it
	Args []string
	Env  []string // added to this program's environment
	Dir  string   // default: the current folder
	// Test means that the program is a test binary that calls [RunInTest].
	Test bool
}

// Self is this program, started again with [Verb]. One thread for Go code is
// enough for a lock, and leaves the cores to the other clients.
func Self() (Command, error) {
	exe, err := os.Executable()
	if err != nil {
		return Command{}, fmt.Errorf("%w: finding this program: %w", ErrCommand, err)
	}
	return Command{Path: exe, Args: []string{Verb}, Env: goEnv}, nil
}

var goEnv = []string{"GOMAXPROCS=1", "GOTRACEBACK=single"}

// OfTest is a test binary, started by cmd, that calls [RunInTest].
func OfTest(cmd *exec.Cmd) Command {
	return Command{Path: cmd.Path, Args: cmd.Args[1:], Env: slices.Concat(cmd.Env, goEnv), Dir: cmd.Dir, Test: true}
}

// IsSelf reports whether the command is [Self] or [OfTest].
func (c Command) IsSelf() bool { return c.Test || len(c.Args) == 1 && c.Args[0] == Verb }

// String is the command line without quotes.
func (c Command) String() string {
	return strings.Join(append([]string{c.Path}, secret.MaskArguments(c.Args)...), " ")
}

// Check starts the program and kills it at once, to see whether the system can run it. It fails
// with [ErrCommand] or [proc.ErrUnsupported].
func (c Command) Check() error {
	if _, err := exec.LookPath(c.Path); err != nil {
		return fmt.Errorf("%w: %w; name a program, in $PATH or by its path", ErrCommand, err)
	}
	trial, err := c.launch(context.Background(), proc.Options{})
	if err != nil {
		return err
	}
	_, _ = trial.Kill() // fails only if it has already ended
	return nil
}

func (c Command) launch(ctx context.Context, o proc.Options) (*proc.Child, error) {
	cmd := exec.Command(c.Path, c.Args...)
	cmd.Env, cmd.Dir = append(os.Environ(), c.Env...), c.Dir
	o.Memory = limits.Worker
	if c.IsSelf() {
		o.Memory, o.Pinged = limits.Process(), proc.HasGroups
	}
	child, err := proc.Start(ctx, cmd, o)
	if err != nil && !errors.Is(err, proc.ErrUnsupported) {
		err = fmt.Errorf("%w: %w; name a program, or a script whose first line is #! and its interpreter", ErrCommand, err)
	}
	return child, err
}

// ParseCommand splits a command line into words, with a shell's quotes and backslashes. It supports
// no other shell syntax: a pause must hit the program itself, not a shell.
func ParseCommand(line string) (Command, error) {
	words, err := shellquote.Split(line)
	if err != nil {
		return Command{}, fmt.Errorf("%w: %q ends inside a quote", ErrCommand, secret.Mask(line))
	}
	if len(words) == 0 || words[0] == "" {
		return Command{}, fmt.Errorf("%w: %q names no program", ErrCommand, secret.Mask(line))
	}
	return Command{Path: words[0], Args: words[1:]}, nil
}
