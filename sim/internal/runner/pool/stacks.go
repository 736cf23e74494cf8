package pool

import (
	"cmp"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
)

// Classes of findings.
const (
	classLeak    = "leak"
	classPanic   = "panic"
	classRubbish = "rubbish"
)

// classify explains from a goroutine dump why virtual time stands still. Either a goroutine in the
// bubble spins, or one waits for something that the bubble cannot see, usually a mutex.
func classify(dump string) check.Finding {
	var spinning, waiters, others []stack.Goroutine
	all := stack.Parse(dump)
	for _, g := range all {
		switch {
		case g.Bubble == "":
		case runs(g):
			spinning = append(spinning, g)
		case awaitsMutex(g):
			waiters = append(waiters, g)
		default:
			others = append(others, g)
		}
	}
	outside := slices.DeleteFunc(slices.Clone(others), func(g stack.Goroutine) bool { return g.Durable })
	switch {
	case len(all) == 0:
		return blame(check.StuckTime, "the process fell silent and was killed; it left no stacks", nil)
	case slices.ContainsFunc(all, storesHistory):
		return ownStall(slices.DeleteFunc(all, func(g stack.Goroutine) bool { return !storesHistory(g) }))
	case onlySimrun(spinning):
		return ownStall(spinning)
	case slices.ContainsFunc(spinning, yields):
		return waitsByYielding(spinning)
	case len(spinning) > 0:
		return blame(verdict.Spin, "a goroutine spins: it ran without a pause while virtual time stood still", spinning)
	case onlySimrun(waiters) && !slices.ContainsFunc(others, calledByRedis):
		return ownStall(slices.Concat(waiters, others))
	case len(waiters) > 0:
		return heldAcrossIO(waiters, others)
	case onlySimrun(outside):
		return ownStall(outside)
	case len(outside) > 0:
		return waitsOutside(outside)
	}
	return check.Finding{Class: check.StuckTime, Detail: "virtual time is stuck, and no goroutine shows why", Stack: stack.Scrub(dump)}
}

// runs reports whether a goroutine needs only a core. A loop that allocates assists the collector.
func runs(g stack.Goroutine) bool {
	return g.State == "running" || g.State == "runnable" || strings.HasPrefix(g.State, "GC ")
}

func yields(g stack.Goroutine) bool { return g.Calls(runtime.Gosched) }

// waitsByYielding explains a loop that waits for another goroutine. In real time, that may take only a round trip.
func waitsByYielding(all []stack.Goroutine) check.Finding {
	_, name := firstWaiter(all)
	f := blame(check.StuckTime, "virtual time is stuck: "+name+" waits in a loop with runtime.Gosched; if that is in Close, leave out Close; otherwise use live mode", all)
	f.Code = check.Yields
	return f
}

func blame(class, detail string, goroutines []stack.Goroutine) check.Finding {
	var texts []string
	for _, g := range goroutines {
		texts = append(texts, g.Text)
	}
	return check.Finding{Class: class, Detail: detail, Stack: stack.Scrub(strings.Join(texts, "\n\n"))}
}

// waitsOutside blames goroutines that wait for something which their run has not made.
func waitsOutside(all []stack.Goroutine) check.Finding {
	if f, found := keptAlive(all...); found {
		return f
	}
	g, name := firstWaiter(all)
	what := "something outside the simulation, such as a file or a socket; try this lock in live mode"
	switch {
	case g.State == "select", strings.HasPrefix(g.State, "chan "):
		what = "a channel or a timer that was made outside the run, as in a package variable; make the channel in New"
	case strings.HasPrefix(g.State, "sync.WaitGroup"):
		what = "a WaitGroup that lives outside the run, as in a package variable; make it in New"
	}
	return blame(check.StuckTime, "virtual time is stuck: "+name+" waits for "+what, all)
}

// lineOf returns the line of the lock at which a goroutine waits, or "".
func lineOf(g stack.Goroutine) string {
	return g.Site(nil).Place("").Line
}

// firstWaiter returns the goroutine with the first line, whatever their order in the dump, and names it.
func firstWaiter(all []stack.Goroutine) (first stack.Goroutine, name string) {
	first = all[0]
	for _, g := range all {
		if line := lineOf(g); line != "" && (name == "" || line < name) {
			first, name = g, line
		}
	}
	return first, cmp.Or(name, "a goroutine")
}

