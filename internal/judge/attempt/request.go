package attempt

import (
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// Request is a command that reached Redis. Its event has its call, token, times and reply. The methods of
// [Event] in this file say which faults hit it.
type Request struct {
	Event
	Effects []*Event // its changes of the key
	Errored *Event   // Redis's error, or nil

	onOwnKey bool  // one of several servers had a key of its process when it arrived
	calm     int64 // for how long no fault had been active when it arrived
}

// Command returns the event of the request that caused an event, or nil. e may be nil.
func (e *Event) Command() *Event {
	if e == nil || e.Request == nil {
		return nil
	}
	return &e.Request.Event
}

// Linked reports whether the history has the request's call and times. q may be nil.
func (q *Request) Linked() bool { return q != nil && q.Call != "" }

// recorded reports whether the history names the faults that hit the request. q may be nil.
func (q *Request) recorded() bool { return q.Linked() && q.Attempt.namesFirings() }

// SentIn reports whether a request of the given call caused an event. e may be nil.
func (e *Event) SentIn(call string) bool { return e.Command() != nil && e.Request.Call == call }

// firings returns all firings that an event names. e may be nil.
func (e *Event) firings() history.Firings {
	if e == nil {
		return ""
	}
	return e.Faults.With(e.ReplyFaults.Numbers()...)
}

// Delays returns the lasting faults that held up the request behind an event before Redis applied it.
func (e *Event) Delays() Faults {
	found := e.Attempt.FaultsOn(e.Client, e.At-e.Attempt.Header.Trip(), e.At, chaos.Blocks, chaos.Stops)
	if q := e.Request; q.recorded() {
		found = e.Attempt.firings(q.Faults)
	}
	return found.Where(func(f *Fault) bool { return f.Fired.Seq <= e.Seq && f.Fired.Dur > 0 })
}

// Hits returns the faults that hit the request behind an event, or its reply.
func (e *Event) Hits() Faults {
	r := e.Attempt.Run
	if e.Kind == history.Undelivered || e.Kind == history.OtherCommand {
		return r.firings(e.firings())
	}
	if q := e.Request; q.recorded() {
		return r.firings(q.firings())
	}
	return r.FaultsOn(e.Client, e.At-r.Slack, e.At+r.Header.Trip(), chaos.Blocks, chaos.Stops)
}

// ReplyDelays returns the faults that held up the reply to the request behind an event.
func (e *Event) ReplyDelays() Faults {
	r := e.Attempt.Run
	if q := e.Request; q.recorded() {
		return r.firings(q.ReplyFaults)
	}
	return r.FaultsOn(e.Client, e.At, e.At+r.Header.Trip(), Hindrances...)
}

// Undisturbed reports whether the true reply to the request behind an event came within the usual time.
func (e *Event) Undisturbed() bool {
	r, q := e.Attempt.Run, e.Request
	switch {
	case !q.Linked():
		return r.LastFaultOn(e.Client, e.At-r.Slack, e.At+r.Header.Trip(), Hindrances...) == nil
	case q.Answered == 0 || q.Answered-q.Sent > r.Header.Trip():
		return false
	case q.recorded():
		return !e.Hits().With(chaos.Blocks).Any()
	}
	return !r.FaultsOn(q.Client, q.At, q.At, chaos.Blocks).Where(func(f *Fault) bool { return f.Fired.Of == q.Seq }).Any()
}

// isUndisturbed selects the requests, and their effects, that are [Event.Undisturbed].
var isUndisturbed = Where("undisturbed", (*Event).Undisturbed)

// WasAnswered reports whether the client got Redis's own answer to the request behind an event.
func (e *Event) WasAnswered() bool {
	r, q := e.Attempt.Run, e.Request
	if q.recorded() && q.Reply != history.Error { // a fault may drop the request that follows an error
		return q.Answered > 0 && !e.Hits().With(chaos.Blocks).Any()
	}
	return r.LastFaultOn(e.Client, e.At-r.Grace, e.At+r.Grace, chaos.Blocks, Busy) == nil
}

// WasReadBy reports whether the client had read the reply by a time.
func (q *Request) WasReadBy(at int64) bool { return q.Answered > 0 && q.Answered <= at }

// HeardAt returns when the lock can have read the reply to the request behind an event; never if that
// reply was lost.
func (e *Event) HeardAt() int64 {
	usual := e.At + e.Attempt.Header.Trip()
	switch q := e.Request; {
	case !q.Linked():
		return usual
	case q.Answered == 0:
		return Never
	default:
		return max(usual, q.Answered)
	}
}

// Failure returns the event that shows that a request failed: Redis's error, or the request itself if
// it had no reply. It returns nil for a request that worked. q may be nil.
func (q *Request) Failure() *Event {
	switch {
	case q != nil && q.Errored != nil:
		return q.Errored
	case q.Linked() && q.Answered == 0:
		return &q.Event
	}
	return nil
}

// Mishaps returns what went wrong with the request behind an event: the request, and the last fault that hit it
// or else Redis's error. It returns none for a request that worked. e may be nil.
func (e *Event) Mishaps() []*Event {
	if e.Command() == nil || !e.Request.Linked() {
		return nil
	}
	if fired := e.Hits().With(chaos.Blocks).Fired(); fired != nil {
		return []*Event{e, fired}
	}
	if e.Request.Errored != nil {
		return []*Event{e, e.Request.Errored}
	}
	return nil
}

// HasMishap selects the requests that have [Event.Mishaps].
var HasMishap = Where("has a mishap", func(e *Event) bool { return e.Mishaps() != nil }, history.Command)

// Inquires reports whether the reply to the request may tell a holder of its loss.
func (q *Request) Inquires() bool {
	return history.Inquires(q.Detail) && !q.CleansUp() && q.ConcernsWatchedKey()
}

// ConcernsWatchedKey reports whether the request is about the lock whose key the history shows. If clients have
// several, a history before version 8 cannot say so.
func (q *Request) ConcernsWatchedKey() bool {
	return q.Attempt.Header.Keys <= 1 || slices.Contains(strings.Split(q.Keys, ","), "1")
}

// OpensConnection selects the first command on each connection. A history before version 5 shows only
// the greeting of go-redis.
var OpensConnection = Where("opens a connection", func(e *Event) bool { return e.Dial > 0 || e.Detail == "hello" }, history.Command)

// RestoredBy returns the faults that have brought an old key back, if a grant is their effect. The grant
// may be nil.
func (e *Event) RestoredBy() Faults {
	if e == nil || e.Request.recorded() {
		return nil
	}
	r := e.Attempt.Run
	return r.FaultsOn(e.Client, e.At-r.Slack, e.At+r.Slack, chaos.LosesData)
}

// IdleSince returns since when the sender of a request has had no reason to send one: its attempt was over,
// and so were all faults. If the history does not show the attempt, all attempts must be over.
func (e *Event) IdleSince() int64 {
	t := e.Attempt
	if !e.Request.Linked() || t.Released == nil {
		return At(t.Latest(Never, Is(history.Waiting, history.Released, history.Over)))
	}
	if over := t.Latest(Never, Is(history.Over)); over != nil {
		return max(t.Released.At, over.At)
	}
	return t.Released.At
}

// Warning returns the first of a holder's inquiries after its loss whose answer should have stopped it by
// now, or nil. A lock has answerTime from the arrival of its request.
func (t *Attempt) Warning(inquiries []*Event, now, answerTime int64) *Event {
	heard := slices.DeleteFunc(slices.Clone(inquiries), func(e *Event) bool {
		return now-e.At <= answerTime || !e.Request.heardWithin(answerTime)
	})
	switch {
	case len(heard) == 0:
		return nil
	case t.Spread && heard[0].Reply != "":
		return t.Decisive(heard)
	}
	return heard[0]
}

// heardWithin reports whether the sender got Redis's own answer, and could act on it, within d of the
// request's arrival. If the history has no reply, or only an error, no fault may be near.
func (q *Request) heardWithin(d int64) bool {
	later := q.Attempt.firedAfter(&q.Event, q.At+d)
	if q.Reply == "" || q.Reply == history.Error {
		return q.calm > d && !later.Any()
	}
	return q.Answered > 0 && q.Answered-q.At <= d && q.firings() == "" && !later.With(Standstills...).Any()
}

// longestExchange is the most requests that one renewal needs, as in WATCH, GET, MULTI, PEXPIRE and EXEC.
const longestExchange = 5

// UnderWayAt reports whether an effect ends an exchange with Redis that had begun by a time. Each request of an
// exchange follows the answer to the one before at once, and only its last has an effect.
func (e *Event) UnderWayAt(now int64) bool {
	sent, request := e.Sent, e.Command()
	for range longestExchange {
		if sent > 0 && sent <= now {
			return true
		}
		if request == nil {
			return false
		}
		call, later := request.Call, request
		request = request.Attempt.Requests().Before(request).Last(Where("sent in "+call, func(q *Event) bool { return q.Call == call }))
		if !later.followsAtOnce(request) || len(request.Request.Effects) > 0 {
			return false
		}
		sent = request.Sent
	}
	return false
}

// followsAtOnce reports whether a request was sent together with an earlier one, or right after its answer. The
// earlier one may be nil.
func (e *Event) followsAtOnce(earlier *Event) bool {
	if earlier == nil {
		return false
	}
	return earlier.Sent == e.Sent || earlier.Answered > 0 && e.Sent-earlier.Answered < int64(time.Millisecond)
}
