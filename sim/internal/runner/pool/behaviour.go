package pool

import (
	"cmp"
	"hash/fnv"
	"math/bits"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// Behaviour describes a run so that a search can tell whether it did something new.
type Behaviour struct {
	// Marks has a hash for each sequence of three steps, and for each time that a property bounds.
	Marks    []uint32 `json:"marks,omitempty"`
	Commands []string `json:"commands,omitempty"` // the commands that clients sent, in lower case
	Fired    []string `json:"fired,omitempty"`    // the ids of the faults that took effect
	// Moments has the first times, in milliseconds, of each event that can trigger a fault.
	// A key is a value of `on:`, or "command NAME".
	Moments map[string][]int `json:"moments,omitempty"`
	End     int              `json:"end,omitempty"`   // when the last client was done, in milliseconds
	Events  int              `json:"events"`          // measures the cost of the run on any machine
	Lease   time.Duration    `json:"lease,omitempty"` // the first key's time to live
}

// steps are the kinds of event whose order matters.
var steps = []history.Kind{
	history.Waiting, history.Acquired, history.Refused, history.Checked, history.Wrote, history.Rejected, history.Noticed,
	history.Left, history.Released, history.Crashed, history.Locked, history.Renewed, history.Joined, history.Unlocked,
	history.Expired, history.Fired, history.Over,
}

// watcher collects the behaviour of one run.
type watcher struct {
	Behaviour
	last [2]string // the latest two steps

	owner   string // of the key; "" while there is none
	expires int64  // when the key will expire
	freed   int64  // when the key last disappeared
	waiting map[string]bool
	inside  map[string]bool
	lost    map[string]int64 // when each client that is inside lost its key
}

// triggers are the events that can trigger a fault.
var triggers = chaos.Triggers()

func behaviour(events []history.Event) *Behaviour {
	w := &watcher{waiting: map[string]bool{}, inside: map[string]bool{}, lost: map[string]int64{}}
	w.Moments = map[string][]int{}
	for i := range events {
		if !events[i].Kind.Note() {
			w.Events++
			w.event(&events[i])
		}
	}
	w.Marks, w.Commands, w.Fired = distinct(w.Marks), distinct(w.Commands), distinct(w.Fired)
	return &w.Behaviour
}

func distinct[T cmp.Ordered](s []T) []T { return slices.Compact(slices.Sorted(slices.Values(s))) }

func (w *watcher) event(e *history.Event) {
	switch e.Kind {
	case history.Command:
		w.Commands = append(w.Commands, e.Detail)
		if !chaos.Greets(e.Detail) {
			w.moment("command "+e.Detail, e.At)
		}
	case history.Done, history.Released, history.Crashed:
		w.End = int(e.At / int64(time.Millisecond))
	case history.Locked:
		w.Lease = cmp.Or(w.Lease, time.Duration(e.Dur))
	case history.Fired:
		w.Fired = append(w.Fired, e.Fault)
	}
	if slices.Contains(triggers, string(e.Kind)) {
		w.moment(string(e.Kind), e.At)
	}
	if slices.Contains(steps, e.Kind) {
		step := string(e.Kind) + " " + w.role(e)
		w.mark(w.last[0], w.last[1], step)
		w.last = [2]string{w.last[1], step}
	}
	w.nearness(e)
}

func (w *watcher) moment(what string, at int64) {
	const maxMoments = 12
	if known := w.Moments[what]; len(known) < maxMoments {
		w.Moments[what] = append(known, int(at/int64(time.Millisecond)))
	}
}

// role names a client by its relation to the lock, so that swapping clients gives the same marks.
func (w *watcher) role(e *history.Event) string {
	switch {
	case e.Fault != "":
		return history.FaultName(e.Fault)
	case e.Client == "":
		return "nobody"
	case e.Client == w.owner:
		return "owner"
	case w.inside[e.Client]:
		return "inside"
	case w.owner == "":
		return "free"
	}
	return "other"
}

// nearness tracks the key and the clients, and marks the times that properties bound.
func (w *watcher) nearness(e *history.Event) {
	switch e.Kind {
	case history.Waiting:
		w.waiting[e.Client] = true
	case history.Acquired, history.Crashed, history.Done:
		delete(w.waiting, e.Client)
	case history.Entered:
		w.inside[e.Client] = true
		if e.Client != w.owner {
			w.lost[e.Client] = e.At
		}
	}
	switch e.Kind {
	case history.Locked:
		if len(w.waiting) > 1 && w.freed > 0 {
			w.near("free", e.At-w.freed)
		}
		w.loses(w.owner, e.At)
		delete(w.lost, e.Client)
		w.owner, w.expires = e.Client, e.At+e.Dur
	case history.Renewed:
		w.near("renewed", w.expires-e.At)
		w.expires = e.At + e.Dur
	case history.Unlocked, history.Expired:
		w.loses(w.owner, e.At)
		w.owner, w.freed = "", e.At
	case history.Noticed, history.Left, history.Crashed:
		if since, open := w.lost[e.Client]; open {
			w.near("lost", e.At-since)
			delete(w.lost, e.Client)
		}
		if e.Kind != history.Noticed {
			delete(w.inside, e.Client)
		}
	}
}

func (w *watcher) loses(client string, at int64) {
	if w.inside[client] {
		w.lost[client] = at
	}
}

// near marks a duration, rounded to a power of two.
func (w *watcher) near(what string, ns int64) {
	w.mark("near", what, string(rune('a'+bits.Len64(uint64(max(ns, 0)/int64(time.Millisecond))))))
}

func (w *watcher) mark(a, b, c string) {
	h := fnv.New32a()
	_, _ = h.Write([]byte(a + "\x00" + b + "\x00" + c + "\x00"))
	w.Marks = append(w.Marks, h.Sum32())
}
