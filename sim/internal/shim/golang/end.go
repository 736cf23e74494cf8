package golang

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tetratelabs/wazero/sys"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// The CPU time after which a step counts as a busy loop.
const maxStep, maxLoading = 5 * time.Second, time.Minute

var errSpins = errors.New("busy loop")

// yielded ends a process that never waits.
func (p *Process) yielded(arguments) uint64 {
	now, limit := proc.CPUTime(), maxStep
	if !p.isLoaded {
		limit = maxLoading
	}
	const mostYields = 200_000 // Windows has no CPU time in a bubble
	if p.yields++; p.yields == 1 {
		p.busySince = now
	} else if now-p.busySince > limit || p.yields > mostYields {
		panic(errSpins)
	}
	return 0
}

var (
	crash = regexp.MustCompile(`(?m)^(panic|fatal error): .*`)
	// testsEnded matches the verdict of m.Run.
	testsEnded = regexp.MustCompile(`(?m)^(PASS|FAIL)$`)
	// yielder finds the caller of sched_yield in wazero's stack trace.
	yielder = regexp.MustCompile(`sched_yield.*\s+\.?([^(]+)`)
)

// explainEnd returns the last output of a process that has ended by itself. err is nil after an exit with 0.
func (p *Process) explainEnd(err error) wire.Output {
	unknown := func(reason string) wire.Output { return wire.Output{Do: wire.OutUnknown, Error: reason} }
	exit, hasExited := errors.AsType[*sys.ExitError](err)
	log := strings.TrimSpace(string(p.log))
	reason := crash.FindString(log)
	switch {
	case errors.Is(err, errSpins):
		if found := yielder.FindStringSubmatch(err.Error()); found != nil {
			p.program.spun = found[1]
		}
		return unknown("virtual time is stuck: " + p.program.spun + " runs in a loop that never waits; let the loop sleep, or use live mode")
	case strings.Contains(reason, "out of memory"):
		return unknown(fmt.Sprintf("a client needs more than %d MiB; import less of the project, or use live mode", maxMemory>>20))
	case reason != "":
		_, dump, _ := strings.Cut(log, reason)
		return wire.Output{Do: wire.OutDied, Error: stack.Scrub(reason) + p.startUpAdvice(dump), Stack: stack.Scrub(dump)}
	case err != nil && !hasExited:
		return unknown("the Go process failed: " + err.Error())
	case !p.isLoaded || !hasExited:
		const enough = 300
		out := unknown("the test must reach this call again in each process, but one ended earlier and printed: " + log[max(0, len(log)-enough):])
		if !testsEnded.MatchString(log) {
			out.Error, out.Stack = out.Error+p.startUpAdvice(p.sender.Stack), p.sender.Stack
			if hasExited {
				out.Exit = describeExit(exit)
			}
		}
		return out
	}
	return wire.Output{Do: wire.OutDied, Error: describeExit(exit), Exit: describeExit(exit), Stack: stack.Scrub(p.sender.Stack)}
}

func describeExit(exit *sys.ExitError) string {
	return fmt.Sprint("the process ended: exit status ", exit.ExitCode())
}

// startUpAdvice names the start-up code that has ended the process, given its stack. It returns "" if there is none.
func (p *Process) startUpAdvice(dump string) string {
	if p.isLoaded || p.machine.Restarted { // a restart may meet a fault
		return ""
	}
	const why = " ends a simulated process, which reaches no server but the simulated Redis; "
	frames := stack.Frames(dump)
	for _, f := range slices.Backward(frames) {
		if name := strings.TrimPrefix(f.Func, f.Package()); strings.HasPrefix(name+".", ".init.") {
			return "; the init of package " + f.Package() + why + `skip that step if runtime.GOOS == "wasip1", or do not import the package`
		}
	}
	if slices.ContainsFunc(frames, func(f stack.Frame) bool { return f.Func == "main.main" }) { // tests have other goroutines
		return "; TestMain" + why + `to skip its set-up, begin it with: if runtime.GOOS == "wasip1" { os.Exit(m.Run()) }`
	}
	return ""
}
