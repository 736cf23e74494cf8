package probe

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file probes how a waiter polls, to find out whether it may rest; see [engine.Rests].

const (
	// longestPause is the longest pause of a steady waiter. A slower one sends few requests anyway.
	longestPause = 2 * time.Second
	// probedPolls is about how many true polls a probe run watches.
	probedPolls = 1500
	// probedRest is the length of a rest in a probe run. Most timeouts of a minute or more are multiples of it.
	probedRest = 30 * time.Second
)

// pollingTime returns how long a waiter takes for probedPolls requests, at the rate of a calm run's rival.
func pollingTime(calm sighting) time.Duration {
	const shortest = 5 * time.Second
	polls := 0
	for _, e := range calm.run.Events {
		if e.Client != calm.holder && isPoll(e) && time.Duration(e.At) < probeWait {
			polls++
		}
	}
	return max(probeWait*probedPolls/time.Duration(max(polls, 1)), shortest).Round(time.Second)
}

func isPoll(e history.Event) bool {
	return e.Kind == history.Command && !history.Housekeeping(e.Detail)
}

// watchWaiter sets the traits GivesUp, Pause, Patient and Polls. It watches a short wait with true polls, and
// a long one with rests.
func (p prober) watchWaiter(t *history.Traits) {
	wait, long := min(p.pollingTime, p.longWait(t)), p.longWait(t)
	polled := p.waitForTakenKey(wait, t.Endless, nil)
	if wait < long && polled.pause > longestPause { // it backs off, so the long wait has few polls too
		wait, polled = long, p.waitForTakenKey(long, t.Endless, nil)
	}
	if polled.polls == 0 {
		return
	}
	if polled.took < wait-longestPause && !t.Tries {
		t.GivesUp = polled.timeout()
	}
	if t.Polls.Line = polled.line; polled.pause > longestPause {
		return
	}
	if t.Pause = int64(engine.RetryPause); t.Tries {
		return
	}
	t.Pause, t.Polls.Gap = int64(polled.pause), int64(polled.took)/int64(polled.polls)
	if t.GivesUp == 0 {
		p.soFar(*t)
		p.watchRests(t, polled)
	}
}

// longWait is the longest acquire in which a waiter will rest. Those of an eager one do not grow with the lease.
func (p prober) longWait(t *history.Traits) time.Duration {
	if t.Eager {
		return engine.LongWait(history.UsualLease)
	}
	return engine.LongWait(p.lease)
}

// watchRests finds out what rests do to an acquire that has outlasted the short wait.
func (p prober) watchRests(t *history.Traits, polled futileWait) {
	wait := p.longWait(t)
	resting := &history.Traits{Pause: t.Pause, Patient: true, Database: p.database}
	resting.Polls = history.Polls{Gap: t.Polls.Gap, Forever: true}
	rested := p.waitForTakenKey(wait, t.Endless, resting)
	// A lock with a timeout for each try sends a request during a rest, or fails. One that times its tries pauses longer.
	const otherMoments = 3 // the fault, the end of the lease, and the deadline
	unnoticed := rested.rests > 0 && rested.rests <= int(rested.took/probedRest)+otherMoments && rested.pause <= longestPause
	switch onTime := (rested.took - wait).Abs() <= longestPause; {
	case rested.polls == 0:
	case onTime:
		t.Patient = unnoticed
	case rested.refused && rested.took > wait: // it follows its caller, but is late
	case polled.refused && t.Overdue > 0:
		t.GivesUp = polled.timeout()
	case !rested.refused:
		t.Polls.Counted, t.Polls.Forever = polled.refused, !polled.refused
		t.Patient = unnoticed && t.Polls.Forever
	case unnoticed && rested.rests > 1 && rested.took > polled.took:
		t.GivesUp = rested.timeout()
	}
}

// futileWait is what an acquire does while the key stays taken.
type futileWait struct {
	refused bool
	took    time.Duration
	polls   int
	line    string
	pause   time.Duration // the longest in which it neither rested nor sent a request
	rests   int
}

func (w futileWait) timeout() int64 { return int64(w.took.Round(100 * time.Millisecond)) }

// waitForTakenKey lets a client wait for the key of a dead holder. If the key would expire, a wrong clock of Redis
// keeps it alive. A crash ends an acquire that takes twice its time.
func (p prober) waitForTakenKey(wait time.Duration, endless bool, t *history.Traits) (w futileWait) {
	p.traits = t
	faults := fmt.Sprintf("{crash: {on: entered}}, {crash: {client: all, at: %v}}", 2*wait)
	if !endless {
		faults += fmt.Sprintf(", {clock-jump: {by: -%v, on: crashed}}", 3*wait)
	}
	out := p.run(fmt.Sprintf("clients: 2\nsections: 1\nwork: 1s\nwait: %v\nlimit: %v\nclient: {attempts: 1}\nfaults: [%s]", wait, 3*wait, faults))
	entry := slices.IndexFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Entered })
	if entry < 0 || len(out.Report.Findings) > 0 {
		return w
	}
	var asked, latest int64
	for _, e := range out.Events {
		switch ends := e.Kind == history.Refused || e.Kind == history.Crashed; {
		case e.Client == out.Events[entry].Client:
		case e.Kind == history.Acquired:
			return futileWait{}
		case e.Kind == history.Rested:
			w.rests, latest = w.rests+1, latest+e.Dur
		case e.Kind == history.Waiting:
			asked = e.At
		case ends:
			w.refused, w.took, w.line = e.Kind == history.Refused, time.Duration(e.At-asked), out.PollLine
			w.pause = max(w.pause, time.Duration(e.At-latest))
			return w
		case isPoll(e):
			w.polls, w.pause, latest = w.polls+1, max(w.pause, time.Duration(e.At-latest)), e.At
		}
	}
	return futileWait{}
}

// watchEagerness sets the traits Eager, Pause and Polls if a waiter would send thousands of commands during one lease.
func (p prober) watchEagerness(t *history.Traits) {
	const (
		longest = engine.LongLease
		enough  = 2000
	)
	if p.lease <= longest {
		return
	}
	work := min(longest, p.pollingTime)
	calm, polls := p.watch(work, "clients: 2"), 0
	for _, e := range calm.run.Events {
		late := time.Duration(e.At) > work/2 && time.Duration(e.At) < work // a back-off has reached its limit
		if late && e.Kind == history.Command && e.Client != calm.holder {
			polls++
		}
	}
	if t.Eager = polls*int(p.lease/(work/2)) > enough; !t.Eager {
		return
	}
	if t.Pause, t.Polls.Line = int64(work/2)/int64(polls), calm.run.PollLine; !t.Tries {
		t.Polls.Gap = t.Pause
	}
}
