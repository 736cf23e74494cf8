package engine

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/required"
)

// This file links each request to the call that sent it, and each effect to its request. The
// recorder's mutex guards all of it.

// turn is one Acquire of a thread, with the calls on its lease.
type turn struct {
	asked     *history.Event // its event Waiting
	entered   *history.Event // nil until its thread enters
	releasing *history.Event // nil until its release begins
	shutdown  *history.Event // its event Closed, if another goroutine closes the lock
	closer    string         // the ID of that goroutine, while it is in Close
	granted   bool           // a request of it has created the key, and the key stands
	ended     bool           // its acquire has failed, or its release has returned
	failed    bool           // it has ended with an error
}

// call is one call into the lock. It owns the goroutines that it starts.
type call struct {
	name       string // see [history.InAcquire]
	thread     string
	turn       *turn // nil for a neighbour, and before the thread's first turn
	returned   bool
	unanswered []*Request
	latest     *Request
	asked      []question         // an acquire's first distinct requests
	tries      map[shape][]string // an acquire's latest command of each shape
}

// Request is a command from the moment at which its client sends it.
type Request struct {
	origin history.Event // the fields that its event gets from the sender
	question
	event    *history.Event // nil until it arrives
	answered bool
}

// question identifies a request. Its copies on one server are equal.
type question struct {
	server int
	digest uint64
}

// Sender returns the thread that sent the request, or else its process. q may be nil.
func (q *Request) Sender(process string) string {
	if q == nil {
		return process
	}
	return cmp.Or(q.origin.Thread, process)
}

const (
	// maxCalls bounds the calls that a recorder remembers. A goroutine of an older call has no turn.
	maxCalls = 4096
	// maxUnanswered bounds the requests of one call that a later one may repeat.
	maxUnanswered = 32
)

// links is a recorder's knowledge of calls and requests.
type links struct {
	server string // the name of the lock's server
	terms  history.Terms

	turns   map[string]*turn // the latest of each thread
	calls   map[label]*call
	relayed map[label]*stack.Site // see [Recorder.Relay]
	labels  []label               // of calls, the oldest first
	applied *history.Event        // the command whose effects are being recorded
	command int                   // the Seq of the latest command
	tokens  map[string]*token
}

// BeginCall marks this goroutine, and each one that it starts, as part of a thread's call into its
// lock. The goroutine must call end when the call has returned.
func (r *Recorder) BeginCall(thread, name string) (end func()) {
	c, mark := &call{name: name, thread: thread}, setNewLabel(name)
	r.mu.Lock()
	defer r.mu.Unlock()
	if name != history.InNeighbour {
		c.turn = r.turns[thread]
	}
	shutsDown := name == history.InClose && c.turn != nil && c.turn.shutdown != nil
	if shutsDown {
		c.turn.closer = stack.CurrentID()
	}
	if len(r.labels) == maxCalls {
		delete(r.calls, r.labels[0])
		r.labels = r.labels[1:]
	}
	r.calls[mark], r.labels = c, append(r.labels, mark)
	return func() {
		clearLabel()
		r.mu.Lock()
		defer r.mu.Unlock()
		c.returned = true
		if shutsDown && !r.closed {
			c.turn.closer, c.turn.shutdown.Answered = "", int64(r.clock.Now())
		}
	}
}

// CurrentCall returns the call that this goroutine is part of, for [Recorder.Relay].
func (r *Recorder) CurrentCall() host.Call {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.calls[currentLabel()]
}

// Relay makes this goroutine stand in for a thread of an interpreter until end. Its requests then belong
// to the given call, which may be nil, and come from site.
func (r *Recorder) Relay(of host.Call, site *stack.Site) (end func()) {
	mark := setNewLabel("relay")
	r.mu.Lock()
	defer r.mu.Unlock()
	r.calls[mark], _ = of.(*call)
	r.relayed[mark] = site
	return func() {
		clearLabel()
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.calls, mark)
		delete(r.relayed, mark)
	}
}

// here returns the site of the code that this goroutine runs or stands in for.
func (r *Recorder) here() *stack.Site {
	if site, relays := r.relayed[currentLabel()]; relays {
		return site
	}
	return stack.Here(r.Interpreter)
}

// followShutdown notes a turn's shutdown, and where its Close still waits when the holder stops.
func (r *Recorder) followShutdown(e *history.Event) {
	if e.Kind != history.Closed && e.Kind != history.Left {
		return
	}
	switch t := r.turns[e.Client]; {
	case t == nil:
	case e.Detail == history.Shutdown:
		t.shutdown = e
	case t.closer != "":
		for _, g := range stack.Parse(stack.All()) {
			if g.ID() == t.closer {
				t.shutdown.Site = g.Site(r.Interpreter)
			}
		}
	}
}

// CallingThread returns the thread whose call has started this goroutine, or else the given one.
func (r *Recorder) CallingThread(otherwise string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if c := r.calls[currentLabel()]; c != nil {
		return c.thread
	}
	return otherwise
}

// Attempt notes that this goroutine tries to reach Redis, which it may never do.
func (r *Recorder) Attempt() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.attempt(r.calls[currentLabel()])
}

