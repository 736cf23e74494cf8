package engine

import (
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
)

// This file follows the calls into the lock, and links each effect to its request. The recorder's mutex
// guards all of it.

// attempt has the events of one attempt to use the lock, to which its requests add their facts.
type attempt struct {
	asked        *history.Event // its event Waiting
	entered      *history.Event // nil until its thread enters
	releasing    *history.Event // nil until its release begins
	shutdown     *history.Event // its event Closed, if another goroutine closes the lock
	lastTry      *Request       // the latest of its acquire that has arrived
	lastReply    *history.Event // the latest request of its acquire whose reply it has read
	replacedSite *stack.Site    // by the latest [Recorder.Issue]
	closer       string         // the ID of that goroutine, while it is in Close
	token        string         // that the key has had after one of its requests
	raised       string         // the latest exception of its hold, since its last renewal
	polled       bool           // its acquire has sent a request
	granted      bool           // a request of it has created the key, and the key stands
	hadKey       bool           // granted has been true
	ended        bool           // its acquire has failed, or its release has returned
	failed       bool           // it has ended with an error
	wentOn       bool           // see [attempt.noteStep]

	hasUnsentRelease bool // a context has ended a command of its release inside the client
}

// call is one call into the lock. It owns the goroutines that it starts.
type call struct {
	name       string // see [history.InAcquire]
	thread     string
	attempt    *attempt // nil for a neighbour, and before the thread's first attempt
	returned   bool
	unanswered []*Request
	latest     *Request
	latestPing *Request
	failedAt   time.Duration // when its context first ended a request; 0 until then
	asked      []question    // an acquire's first distinct requests
}

const (
	// maxCalls bounds the calls that a recorder remembers. A goroutine of an older call has no attempt.
	maxCalls = 4096
	// maxUnanswered bounds the requests of one call that a later one may repeat.
	maxUnanswered = 32
)

// links is a recorder's knowledge of calls and requests.
type links struct {
	server string // the name of the lock's server
	terms  history.Terms

	attempts  map[string]*attempt // the latest of each thread
	calls     map[label]*call
	relayed   map[label]*stack.Site // see [Recorder.Relay]
	asides    map[string]bool       // see [Recorder.setAside]
	ancestors stack.Ancestors
	labels    []label        // of calls, the oldest first
	applied   *history.Event // the command whose effects are being recorded
	command   int            // the Seq of the latest command
	applying  *Request       // the request of applied
	won       winningTry
	tokens    tokens
	poll      *history.Event // the first request of the latest acquire

	lost        []lostSend // all of one instant
	undelivered int        // the sends that were lost before
}

// BeginCall marks this goroutine, and each one that it starts, as part of a thread's call into its
// lock. The goroutine must call end when the call has returned.
func (r *Recorder) BeginCall(thread, name string) (end func()) {
	c, mark := &call{name: name, thread: thread}, setNewLabel(name)
	r.mu.Lock()
	defer r.mu.Unlock()
	if name != history.InNeighbour {
		c.attempt = r.attempts[thread]
	}
	shutsDown := name == history.InClose && c.attempt != nil && c.attempt.shutdown != nil && !c.attempt.shutdown.ClosesNothing()
	if shutsDown {
		c.attempt.closer = stack.CurrentID()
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
			c.attempt.closer, c.attempt.shutdown.Answered = "", int64(r.clock.Now())
		}
	}
}

// noteDeadline records the deadline of a thread's present acquire.
func (r *Recorder) noteDeadline(thread string, deadline time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t := r.attempts[thread]; t != nil && !r.closed {
		t.asked.Deadline = int64(min(deadline, history.MaxTime))
	}
}

// CurrentCall returns the call that this goroutine is part of, for [Recorder.Relay].
func (r *Recorder) CurrentCall() host.Call {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.calls[currentLabel()]
}

// DescribeCall returns the thread and the name of a result of [Recorder.CurrentCall]. Both are empty for nil.
func DescribeCall(of host.Call) (thread, name string) {
	if c, _ := of.(*call); c != nil {
		return c.thread, c.name
	}
	return "", ""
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

// link follows the attempts, and points an effect to its request. The event has its Seq.
func (l *links) link(e *history.Event) {
	switch e.Kind {
	case history.Command:
		l.command = e.Seq
	case history.Waiting:
		l.attempts[e.Client] = &attempt{asked: e}
	case history.Entered:
		if t := l.attempts[e.Client]; t != nil {
			t.entered = e
		}
	case history.Releasing:
		if t := l.attempts[e.Client]; t != nil {
			t.releasing = e
		}
	case history.Refused, history.Released:
		if t := l.attempts[e.Client]; t != nil {
			t.ended, t.failed = true, e.Kind == history.Refused || !e.Succeeded()
		}
	case history.Locked, history.Renewed, history.Joined, history.Unlocked, history.Shortened, history.Changed, history.Rewritten,
		history.Queued, history.Errored, history.Denied, history.Fired:
		if l.applied != nil && e.Client != "" {
			e.Of, e.Sent = l.applied.Seq, l.applied.Sent
		}
	}
	if t := l.attempts[e.Client]; t != nil && e.Kind == history.Renewed {
		t.raised = ""
	}
	if e.Kind == history.Locked {
		l.noteGrant(l.applying)
	}
	if e.Kind == history.Fired {
		e.Text = l.describeFault(e)
	}
	if e.Kind == history.Locked || e.Kind == history.Unlocked || e.Kind == history.Expired {
		for _, t := range l.attempts {
			// A try may have made the key for another waiter.
			isOwn := t.entered != nil || history.Process(e.Client) == history.Process(t.asked.Client)
			t.granted = e.Kind == history.Locked && l.applied != nil && l.applied.Of == t.asked.Seq && isOwn
			t.hadKey = t.hadKey || t.granted
		}
	}
}

// describeFault fills in the names in the text of a fault's event.
func (l *links) describeFault(e *history.Event) string {
	command := "command"
	if e.Of > 0 {
		command = strings.ToUpper(l.applied.Detail)
	}
	return strings.NewReplacer(
		"{client}", history.Process(e.Client), "{command}", command, "{server}", l.server, "{context}", l.terms.Cancellable,
	).Replace(e.Text)
}
