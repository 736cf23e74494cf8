package lockspec

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/text"
)

const (
	childEnv   = "SIMRUN_DRY_RUN"  // holds the lock file in the child
	reportMark = "simrun-dry-run " // sets the child's reports apart from what other packages print
)

// The child is this program again. It may be a user's test, whose main function simrun cannot
// change, so the child does its work before main begins.
func init() {
	if src, isChild := os.LookupEnv(childEnv); isChild {
		serve([]byte(src))
		os.Exit(0)
	}
}

// report is a line from the child: one before each step, and one at the end.
type report struct {
	Line    int
	Done    bool
	Notes   Notes
	Mistake *Error
}

func serve(src []byte) {
	send := func(r report) {
		line, _ := json.Marshal(r) // it has only numbers and texts
		fmt.Printf("\n%s%s\n", reportMark, line)
	}
	// The parent keeps the time. This deadline ends a child whose parent was killed.
	notes, err := dryRun(src, time.Now().Add(30*limits.Script), func(line int) { send(report{Line: line}) })
	mistake, placed := errors.AsType[*Error](err)
	if err != nil && !placed {
		mistake = errorAt(1, "%v", err)
	}
	send(report{Done: true, Notes: notes, Mistake: mistake})
}

// stall is how long a dry run may take. Tests shorten it.
var stall = limits.Script

// Check does a [DryRun] in a child process, with the bounds on time and memory of any run. It
// returns the warnings. A mistake in the text is an [*Error].
func Check(name string, src []byte) ([]*Error, error) {
	if _, err := Parse(name, src); err != nil {
		return nil, err
	}
	exit, err := runChild(text.Decode(src))
	if err != nil {
		return nil, fmt.Errorf("trying %s: %w", name, err)
	}
	var last report
	for line := range strings.Lines(exit.Log) {
		if body, ours := strings.CutPrefix(line, reportMark); ours {
			_ = json.Unmarshal([]byte(body), &last) // a killed child may leave half a line
		}
	}
	switch {
	case last.Done:
	case exit.Grown > 0 || strings.Contains(exit.Log, "out of memory"):
		last.Mistake = errorAt(last.Line, "this step needs more than %d MiB of memory; does a loop never end?", limits.Process()>>20)
	case exit.Killed && last.Line > 0:
		last.Mistake = errorAt(last.Line, endless)
	default:
		return nil, fmt.Errorf("trying %s: %w", name, exit)
	}
	if last.Mistake != nil {
		last.Mistake.File = name
		return nil, last.Mistake
	}
	for _, w := range last.Notes.Warnings {
		w.File = name
	}
	return last.Notes.Warnings, nil
}

func runChild(src []byte) (*proc.ExitError, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(program)
	cmd.Env = append(os.Environ(), childEnv+"="+string(src))
	child, err := proc.Start(context.Background(), cmd, proc.Options{SharesGroup: true, Memory: limits.Process(), Log: &proc.Log{Tail: limits.History}})
	if err != nil {
		return nil, err
	}
	const tick = 100 * time.Millisecond
	for watch, stalled := child.Stopwatch(), false; ; {
		select {
		case <-child.Done():
			exit := child.Exit()
			exit.Killed = stalled // Windows does not tell
			return exit, nil
		case <-time.After(tick):
			if stalled = watch.Tick(tick) > stall; stalled {
				child.End()
			}
		}
	}
}
