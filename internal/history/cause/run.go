package cause

import (
	"cmp"
	"math"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
)

type event = history.Event

// never is later than every event. Sums of a few times stay below the overflow.
const never = math.MaxInt64 / 2

// run holds the recent events of a history.
type run struct {
	h      history.Header
	logs   map[string]*journal // by process and by thread: its events, and those of its key; "" has the rest
	faults []*fault            // in the order of firing
	kept   int                 // events in all logs
	room   int                 // see [run.full]

	active    faults               // those that had not ended when the last fault fired
	timelines map[string]*timeline // see [run.timelineOf]

	horizon map[string]int64 // by log: its commands before this time are forgotten

	linked  bool                // its requests name their senders
	threads map[string][]string // see [history.Header.Threads]
	sawKey  bool
	spread  bool           // its requests go to several servers; a lock may use only the first of a scenario's
	seen    history.Traits // stands in for a probe

	slack int64 // the error of an event's time
	grace int64 // enough for a lock to ask Redis and tell its holder
}

// Window is how many events a run keeps before it forgets the older ones.
const Window = 100_000

func newRun(h history.Header) *run {
	return &run{
		h: h, logs: map[string]*journal{}, timelines: map[string]*timeline{}, horizon: map[string]int64{}, room: Window,
		threads: h.Threads(), slack: h.Slack(), grace: h.Grace(),
	}
}

func (r *run) add(e *event) {
	switch e.Kind {
	case history.Fired, history.Over, history.Occupied:
		r.addFault(e)
	case history.Command:
		r.linked = r.linked || e.Call != ""
		r.spread = r.spread || e.Server > 1
		r.meetStall(e)
	case history.Locked:
		r.sawKey = true
	case history.Renewed: // a repeated acquire may refresh its key, too
		r.seen.Renews = r.seen.Renews || r.h.Traits == nil && r.originOf(e).phase != asking
	case history.Noticed:
		r.seen.Signals = r.seen.Signals || e.Dur == 0
	}
	if e.Kind == history.Closed { // one thread closes the client of all
		r.record(history.Process(e.Client), e)
	} else {
		r.record(cmp.Or(e.Thread, e.Client), e)
	}
	if e.Owner != "" {
		r.record(e.Owner, e)
	}
}

// record adds an event to the logs of a thread and its process. An event that names only the process
// may concern any of its threads.
func (r *run) record(client string, e *event) {
	for _, name := range append([]string{client, history.Process(client)}, r.threads[client]...) {
		j := r.logs[name]
		if j == nil {
			j = &journal{}
			r.logs[name] = j
		}
		if j.log().newest() != e {
			j.events = append(j.events, e)
			r.kept++
		}
	}
}

// traits returns what the probe saw of the lock, or else what this history suggests.
func (r *run) traits() history.Traits {
	if r.h.Traits != nil {
		return *r.h.Traits
	}
	guess := r.seen
	guess.Renews = guess.Renews || !r.keyed()
	guess.Times = guess.Signals
	return guess
}

// keyed reports whether the history shows who has the key, and for how long.
func (r *run) keyed() bool { return r.sawKey && !r.h.Told }

// lease returns the lease that the lock means to take.
func (r *run) lease() int64 {
	own := r.traits().Lease
	belied := r.traits().Declared > 0 && r.tooShort(own)
	if own > int64(history.ShortestLease) && !r.tooLong(own) && !belied {
		return own
	}
	return r.h.Lease
}

func (r *run) logOf(client string) log { return r.logs[client].log() }

func (r *run) logOfProcess(client string) log { return r.logOf(history.Process(client)) }

// event finds an event by its Seq; nil if it is forgotten. An event that package infer has added shares
// its Seq with the next one.
func (r *run) event(seq int) *event {
	for name, j := range r.logs {
		if e := j.log().head(j.log().index(seq + 1)).newest(); e != nil && e.Seq == seq && name == history.Process(e.Client) {
			return e
		}
	}
	return nil
}

// latest returns the last event of any client that matches, up to a time.
func (r *run) latest(until int64, f filter) (found *event) {
	for _, j := range r.logs {
		if e := j.filtered(f).during(0, until).newest(); e != nil && (found == nil || e.Seq > found.Seq) {
			found = e
		}
	}
	return found
}

// latestBefore returns the last event of any client that matches, before another event.
func (r *run) latestBefore(next *event, f filter) (found *event) {
	for _, j := range r.logs {
		if e := j.filtered(f).before(next).newest(); e != nil && (found == nil || e.Seq > found.Seq) {
			found = e
		}
	}
	return found
}

// earliest returns the first event of any client that matches, after another event.
func (r *run) earliest(previous *event, f filter) (found *event) {
	for _, j := range r.logs {
		if e := j.filtered(f).after(previous).oldest(); e != nil && (found == nil || e.Seq < found.Seq) {
			found = e
		}
	}
	return found
}

// excerpt returns the events that prove a violation and its causes, in order.
func (r *run) excerpt(v *check.Violation) (events []event) {
	for _, seq := range v.Proof() {
		if e := r.event(seq); e != nil {
			events = append(events, *e)
		}
	}
	return events
}

// server is what sentences call the lock's server.
func (r *run) server() string { return r.h.ServerName() }
