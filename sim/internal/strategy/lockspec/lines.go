package lockspec

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
)

// Line implements [stack.Interpreter]. It returns the line of the step that a goroutine was running.
func (l *locker) Line(g stack.Goroutine, command string) string {
	var line int
	switch h := new(lease); {
	case g.Calls(h.remove):
		line = lineOf(l.release, command)
	case g.Calls(h.keep):
		line = lineOf(l.renew, command)
	case g.Calls(l.TryAcquire):
		line = lineOf(l.acquire, command)
	case g.Calls(l.Acquire):
		line = cmp.Or(l.lines["retry"], l.lines["acquire"])
	}
	if line == 0 {
		return ""
	}
	return fmt.Sprint(l.file, ":", line)
}

// lineOf returns the line of the first step that sends a command, or else that of the first step.
func lineOf(steps []step, command string) int {
	i := slices.IndexFunc(steps, func(s step) bool {
		return s.words != nil && strings.EqualFold(s.command(values{})[0], command)
	})
	if len(steps) == 0 {
		return 0
	}
	return steps[max(i, 0)].line
}
