package virtual

import (
	"bytes"
	"slices"
	"sync"

	"github.com/lockchaos/simrun/internal/redis/resp"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// traffic follows the commands of one connection from the client's write to its read of the reply.
// Both directions keep their order, so a place in the stream identifies a request.
type traffic struct {
	mu       sync.Mutex
	partial  []byte            // the beginning of a command
	garbled  bool              // the client has sent something else than arrays of strings
	sent     []*engine.Request // not yet at the server
	current  *engine.Request   // at the server, which has not replied yet; may be nil
	replies  []reply           // not yet at the client
	received int64             // bytes that the client has read

	skipped      []*engine.Request // the server has gone on without a reply, and the client still waits
	disconnected bool              // the server reads no more
	abandoned    bool              // the client has closed its end, so no fault can hold up a reply
}

// reply is the reply to a request. It ends at a place in the server's stream.
type reply struct {
	to  *engine.Request
	end int64
}

// write calls send for each command that the client's bytes complete. It returns those that cannot arrive.
func (q *traffic) write(b []byte, send func(command []byte) *engine.Request) (lost []*engine.Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.partial) > 0 {
		b = append(q.partial, b...)
	}
	for len(b) > 0 && !q.garbled {
		n, valid := resp.CommandLength(b)
		if q.garbled = !valid; n == 0 {
			break
		}
		q.sent, b = append(q.sent, send(b[:n])), b[n:]
		if q.disconnected {
			lost = append(lost, q.sent[len(q.sent)-1])
		}
	}
	if q.partial = nil; !q.garbled && len(b) > 0 {
		q.partial = bytes.Clone(b)
	}
	return lost
}

// arrive returns the request of the command that the server has read, or nil if it is not known.
func (q *traffic) arrive() (next *engine.Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.sent) > 0 {
		next, q.sent = q.sent[0], q.sent[1:]
	}
	if q.current != nil {
		q.skipped = append(q.skipped, q.current)
	}
	q.current = next
	return next
}

// atServer returns the request that waits for its reply at the server, or nil.
func (q *traffic) atServer() *engine.Request {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.current
}

// inFlight returns the requests that have not reached the server, and those whose reply is not read yet.
func (q *traffic) inFlight() (sent, unread []*engine.Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.abandoned {
		return slices.Clone(q.sent), nil
	}
	for _, r := range q.replies {
		unread = append(unread, r.to)
	}
	return slices.Clone(q.sent), unread
}

// abandon notes that the client has closed its end.
func (q *traffic) abandon() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.abandoned = true
}

// isOver reports whether both ends are closed.
func (q *traffic) isOver() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.abandoned && q.disconnected
}

// disconnect notes that the server reads no more. It returns the requests that it may not have seen; some may be nil.
func (q *traffic) disconnect() []*engine.Request {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.disconnected = true
	return append([]*engine.Request{q.current}, q.sent...)
}

// giveUp returns the requests whose replies the client was waiting for.
func (q *traffic) giveUp() (awaited []*engine.Request) {
	q.mu.Lock()
	defer q.mu.Unlock()
	awaited, q.skipped = slices.Concat(q.skipped, q.sent), nil
	if q.current != nil {
		awaited = append(awaited, q.current)
	}
	for _, r := range q.replies {
		awaited = append(awaited, r.to)
	}
	return awaited
}

// reply notes that the reply to a request ends at a place in the server's stream.
func (q *traffic) reply(to *engine.Request, end int64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.current, q.replies = nil, append(q.replies, reply{to, end})
}

// read calls answer for each request whose reply the client has completed by reading n more bytes.
func (q *traffic) read(n int, answer func(*engine.Request)) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.received += int64(n)
	for len(q.replies) > 0 && q.replies[0].end <= q.received {
		answer(q.replies[0].to)
		q.replies = q.replies[1:]
	}
}

// isAnswered reports whether the client has read the replies to all its commands.
func (q *traffic) isAnswered() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.sent) == 0 && q.current == nil && len(q.replies) == 0
}