// MutexHeld begins the finding for a goroutine that waits for a mutex.
const MutexHeld = "virtual time is stuck: a mutex is held across I/O"

func awaitsMutex(g stack.Goroutine) bool {
	return strings.HasPrefix(g.State, "sync.Mutex") || strings.HasPrefix(g.State, "sync.RWMutex") || g.State == "semacquire"
}

// deadlocked reports whether a goroutine of the bubble waits for a mutex, while all others wait for
// virtual time. The first goroutine of the dump is the caller.
func deadlocked(dump string) bool {
	waits := false
	for i, g := range stack.Parse(dump) {
		switch {
		case g.Bubble == "":
			if i > 0 && g.State == "runnable" { // it may hold the mutex
				return false
			}
		case awaitsMutex(g):
			waits = true
		case !g.Durable:
			return false
		}
	}
	return waits
}

// heldAcrossIO blames the holder of the mutex that blocks the waiters.
func heldAcrossIO(waiters, others []stack.Goroutine) check.Finding {
	found, call := holders(waiters, others)
	_, name := firstWaiter(waiters)
	detail, remedy := MutexHeld, "; "+name+" waits for it; unlock it before the I/O, or use live mode"
	holder := path.Base(call.Func) // a summary is cut at 240 characters
	if call.Owner() == stack.Redis {
		holder, remedy = call.Func, ": go-redis froze the run, and not the lock's own code; try this lock in live mode"
	}
	if len(found) > 0 {
		detail += " or a sleep, most likely in " + holder
	}
	f := blame(check.StuckTime, detail+remedy, append(found, waiters...))
	f.Code = check.MutexHeld
	return f
}

var crashRE = regexp.MustCompile(`(?m)^(panic: |fatal error: |runtime: |SIGQUIT: |SIG[A-Z]+: |unexpected fault address)`)

// crashAfterRE finds a crash that follows an unfinished line of the lock's output.
var crashAfterRE = regexp.MustCompile(`(?:panic|fatal error): .*\n+(?:\[signal .*\n+)?goroutine [0-9]+`)

// endedBy describes the end of a child whose output gives no reason.
func endedBy(status string) string { return "the process ended: " + status }

// crash explains how a child died from its standard error and its exit status.
func crash(stderr, exit string) check.Finding {
	at := crashRE.FindStringIndex(stderr)
	if at == nil {
		at = crashAfterRE.FindStringIndex(stderr)
	}
	if at == nil {
		how := endedBy(exit)
		if strings.Contains(stderr, "WARNING: DATA RACE") {
			how = "the race detector found a data race"
		}
		return check.Finding{Class: classPanic, Detail: how, Stack: stack.Scrub(stderr)}
	}
	dump := stderr[at[0]:]
	first, _, _ := strings.Cut(dump, "\n")
	var culprit stack.Frame
	goroutines := stack.Parse(dump)
	if len(goroutines) > 0 {
		culprit = goroutines[0].Culprit()
	}
	// No single goroutine causes a deadlock or most other fatal errors.
	byOne := strings.HasPrefix(first, "panic: ") && !strings.HasPrefix(first, "panic: deadlock: ") ||
		strings.HasPrefix(first, "fatal error: concurrent map")
	f := check.Finding{Class: classPanic, Detail: stack.Scrub(first), Stack: stack.Scrub(dump)}
	switch owner := culprit.Owner(); {
	case strings.Contains(first, "out of memory"):
		f.Class, f.Stack = check.Memory, ""
	case strings.HasPrefix(culprit.Func, "github.com/alicebob/miniredis/"): // it panics at some malformed commands
		f.Class = check.Crashed
	case byOne && (owner == stack.Simrun || owner == stack.Bundled):
		f.Class = check.Internal
		f.Detail = "simrun itself crashed, which is not the lock's fault: please report it with its stack: " + f.Detail
	case strings.Contains(first, "synctest") && strings.Contains(first, "from outside bubble"):
		if alive, found := keptAlive(goroutines[:min(len(goroutines), 1)]...); found {
			return alive
		}
		f.Code = check.OutsideBubble
		f.Detail += ": the lock uses something made outside its run, such as its own Redis client or connection, or a goroutine that init has started; use Env.Redis, or dial with Env.Redis.Options().Dialer"
	}
	f.Detail = limits.Shorten(f.Detail, limits.Sentence)
	return f
}
