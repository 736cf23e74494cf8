package engine

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/resp"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// This file records how a send ends at its client without a reply, and the sends that never reach Redis.

// maxUndelivered bounds the [history.Undelivered] events of a run. A client may dial without a pause for a whole outage.
const maxUndelivered = 1 << 13

// Route is the way that a send was to take.
type Route struct {
	Client string // the process
	Server int    // as in events
	Conn   string // identifies the connection
}

// lostSend is a request that will never arrive, and whose event is not yet in the history.
type lostSend struct {
	*Request
	conn  string
	words []string // its name and arguments; none for a dial
}

// Dial returns the request for a connection that this goroutine begins to open.
func (r *Recorder) Dial() *Request {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.newRequest()
	r.noteSent(q)
	return q
}

// Fail notes that the client has stopped waiting for a request, because of an error. q may be nil.
func (r *Recorder) Fail(q *Request, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fail(q, err)
}

func (r *Recorder) fail(q *Request, err error) {
	if q == nil || q.answered || r.closed {
		return
	}
	r.noteTrouble(q)
	if e := cmp.Or(q.event, &q.origin); e.Outcome == "" {
		e.Ended, e.Outcome = int64(r.clock.Now()), outcomeOf(err)
	}
}

func outcomeOf(err error) string {
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded), errors.Is(err, context.DeadlineExceeded):
		return history.TimedOut
	case errors.Is(err, context.Canceled), errors.Is(err, net.ErrClosed):
		return history.Cancelled
	}
	return history.ConnectionFailed
}

// Lose notes that a request can no longer arrive, unless it has. q may be nil.
func (r *Recorder) Lose(q *Request, on Route) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if q != nil && q.event == nil && !q.answered && !q.lost {
		r.lose(q, on, resp.Strings(q.command))
	}
}

func (r *Recorder) lose(q *Request, on Route, words []string) {
	r.noteTrouble(q)
	q.lost, q.origin.Client, q.origin.Server, q.origin.At = true, on.Client, on.Server, int64(r.clock.Now())
	if r.recordLostBefore(q.origin.At); !r.closed {
		r.lost = append(r.lost, lostSend{q, on.Conn, words})
	}
}

// loseUnsent notes a command of a release that its context has ended inside the client. It leaves out retries: whether a
// loop gives one more command after the end of its context can depend on a select, which no seed decides.
func (r *Recorder) loseUnsent(q *Request, words []string, err error) {
	previous := q.call.latest
	followsReply := previous != nil && previous.answered && q.step.Faults == ""
	mayBeRetry := q.step.Sent > 0 && !followsReply
	if mayBeRetry || q.attempt.hasUnsentRelease || len(words) == 0 {
		return
	}
	q.attempt.hasUnsentRelease, q.step.Site = true, cmp.Or(q.step.Site, r.here())
	r.fail(q, err)
	r.lose(q, Route{Client: history.Process(q.call.thread)}, words)
}

// recordLostBefore records the sends that were lost before a time. They wait for the end of their instant, and
// are sorted, because no seed orders the goroutines that lose them.
func (r *Recorder) recordLostBefore(now int64) {
	if len(r.lost) == 0 || r.lost[0].origin.At >= now {
		return
	}
	slices.SortStableFunc(r.lost, func(a, b lostSend) int {
		return cmp.Or(cmp.Compare(a.origin.Sent, b.origin.Sent), cmp.Compare(a.conn, b.conn), cmp.Compare(a.origin.Of, b.origin.Of))
	})
	for _, s := range r.lost {
		if r.undelivered++; r.undelivered <= maxUndelivered {
			r.recordUndelivered(s.Request, s.words)
		}
	}
	r.lost = nil
}

// recordUndelivered records each send that never arrives. words are its name and arguments; a dial has none.
func (r *Recorder) recordUndelivered(q *Request, words []string) {
	e := &q.origin
	e.Kind, e.Detail, e.Value = history.Undelivered, history.Dialing, 0
	if len(words) > 0 {
		e.Detail = limits.Cut(strings.ToLower(words[0]), limits.Line)
		r.names.setKeys(e, words[1:])
	}
	if q.ofService {
		e.Value = history.OfService
	}
	r.seq++
	e.Seq = r.seq
	r.store(e)
}

// isServiceCommand classifies a command that has no connection.
func (r *Recorder) isServiceCommand(words []string) bool {
	return r.Classifier != nil && len(words) > 0 && !r.Classifier.IsLockRequest(new(scope.Connection), strings.ToLower(words[0]), words[1:])
}
