package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// This file probes how a waiter polls, to find out whether it may rest; see [Rests].

const (
	// longestPause is the longest pause of a steady waiter. A slower one sends few requests anyway.
	longestPause = 2 * time.Second
	// retryPause is the longest that a client pauses after a refusal; see [Actor.backoff].
	retryPause = 100 * time.Millisecond
)

// longWait is the longest acquire in which a waiter may rest.
func longWait(lease time.Duration) time.Duration { return max(15*time.Minute, 30*lease) }

// watchWaiter sets the traits GivesUp, Pause and Patient.
func (p prober) watchWaiter(t *history.Traits) {
	polls := p.waitForTakenKey(t.Endless, nil)
	if polls.refused && !polls.patient && !t.Tries && polls.took < longWait(p.lease) {
		t.GivesUp = int64(polls.took.Round(100 * time.Millisecond))
	}
	if !polls.refused || polls.pause > longestPause {
		return
	}
	if t.Pause = int64(max(polls.pause, retryPause)); !polls.patient {
		return
	}
	p.soFar(*t)
	// A lock with a timeout for each try notices a rest: it sends a request, or fails.
	const plannedMoments = 3 // the fault, the end of the lease, and the deadline
	rested := p.waitForTakenKey(t.Endless, &history.Traits{Pause: t.Pause, Patient: true, Database: p.database})
	t.Patient = rested.patient && rested.rests > 0 && rested.rests <= plannedMoments
}

// futileWait is what an acquire does while the key stays taken.
type futileWait struct {
	refused bool
	patient bool // it asked until its deadline
	took    time.Duration
	pause   time.Duration // the longest in which it sent no request
	rests   int
}

// waitForTakenKey lets a client wait for the key of a dead holder. If the key would expire, a wrong clock of Redis
// keeps it alive.
func (p prober) waitForTakenKey(endless bool, t *history.Traits) (w futileWait) {
	wait := longWait(p.lease)
	p.traits = t
	faults := "{crash: {on: entered}}"
	if !endless {
		faults += fmt.Sprintf(", {clock-jump: {by: -%v, on: crashed}}", 2*wait)
	}
	out := p.run(fmt.Sprintf("clients: 2\nsections: 1\nwork: 1s\nwait: %v\nlimit: %v\nclient: {attempts: 1}\nfaults: [%s]", wait, 2*wait, faults))
	end := slices.IndexFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Refused })
	if end < 0 || len(out.Report.Findings) > 0 {
		return w
	}
	refusal, latest := out.Events[end], int64(0)
	for _, e := range out.Events[:end+1] {
		switch {
		case e.Client != refusal.Client:
		case e.Kind == history.Rested:
			w.rests++
		case e.Kind == history.Waiting:
			w.took = time.Duration(refusal.At - e.At)
		case e.Kind == history.Refused, e.Kind == history.Command && !history.Housekeeping(e.Detail):
			w.pause, latest = max(w.pause, time.Duration(e.At-latest)), e.At
		}
	}
	w.refused, w.patient = true, (time.Duration(refusal.At)-wait).Abs() <= longestPause
	return w
}

// watchEagerness sets the traits Eager and Pause if a waiter would send thousands of commands during one lease.
func (p prober) watchEagerness(t *history.Traits) {
	const (
		work   = 2 * time.Minute
		enough = 2000
	)
	if p.lease <= work {
		return
	}
	calm, polls := p.watch(work, "clients: 2"), 0
	for _, e := range calm.run.Events {
		late := time.Duration(e.At) > work/2 && time.Duration(e.At) < work // a back-off has reached its limit
		if late && e.Kind == history.Command && e.Client != calm.holder {
			polls++
		}
	}
	if t.Eager = polls*int(p.lease/(work/2)) > enough; t.Eager {
		t.Pause = int64(work/2) / int64(polls)
	}
}
