package proc

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"syscall"
)

// Errors for errors.Is.
var (
	ErrUnsupported = errors.New("stopping a process needs a Unix system")
	ErrDied        = errors.New("process died")       // matches every [ExitError]
	ErrKilled      = errors.New("process was killed") // matches an [ExitError] with Killed
	ErrReaper      = errors.New("reaper died")
)

// ExitError says how a process ended.
type ExitError struct {
	Pid    int
	Status string         // such as "exit status 7" or "killed by signal 9"
	Code   int            // its exit code, or -1 after a signal
	Signal syscall.Signal // that ended it, or 0
	Killed bool           // by this program
	Grown  int64          // the memory limit in bytes, if the process was killed for exceeding it
	Log    string         // the end of its output
}

// Error includes the status and the most informative line of the log.
func (e *ExitError) Error() string {
	text := fmt.Sprintf("pid %d: %s", e.Pid, e.Status)
	if line := causeLine(e.Log); line != "" {
		text += fmt.Sprintf("; its last words: %.200s", line)
	}
	return text
}

// Is makes an ExitError match [ErrDied] and, if it was killed, [ErrKilled].
func (e *ExitError) Is(target error) bool {
	return target == ErrDied || target == ErrKilled && e.Killed
}

// Outside reports whether somebody else ended the process with SIGKILL or SIGTERM: a user,
// or a system that ran out of memory.
func (e *ExitError) Outside() bool {
	return !e.Killed && (e.Signal == syscall.SIGKILL || e.Signal == syscall.SIGTERM)
}

// IsGoExit reports whether a Go program has ended by os.Exit, given that it is one. The runtime ends a panic or a fatal
// error with the status 2, and the race detector has 66. The log cannot decide, because the trace may be missing from it.
func (e *ExitError) IsGoExit() bool {
	return !e.Killed && e.Signal == 0 && e.Code != 2 && e.Code != 66
}

// causeLine returns the line that says why a process ended: Go's first panic, or else the last
// error, or else the last line. Earlier errors were probably logged and survived.
func causeLine(log string) string {
	var lastError, last string
	traceback := false // Python names the exception after the indented calls
	for raw := range strings.Lines(log) {
		line := strings.TrimSpace(raw)
		last = cmp.Or(line, last)
		switch {
		case strings.HasPrefix(line, "panic:"), strings.HasPrefix(line, "fatal error:"):
			return line
		case line == "" || !strings.HasPrefix(raw, line): // calls and quoted code are indented
		case strings.HasPrefix(line, "Traceback ("):
			traceback = true
		case traceback, namesError.MatchString(line):
			lastError, traceback = line, false
		}
	}
	return cmp.Or(lastError, last)
}

// namesError also matches Node's "Error [CODE]: ...".
var namesError = regexp.MustCompile(`Exception|Error( \[\w+\])?:`)
