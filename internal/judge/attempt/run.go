package attempt

import (
	"math"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// Never is later than every event. Sums of a few times stay below the overflow.
const Never = math.MaxInt64 / 2

// Run holds the recent events of a history.
type Run struct {
	Header    history.Header
	logs      map[string]*journal // by process and by thread: its events, and those of its key; "" has the rest
	AllFaults Faults
	kept      int // events in all logs
	room      int // see [Run.Full]

	recent    Faults               // those that were active, or had just ended, when the last fault fired
	byFiring  map[int]Faults       // see [history.Event].Firing
	lastFault *Event               // the latest start or end of a fault
	timelines map[string]*timeline // see [Run.timelineOf]

	horizon map[string]int64 // by log: its commands before this time are forgotten

	Linked  bool                // its requests name their senders
	threads map[string][]string // see [history.Header.Threads]
	sawKey  bool
	Spread  bool           // its requests go to several servers; a lock may use only the first of a scenario's
	seen    history.Traits // stands in for a probe

	tracker  Tracker
	unlinked map[string]*Request // by process: its last request, if that names no sender
	votes    map[int]string      // by server: whose key it has
	granted  map[int]bool        // the tokens with which acquires have succeeded

	Slack int64 // the error of an event's time
	Grace int64 // enough for a lock to ask Redis and tell its holder
}

// Window is how many events a run keeps before it forgets the older ones.
const Window = 100_000

func newRun(h history.Header) *Run {
	r := &Run{
		Header: h, logs: map[string]*journal{}, timelines: map[string]*timeline{}, horizon: map[string]int64{}, room: Window,
		threads: h.Threads(), Slack: h.Slack(), Grace: h.Grace(),
		byFiring: map[int]Faults{}, unlinked: map[string]*Request{}, votes: map[int]string{}, granted: map[int]bool{},
	}
	r.tracker.run = r
	return r
}

// Traits returns what the probe saw of the lock, or else what this history suggests.
func (r *Run) Traits() history.Traits {
	if r.Header.Traits != nil {
		return *r.Header.Traits
	}
	guess := r.seen
	guess.Renews = guess.Renews || !r.Keyed()
	guess.Times = guess.Signals
	return guess
}

// Keyed reports whether the history shows who has the key, and for how long. Until the first grant, only the probe
// knows that it would: in an outage, all clients may enter without a key.
func (r *Run) Keyed() bool {
	wouldShowKey := r.Header.Traits != nil && r.Header.Traits.Keyed && !r.Header.BySections
	return (r.sawKey || wouldShowKey) && !r.Header.Told
}

// LeaseTime returns the lease that the lock means to take.
func (r *Run) LeaseTime() int64 {
	own := r.Traits().Lease
	belied := r.Traits().Declared > 0 && r.TooShort(own)
	if own > int64(history.ShortestLease) && !r.TooLong(own) && !belied {
		return own
	}
	return r.Header.Lease
}

func (r *Run) LogOf(client string) Log { return r.logs[client].log() }

func (r *Run) LogOfProcess(client string) Log { return r.LogOf(history.Process(client)) }

// Find finds an event by its Seq; nil if it is forgotten.
func (r *Run) Find(seq int) *Event {
	for name, j := range r.logs {
		if e := j.log().find(seq); e != nil && name == history.Process(e.Client) {
			return e
		}
	}
	return nil
}

// Latest returns the last event of any client that matches, up to a time.
func (r *Run) Latest(until int64, f Filter) (found *Event) {
	for _, j := range r.logs {
		if e := j.filtered(f).Until(until).Newest(); e != nil && (found == nil || e.Seq > found.Seq) {
			found = e
		}
	}
	return found
}

// LatestBefore returns the last event of any client that matches, before another event.
func (r *Run) LatestBefore(next *Event, f Filter) (found *Event) {
	for _, j := range r.logs {
		if e := j.filtered(f).Before(next).Newest(); e != nil && (found == nil || e.Seq > found.Seq) {
			found = e
		}
	}
	return found
}

// Earliest returns the first event of any client that matches, after another event.
func (r *Run) Earliest(previous *Event, f Filter) (found *Event) {
	for _, j := range r.logs {
		if e := j.filtered(f).After(previous).Oldest(); e != nil && (found == nil || e.Seq < found.Seq) {
			found = e
		}
	}
	return found
}

// ServerName is what sentences call the lock's server.
func (r *Run) ServerName() string { return r.Header.ServerName() }

// IsReader reports whether a client takes the lock for reading.
func (r *Run) IsReader(client string) bool { return slices.Contains(r.Header.Readers, client) }

// AttemptAt returns a thread's latest attempt at the time of an event. It is empty if there is none.
func (r *Run) AttemptAt(thread string, now *Event) *Attempt {
	if asked := r.LogOf(thread).UpTo(now).Last(By(thread, history.Waiting)); asked != nil {
		return asked.Attempt
	}
	return &Attempt{Run: r, Thread: thread}
}

// AllEvents returns the events of all clients that match, in order.
func (r *Run) AllEvents(f Filter) (events []*Event) {
	for name, j := range r.logs {
		for _, e := range j.filtered(f).Events {
			if name == history.Process(e.Client) {
				events = append(events, e)
			}
		}
	}
	slices.SortStableFunc(events, func(a, b *Event) int { return a.Seq - b.Seq })
	return events
}

// Attempts returns all attempts, in the order in which they began.
func (r *Run) Attempts() (all []*Attempt) {
	for _, asked := range r.AllEvents(IsWaiting) {
		all = append(all, asked.Attempt)
	}
	return all
}
