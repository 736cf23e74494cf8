package engine

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/resp"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// This file records what happens to each request. The recorder's mutex guards all of it.

// Request is a command or a dial, from the moment at which its client sends it.
type Request struct {
	origin history.Event // has the fields of its event until it arrives
	question
	event    *history.Event // nil until it arrives
	step     *history.Event // see [call.step]; it sums up the requests that point to it
	attempt  *attempt       // may be nil
	call     *call          // may be nil
	form     commandForm
	command  []byte // in RESP; nil for a dial
	args     []string
	token    string // among args; "" if none is known
	answered bool
	lost     bool // it will never arrive, so origin is its event
	uncalled bool // no call into the lock has started the code that sent it

	ofService bool // see [scope.Classifier]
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

// Line returns the line of the lock's code that sent the request, or "". q may be nil.
func (q *Request) Line() string {
	if q == nil {
		return ""
	}
	return q.origin.Site.Place("").Line
}

// IsUncalled reports whether code sent the request that no call into the lock has started. q may be nil.
func (q *Request) IsUncalled() bool { return q != nil && q.uncalled }

// step returns the event that began the acquire or release which the call's next request belongs to, or
// nil. A release goes on in the background. c may be nil.
func (c *call) step() *history.Event {
	switch {
	case c == nil || c.attempt == nil:
		return nil
	case c.name == history.InAcquire && !c.returned && c.attempt.entered == nil:
		return c.attempt.asked
	}
	return c.attempt.releasing
}

// newRequest returns a request of this goroutine, with its call and attempt.
func (r *Recorder) newRequest() *Request {
	c := r.calls[currentLabel()]
	q := &Request{origin: history.Event{Call: history.InBackground}, call: c, step: c.step(), uncalled: c == nil}
	if c == nil {
		return q
	}
	if !c.returned || c.name == history.InNeighbour {
		q.origin.Call = c.name
	} else if c.attempt != nil && c.attempt.failed {
		q.origin.Call = history.InCleanUp
	}
	if c.attempt != nil {
		q.attempt, q.origin.Of = c.attempt, c.attempt.asked.Seq
		if c.thread != history.Process(c.thread) && !c.attempt.ended {
			q.origin.Thread = c.thread
		}
	}
	return q
}

// noteSent notes that a request leaves its client now.
func (r *Recorder) noteSent(q *Request) {
	if q.origin.Sent = int64(r.clock.Now()); q.step != nil && !r.closed && !q.ofService {
		q.step.Sent = q.origin.Sent
	}
}

// ContextEnded notes that a command of this goroutine, which began at a time, has failed because its context had ended.
// words are its name and arguments.
func (r *Recorder) ContextEnded(ctx context.Context, began time.Time, words []string) {
	const cleanUp = time.Second // an acquire may try to undo its last request
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.newRequest()
	c, step := q.call, q.step
	if step == nil || r.closed {
		return
	}
	if r.isServiceCommand(words) || len(words) > 0 && isAside(words[0]) {
		r.setAside(q.attempt, r.here())
		return
	}
	deadline, hasDeadline := ctx.Deadline()
	timedOut := hasDeadline && deadline.After(began) && errors.Is(ctx.Err(), context.DeadlineExceeded)
	if timedOut && step.Kind == history.Waiting { // each try may have a timeout of its own
		return
	}
	c.failedAt = cmp.Or(c.failedAt, r.clock.Now())
	goesOn := step.Kind == history.Waiting && r.clock.Now()-c.failedAt > cleanUp
	// A deadline that passes during a release is that release's own timeout.
	running := r.clock.Now() - time.Duration(step.At)
	passedBefore := hasDeadline && time.Since(deadline) >= running
	// Code that wraps the work releases on the goroutine of its acquire. A renewal there has begun earlier.
	// A shutdown has ended the job's context long before, so a release under it fails in the release's first instant.
	beganInStep := time.Since(began) < running || time.Since(began) == running && c.attempt.shutdown != nil
	releases := c.name == history.InRelease || step.Kind == history.Releasing && !c.attempt.ended && beganInStep
	if goesOn || releases && (passedBefore || errors.Is(ctx.Err(), context.Canceled)) {
		step.Value = history.ContextEnded
	}
	if releases {
		r.loseUnsent(q, words, ctx.Err())
	}
}

var digestSeed = maphash.MakeSeed() // digests are only compared, so no history depends on it

var ping = []byte("*1\r\n$4\r\nping\r\n")

// Send returns the request for a command that this goroutine is writing to a server.
func (r *Recorder) Send(server int, command []byte, ofService bool) *Request {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.newRequest()
	q.server, q.command, q.ofService = server, bytes.Clone(command), ofService
	r.noteSent(q)
	if ofService {
		q.attempt.noteStep()
	}
	c := q.call
	if c == nil || ofService {
		q.origin.Site = r.here()
		r.setAside(q.attempt, q.origin.Site)
		return q
	}
	q.digest = maphash.Bytes(digestSeed, command)
	latest := &c.latest
	if bytes.EqualFold(command, ping) { // a subscription's pings come between a waiter's tries
		latest = &c.latestPing
	}
	mayBeNested := c.attempt != nil && c.attempt.granted && c.attempt.entered == nil
	// Most requests repeat a try. A renewal may be the same command, but has another line.
	repeats := *latest != nil && (*latest).digest == q.digest && (*latest).origin.Call == q.origin.Call
	if repeats && !mayBeNested {
		q.origin.Site = (*latest).origin.Site
	} else {
		q.origin.Site = r.here()
	}
	*latest = q
	if c.attempt != nil && c.attempt.entered != nil && isAside(resp.Strings(command)[0]) {
		r.setAside(c.attempt, q.origin.Site)
	}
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

// listens reports whether an acquire has sent the request to wait for a message.
func (q *Request) listens() bool {
	isOfAcquire := q.step != nil && q.step.Kind == history.Waiting && !q.ofService
	return isOfAcquire && q.command != nil && history.Listens(strings.ToLower(resp.Strings(q.command)[0]))
}

// asksAgain notes a request, and reports whether it repeats one of an acquire that has the key already.
func (c *call) asksAgain(q *Request) bool {
	if q.origin.Call != history.InAcquire || c.attempt == nil {
		return false
	}
	known := slices.Contains(c.asked, q.question)
	if !known && len(c.asked) < maxUnanswered {
		c.asked = append(c.asked, q.question)
	}
	return known && c.attempt.granted
}

// Arrive records the event of a request that has reached its server, with these arguments. q is nil if
// the sender is not known.
func (r *Recorder) Arrive(q *Request, e history.Event, args []string) {
	if q != nil {
		q.form, q.args = commandForm{cmp.Or(e.Text, e.Detail), len(args)}, args
	}
	if q.IsOfService() {
		e.Kind = history.OtherCommand
	}
	r.emit(e, q, args)
}

// arrive gives the event of a request what is known of it so far.
func (r *Recorder) arrive(q *Request, e *history.Event) {
	o := &q.origin
	e.Call, e.Thread, e.Of, e.Sent, e.Value, e.Site, e.Faults = o.Call, o.Thread, o.Of, o.Sent, o.Value, o.Site, o.Faults
	e.Ended, e.Outcome = o.Ended, o.Outcome
	if !history.Housekeeping(e.Detail) && !q.ofService {
		r.tokens.find(q, e)
		e.Try = r.kindOfTry(q, e.Detail)
		if !history.Glances(e.Detail) {
			r.releases.request(q)
		}
		if e.Call == history.InAcquire && q.attempt != nil && !q.attempt.polled {
			r.poll, q.attempt.polled = e, true
		}
		if e.Call == history.InRelease && q.attempt != nil {
			e.Compared, e.Stored = otherForm(q.attempt.token, q.args)
		}
	} else if e.IsAskedAgain() { // as the greeting of a second connection
		e.Value = 0
	}
	q.event = e
}

// HitRequest notes faults that hold, drop or refuse a request. q may be nil.
func (r *Recorder) HitRequest(q *Request, firings ...int) {
	r.hit(q, firings, func(e *history.Event) *history.Firings { return &e.Faults })
}

// HitReply notes faults that hold, drop or replace the reply to a request. q may be nil.
func (r *Recorder) HitReply(q *Request, firings ...int) {
	r.hit(q, firings, func(e *history.Event) *history.Firings { return &e.ReplyFaults })
}

func (r *Recorder) hit(q *Request, firings []int, field func(*history.Event) *history.Firings) {
	if q == nil || len(firings) == 0 {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return
	}
	r.noteTrouble(q)
	set := field(cmp.Or(q.event, &q.origin))
	*set = set.With(firings...)
	// A request of the service can hold up the acquire, but its failure is no failed release.
	if q.step != nil && (!q.ofService || q.step.Kind == history.Waiting) {
		q.step.Faults = q.step.Faults.With(firings...)
	}
	if q.event == nil && q.listens() {
		q.step.Detail = history.Listening
	}
}

// Replied notes that the server has replied to a request, in Redis's protocol. holds reports whether the
// server's key has a token now.
func (r *Recorder) Replied(q *Request, answer []byte, holds func(token string) bool) {
	reply := history.NotHeld
	switch {
	case bytes.HasPrefix(answer, []byte("-")):
		reply = history.Error
	case q.token == "": // only the server's goroutine writes it
		reply = history.Replied
	case holds(q.token):
		reply = history.Held
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if reply == history.Held && q.attempt != nil {
		q.attempt.token = q.token
	}
	token := ""
	if q.attempt != nil {
		token = q.attempt.token
	}
	if q.args = nil; q.event != nil && !r.closed {
		q.event.Reply, q.event.Result = reply, resultOf(answer, token)
		if reply == history.Error && q.ofService { // an error of the lock has an event of its own
			q.event.ErrorText = errclass.Scrub(string(answer[1:]))
		}
	}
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
		q.event.Ended, q.event.Outcome = 0, "" // a client may read again after a timeout
		if q.attempt != nil && q.step == q.attempt.asked && !q.ofService && !history.Housekeeping(q.event.Detail) {
			q.attempt.lastReply = q.event
		}
	}
}

// Applying makes the effects and the message faults that are recorded until done point to a request.
// q may be nil.
func (r *Recorder) Applying(q *Request) (done func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	event, request := r.applied, r.applying
	if r.applied, r.applying = nil, q; q != nil {
		r.applied = q.event
	}
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.applied, r.applying = event, request
	}
}