// Issue notes where this goroutine gives its Redis client a command, which may never be sent. A finding
// needs that line if a renewal or a release fails before it reaches Redis.
func (r *Recorder) Issue() {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch c := r.calls[currentLabel()]; {
	case c == nil || c.turn == nil || r.closed:
	case c.name == history.InRelease && c.turn.releasing != nil && c.turn.releasing.Site == nil:
		c.turn.releasing.Site = r.here()
	case c.returned && c.turn.entered != nil && c.turn.releasing == nil:
		c.turn.entered.Site = r.here()
	}
}

func (r *Recorder) attempt(c *call) {
	if c != nil && c.turn != nil && c.turn.releasing != nil && !r.closed {
		c.turn.releasing.Sent = int64(r.clock.Now())
	}
}

var digestSeed = maphash.MakeSeed() // digests are only compared, so no history depends on it

// Send returns the request for a command that this goroutine is writing to a server.
func (r *Recorder) Send(server int, command []byte) *Request {
	q := &Request{question: question{server: server}, origin: history.Event{Call: history.InBackground, Sent: int64(r.clock.Now())}}
	r.mu.Lock()
	defer r.mu.Unlock()
	c := r.calls[currentLabel()]
	if c == nil {
		q.origin.Site = r.here()
		return q
	}
	r.attempt(c)
	if !c.returned || c.name == history.InNeighbour {
		q.origin.Call = c.name
	} else if c.turn != nil && c.turn.failed {
		q.origin.Call = history.InCleanUp
	}
	if c.turn != nil {
		q.origin.Of = c.turn.asked.Seq
		if c.thread != history.Process(c.thread) && !c.turn.ended {
			q.origin.Thread = c.thread
		}
	}
	q.digest = maphash.Bytes(digestSeed, command)
	if c.latest != nil && c.latest.digest == q.digest { // most requests are a waiter's tries
		q.origin.Site = c.latest.origin.Site
	} else {
		q.origin.Site = r.here()
	}
	c.latest = q
	if c.asksAgain(q) {
		q.origin.Value = history.AskedAgain
	}
	c.unanswered = slices.DeleteFunc(c.unanswered, func(earlier *Request) bool {
		repeated := !earlier.answered && earlier.question == q.question
		if repeated {
			q.origin.Value = history.Resent
		}
		return earlier.answered || repeated
	})
	if len(c.unanswered) < maxUnanswered {
		c.unanswered = append(c.unanswered, q)
	}
	return q
}

// asksAgain notes a request, and reports whether it repeats one of an acquire that has the key already.
func (c *call) asksAgain(q *Request) bool {
	if q.origin.Call != history.InAcquire || c.turn == nil {
		return false
	}
	known := slices.Contains(c.asked, q.question)
	if !known && len(c.asked) < maxUnanswered {
		c.asked = append(c.asked, q.question)
	}
	return known && c.turn.granted
}

// Arrive records the event of a request that has reached its server, with these arguments. q is nil if
// the sender is not known.
func (r *Recorder) Arrive(q *Request, e history.Event, args []string) {
	if q != nil {
		r.markSpent(q, args)
		e.Call, e.Thread, e.Of, e.Sent, e.Value = q.origin.Call, q.origin.Thread, q.origin.Of, q.origin.Sent, q.origin.Value
		e.Site = q.origin.Site
		if e.Value == history.AskedAgain && required.Housekeeping(e.Detail) { // as the greeting of a second connection
			e.Value = 0
		}
	}
	r.emit(e, q)
}

// LatestCommand returns the Seq of the latest command that has arrived.
func (r *Recorder) LatestCommand() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.command
}

// Answer notes that the client has read the reply to a request.
func (r *Recorder) Answer(q *Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q.answered = true; q.event != nil && !r.closed {
		q.event.Answered = int64(r.clock.Now())
	}
}

// Applying makes the effects and the message faults that are recorded until done point to a request.
// q may be nil.
func (r *Recorder) Applying(q *Request) (done func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	before := r.applied
	if r.applied = nil; q != nil {
		r.applied = q.event
	}
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.applied = before
	}
}

// link follows the turns, and points an effect to its request. The event has its Seq.
func (l *links) link(e *history.Event) {
	switch e.Kind {
	case history.Command:
		l.command = e.Seq
	case history.Waiting:
		l.turns[e.Client] = &turn{asked: e}
	case history.Entered:
		if t := l.turns[e.Client]; t != nil {
			t.entered = e
		}
	case history.Releasing:
		if t := l.turns[e.Client]; t != nil {
			t.releasing = e
		}
	case history.Refused, history.Released:
		if t := l.turns[e.Client]; t != nil {
			t.ended, t.failed = true, e.Kind == history.Refused || e.Detail != ""
		}
	case history.Locked, history.Renewed, history.Joined, history.Unlocked, history.Shortened, history.Changed,
		history.Queued, history.Errored, history.Denied, history.Fired:
		if l.applied != nil && e.Client != "" {
			e.Of, e.Sent = l.applied.Seq, l.applied.Sent
		}
	}
	if e.Kind == history.Fired {
		command := "command"
		if e.Of > 0 {
			command = strings.ToUpper(l.applied.Detail)
		}
		e.Text = strings.NewReplacer(
			"{client}", history.Process(e.Client), "{command}", command, "{server}", l.server, "{context}", l.terms.Cancellable,
		).Replace(e.Text)
	}
	if e.Kind == history.Locked || e.Kind == history.Unlocked || e.Kind == history.Expired {
		for _, t := range l.turns {
			t.granted = e.Kind == history.Locked && l.applied != nil && l.applied.Of == t.asked.Seq
		}
	}
}
