package attempt

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
)

// Builder builds the record of a run from the events of its history, in their order.
type Builder struct {
	*Run
	emit func(*Event)

	// The rest serves runs with threads; see estimate_threads.go.
	ahead   []*history.Event // read, but not yet emitted
	owner   string           // the thread that has the key
	expires int64            // when the key ends; 0 if never
}

// lookahead bounds the events that a Builder holds back.
const lookahead = 4096

// NewBuilder returns a Builder that passes each event to emit, once the record has it.
func NewBuilder(h history.Header, emit func(*Event)) *Builder {
	return &Builder{Run: newRun(h), emit: emit}
}

// Add takes the next event, and keeps the pointer. Among threads, it holds events back, because only the
// end of an acquire may show which thread has made a key.
func (b *Builder) Add(e *history.Event) {
	if len(b.threads) == 0 {
		b.emit(b.add(e))
		return
	}
	if b.ahead = append(b.ahead, e); len(b.ahead) > lookahead {
		b.advance()
	}
}

// Flush emits the events that are held back.
func (b *Builder) Flush() {
	for len(b.ahead) > 0 {
		b.advance()
	}
}

func (b *Builder) advance() {
	e := b.ahead[0]
	b.ahead = b.ahead[1:]
	for _, e := range b.amongThreads(e) {
		b.emit(b.add(e))
	}
}

// add links an event, and adds it to the logs.
func (r *Run) add(raw *history.Event) (e *Event) {
	switch {
	case raw.Kind == history.Command:
		e = r.addRequest(raw)
	case raw.Kind.IsEffect():
		e = r.addEffect(raw)
	default:
		e = r.addOther(raw)
	}
	if e.Kind == history.Closed { // one thread closes the client of all
		r.record(history.Process(e.Client), e)
	} else {
		r.record(cmp.Or(e.Thread, e.Client), e)
	}
	if e.Owner != "" {
		r.record(e.Owner, e)
	}
	return e
}

func (r *Run) addRequest(raw *history.Event) *Event {
	q := &Request{onOwnKey: raw.Server > 0 && SameProcess(r.votes[raw.Server], raw.Client), calm: r.calmBefore(raw)}
	q.Event = Event{Event: raw, Attempt: r.senderOf(raw), Request: q}
	r.Linked = r.Linked || raw.Call != ""
	r.Spread = r.Spread || raw.Server > 1
	r.meetStall(raw)
	if history.Housekeeping(raw.Detail) {
		r.addOtherSend(&q.Event)
		return &q.Event
	}
	if raw.Call == "" {
		r.unlinked[raw.Client] = q
	}
	if q.Attempt.Asked != nil {
		q.Attempt.sent.events = append(q.Attempt.sent.events, &q.Event)
	}
	return &q.Event
}

func (r *Run) addEffect(raw *history.Event) *Event {
	e := &Event{Event: raw, Request: r.requestBehind(raw)}
	if q := e.Request; q != nil {
		q.Effects = append(q.Effects, e)
		if raw.Of == 0 {
			e.Event = new(*raw)
			e.Of = q.Seq
		}
	}
	e.Attempt = r.tracker.attemptOf(e.Client)
	step := cmp.Or(r.stepBehind(e), e)
	e.Attempt, e.Phase = step.Attempt, step.Attempt.PhaseAt(step)
	r.sawKey = r.sawKey || e.Kind == history.Locked
	// A repeated acquire may refresh its key, too.
	r.seen.Renews = r.seen.Renews || e.Kind == history.Renewed && e.Phase != Asking
	return e
}

func (r *Run) addOther(raw *history.Event) *Event {
	e := r.tracker.Follow(raw)
	r.addClue(e)
	switch e.Kind {
	case history.Fired, history.Over, history.Occupied:
		r.addFault(e)
	case history.Acquired:
		if e.Attempt.Acquired == e {
			r.chooseToken(e.Attempt)
		}
	case history.Noticed:
		r.seen.Signals = r.seen.Signals || e.Dur == 0
	case history.Undelivered, history.OtherCommand:
		if e.Kind == history.OtherCommand || e.IsOfService() {
			r.addServiceSend(e)
		} else {
			r.addOtherSend(e)
		}
	case history.Voted:
		r.votes[e.Server] = e.Client
	case history.Changed, history.Rewritten, history.Queued, history.Denied, history.Residue:
		e.Request = r.linkedRequest(raw)
	case history.Errored:
		if e.Request = r.requestBehind(raw); e.Request != nil && e.Request.Detail == e.Detail {
			e.Request.Errored = cmp.Or(e.Request.Errored, e)
		}
	}
	return e
}

// linkedRequest returns the request to which an event points, or nil.
func (r *Run) linkedRequest(e *history.Event) *Request {
	if e.Of == 0 {
		return nil
	}
	found := r.LogOfProcess(e.Client).find(e.Of)
	if found == nil {
		found = r.Find(e.Of)
	}
	if found == nil || found.Kind != history.Command {
		return nil
	}
	return found.Request
}

// record adds an event to the logs of a thread and its process. An event that names only the process
// may concern any of its threads.
func (r *Run) record(client string, e *Event) {
	r.recordIn(client, e)
	r.recordIn(history.Process(client), e)
	for _, thread := range r.threads[client] {
		r.recordIn(thread, e)
	}
}

func (r *Run) recordIn(name string, e *Event) {
	j := r.logs[name]
	if j == nil {
		j = &journal{}
		r.logs[name] = j
	}
	if j.log().Newest() != e {
		j.events = append(j.events, e)
		r.kept++
	}
}
