package required

import (
	"cmp"
	"maps"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// Witness follows a history to check the facts that its header names.
type Witness struct {
	st        *state.State
	header    history.Header
	disturbed map[string]int   // by victim: the Seq of the latest start or end of a fault, or of the loss of its key to another victim
	hit       map[victim]int64 // holders that a fault holds up or has killed, and since when
	heldUp    int64            // the longest that a fault held up a holder
	life      int64            // the key's life at its latest grant; 0: endless or unknown
	keyed     bool             // the key was seen at least once
	faulty    bool             // a fault has fired
	lastFault int64            // when a fault last fired or ended
	active    map[string]int   // faults that have not ended, by victim; "" is Redis
	affected  map[string]bool  // the processes on which a fault has a lasting effect; "" is Redis
	isMet     bool             // a fault has met a holder or a call

	mayHaveHitHolder bool // a fault has hit an idle client, and no key has shown yet who holds the lock

	sections, aborted int
	gaveUp            int64  // the longest stay that was aborted without a fault; 0: none
	reachedCap        bool   // a hold ended at the cap of the header
	unsupported       string // what the lock cannot do

	contended, outlived, holderHit, leaseLost, takenOver   bool
	triedRenewal, renewed, subscribed, reentered, finished bool
	released, sentRelease, timedOut, replicates, extended  bool
}

type victim struct{ fault, client string }

// lease is the lease that the lock chose, or else the scenario's.
func (w *Witness) lease() int64 { return cmp.Or(w.life, w.header.Lease) }

// NewWitness returns the Witness of a run that has not begun.
func NewWitness(st *state.State) *Witness {
	return &Witness{st: st, header: st.Header, disturbed: map[string]int{}, active: map[string]int{}, affected: map[string]bool{}, hit: map[victim]int64{}}
}

// Event takes the next event, which the state has already applied.
func (w *Witness) Event(e *attempt.Event) {
	if w.st.KeySeen && !w.keyed { // until the first key, every victim counted as a holder
		w.keyed, w.mayHaveHitHolder = true, false
		maps.DeleteFunc(w.hit, func(v victim, _ int64) bool { return !w.holds(v.client) })
	}
	if e.Kind == history.Waiting || e.Kind == history.Entered {
		w.contended = w.contended || w.isContended()
	}
	switch p := w.st.Actor(); e.Kind {
	case history.Crashed:
		if c := w.st.Who; c != nil && (c == w.st.Exited || c.Releases() || w.holds(c.Name)) {
			w.hit[victim{client: e.Client}] = e.At
			w.noteHit(e.Client)
		}
	case history.Command:
		w.triedRenewal = w.triedRenewal || mayRenew(p, e.Event)
		w.replicates = w.replicates || history.Replicates(e.Detail)
		w.subscribed = w.subscribed || subscribes(p, e.Event)
		w.sentRelease = w.sentRelease || p.Releases() && history.Acts(e.Event)
	case history.Released:
		w.released = w.released || e.Succeeded()
	case history.Locked:
		w.life = cmp.Or(e.Dur, w.life)
	case history.Renewed:
		w.renewed = w.renewed || p.Inside()
	case history.Expired, history.Unlocked:
		w.leaseLost = w.leaseLost || e.Client != e.Owner && (w.faulty || len(w.header.Faults) == 0 || len(w.st.Inside) > 0)
		if _, isVictim := w.disturbed[history.Process(e.Client)]; isVictim && e.Client != "" && e.Client != e.Owner {
			w.disturbed[e.Owner] = e.Seq
		}
	case history.Fired, history.Over:
		w.fault(e)
	case history.Refused:
		w.timedOut = w.timedOut || w.isTimeout(e, p)
	case history.Unsupported:
		w.unsupported = e.Detail
	default:
		w.section(e)
	}
	w.followFaults(e)
}

// isContended reports whether a client waits, and more want the lock than it admits.
func (w *Witness) isContended() bool {
	waiting := 0
	for _, c := range w.st.Clients {
		waiting += state.OneIf(c.Waits())
	}
	return waiting > 0 && waiting+len(w.st.Inside) > max(w.header.Permits, 1)
}

// isTimeout reports whether an acquire of p failed by its time, and not by a fault.
func (w *Witness) isTimeout(refused *attempt.Event, p *state.Process) bool {
	if w.active[""]+w.active[refused.Client] != 0 {
		return false
	}
	asked, _ := p.Latest()
	// A lock may give up one poll before its time is up, as redis-py does.
	shortestWait := min(int64(200*time.Millisecond), (refused.Attempt.Deadline()-asked)/2)
	gaveUpEarly := refused.At-asked > shortestWait && refused.Detail != history.NetworkError
	hasWaited := refused.HasEndedContext() || gaveUpEarly
	waitedItsTime := hasWaited && asked >= w.lastFault
	return !w.faulty || waitedItsTime || refused.At-w.lastFault > int64(time.Second)
}

// holds reports whether a client has the lock. Without a key to watch, any client may have it.
func (w *Witness) holds(client string) bool {
	c := w.st.ByName[client]
	return !w.keyed || c != nil && (c.Process.Inside() || c.Process.Releases() || c == w.st.Owner)
}

// noteHit notes that a fault has hit a client that [Witness.holds] the lock, or Redis while any does.
func (w *Witness) noteHit(client string) {
	c := w.st.ByName[client]
	if isIdle := c != nil && !c.Process.Waits() && !c.Process.Inside() && !c.Process.Releases() && c != w.st.Exited; isIdle && !w.keyed {
		w.mayHaveHitHolder = w.mayHaveHitHolder || w.sections > 0
	} else {
		w.holderHit = true
	}
}

func (w *Witness) hasHitHolder() bool { return w.holderHit || w.mayHaveHitHolder }

func (w *Witness) fault(e *attempt.Event) {
	v := victim{e.Fault, e.Client}
	w.lastFault, w.disturbed[e.Client] = e.At, e.Seq
	if e.Kind == history.Over {
		w.active[e.Client]--
		if since, hit := w.hit[v]; hit {
			w.heldUp = max(w.heldUp, e.At-since)
		}
		delete(w.hit, v)
		return
	}
	w.faulty = true
	hits := e.Client == "" && len(w.st.Inside) > 0 || e.Client != "" && w.holds(e.Client)
	if hits {
		w.noteHit(e.Client)
	}
	if e.Dur > 0 {
		w.active[e.Client]++
		if hits {
			w.hit[v] = e.At
		}
	}
}

func (w *Witness) section(e *attempt.Event) {
	switch e.Kind {
	case history.Entered:
		w.sections++
		for v := range w.hit {
			w.takenOver = w.takenOver || history.Process(v.client) != history.Process(e.Client)
		}
	case history.Reentered:
		w.reentered = true
	case history.Extended:
		w.extended = true
	case history.Checked:
		w.finished = true
	case history.Aborted:
		w.aborted++
		w.reachedCap = w.reachedCap || e.Attempt.ReachedCap(w.header.Cap)
		if !w.hadReasonToAbort(e.Attempt) {
			w.gaveUp = max(w.gaveUp, e.At-state.RefOf(e.Attempt.Entered).At)
		}
	case history.Left:
		w.outlived = w.outlived || e.At-state.RefOf(e.Attempt.Entered).At > w.lease()
	}
}

// hadReasonToAbort reports whether a fault or a shutdown has disturbed a holder's work.
func (w *Witness) hadReasonToAbort(a *attempt.Attempt) bool {
	active := w.active[""]+w.active[a.Thread] > 0
	since := max(w.disturbed[""], w.disturbed[a.Thread]) > state.RefOf(a.Entered).Seq
	shutDown := a.Closed != nil && a.Closed.IsShutdown() && a.Closed.Client == a.Thread
	return active || since || shutDown
}
