package probe

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// SharedState is the reason why a lock for which [SharesState] is true cannot be judged in virtual time.
const SharedState = "clients with separate Redis servers affect each other, so they share state, as in a package variable; " +
	"keep that state in the lock that New returns, or use live mode, where each client is a process"

// SharedLibrary is [SharedState] for a Java lock.
const SharedLibrary = "clients with separate Redis servers affect each other, so they share state in a static field of the JDK or of a large library; " +
	"keep that state in a class of your own, or run the lock as a worker"

// SharesState reports whether a client notices another that uses other Redis servers. A process could not.
// t is the result of [Run], or nil. State may outlive a run, so call it in a new process.
func SharesState(s strategy.Strategy, t *history.Traits, play func(engine.Job) engine.Outcome) bool {
	p := fittedProber(s, t, play)
	soon, long := min(p.lease/20, time.Second), 3*p.lease
	late := func(client string, by time.Duration) string {
		return fmt.Sprintf("hang: {client: %s, at: 0s, for: %v}", client, by)
	}
	cutOff := func(client string) string {
		return fmt.Sprintf("partition: {client: %s, at: 0s, for: %v}", client, time.Minute)
	}
	return slices.ContainsFunc([]meeting{
		{work: long, faultOfA: cutOff("A")},                            // B leads, and A cannot
		{work: long, faultOfA: late("A", long/2)},                      // B holds its lock, and releases it before A
		{work: p.lease / 4, faultOfB: late("B", soon)},                 // B asks while A holds its lock
		{work: soon, faultOfA: late("A", soon), faultOfB: cutOff("B")}, // A asks during a try of B
	}, func(m meeting) bool { return m.changesA(p, play) })
}

// meeting is a run in which client A might notice client B.
type meeting struct {
	work               time.Duration
	faultOfA, faultOfB string // each may be empty
}

// changesA reports whether A never does beside B what it does alone, or B has left state that changes A for
// good. Before it says so, it tries many seeds, because a lock may have random delays.
func (m meeting) changesA(p prober, play func(engine.Job) engine.Outcome) bool {
	const seeds = 30
	var seed uint64
	p.play = func(j engine.Job) engine.Outcome {
		seed++
		j.Seed, j.Apart, j.RestTrial = seed, true, engine.RestTrial{}
		return play(j)
	}
	alone := func() string { return stepsOfA(m.run(p, 1, m.faultOfA)) }
	before := []string{alone(), alone()} // the second shows what A leaves for itself, such as a script's digest
	var beside, after []string
	for range seeds {
		both := m.run(p, 2, m.faultOfA, m.faultOfB)
		cutShort := slices.ContainsFunc(both.Report.Findings, func(f check.Finding) bool { return check.OfSurroundings(f.Class) })
		if beside = append(beside, stepsOfA(both)); cutShort || haveCommon(beside, before) {
			return false
		}
	}
	for range seeds {
		after = append(after, alone())
	}
	return !haveCommon(after, beside) || !haveCommon(after, before)
}

func haveCommon(a, b []string) bool {
	return slices.ContainsFunc(a, func(steps string) bool { return slices.Contains(b, steps) })
}

func (m meeting) run(p prober, clients int, faults ...string) engine.Outcome {
	keys := fmt.Sprintf("clients: %d\nsections: 1\nwork: %v\nwait: %v\nlimit: %v\nclient: {attempts: 1}",
		clients, m.work, min(p.lease, 20*time.Second), 6*p.lease+time.Minute)
	if faults = slices.DeleteFunc(faults, func(f string) bool { return f == "" }); len(faults) > 0 {
		keys += "\nfaults: [" + strings.Join(faults, ", ") + "]"
	}
	return p.run(keys)
}

// stepsOfA lists what happens to A and its key. It leaves out what chance decides.
func stepsOfA(out engine.Outcome) string {
	var steps []string
	var asked int64
	for _, e := range out.Events {
		if e.Client != "A" {
			continue
		}
		// Which of its requests still arrive is a race between its timers, and B's constructor shifts those.
		if e.Kind == history.GaveUp {
			break
		}
		switch e.Kind {
		case history.Waiting:
			asked = e.At
		case history.Acquired:
			magnitude := bits.Len64(uint64(time.Duration(e.At-asked) / time.Second))
			steps = append(steps, fmt.Sprint(e.Kind, magnitude))
		case history.Released:
			steps = append(steps, fmt.Sprint(e.Kind, e.Succeeded()))
		case history.Refused, history.Locked, history.Renewed, history.Unlocked, history.Noticed:
			steps = append(steps, string(e.Kind))
		}
	}
	return strings.Join(slices.Compact(steps), " ")
}
