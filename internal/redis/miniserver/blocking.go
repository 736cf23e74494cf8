package miniserver

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// waiter is a blocked client. Miniredis would wake all waiters and let them race; Redis
// serves the one that has waited longest, before any other command.
type waiter struct {
	*Client
	call    call          // tried again when one of its keys is written
	timeout time.Duration // 0: none
	reply   reply         // the timeout's reply, until the waiter is served
	served  chan struct{}
}

// try applies a blocking command without waiting, as miniredis does in a transaction.
func (s *Server) try(c *Client, q call) reply {
	if q.Name == "blmpop" { // miniredis has only LMPOP
		if seconds, err := strconv.ParseFloat(q.args[0], 64); err != nil || seconds < 0 {
			return failure("ERR timeout is not a float or out of range")
		}
		q = call{s.dialect.Lookup("lmpop", nil), q.args[1:]}
	}
	s.pinStreams(c, q)
	s.store.do(c, "MULTI")
	r := s.pass(c, q)
	if applied, is := strings.CutPrefix(string(s.store.do(c, "EXEC")), "*1\r\n"); is {
		r = reply(applied)
	}
	switch {
	case !r.isNull():
		return r
	case q.Name == "blmove" || q.Name == "brpoplpush":
		return c.null(nullBulk)
	}
	return c.null(nullArray)
}

// block queues a client whose command found nothing. It returns either the answer or a waiter.
func (s *Server) block(c *Client, q call, r reply) (reply, *waiter) {
	then := r
	var timeout time.Duration
	var waits bool
	switch {
	case q.Name == "wait" && !r.failed():
		if timeout, then, waits = s.acknowledgement(c, q, r); !waits {
			r = then
		}
		q = call{Command: q.Command} // no write serves it
	case q.Has(dialect.Blocking) && r.isNull():
		timeout, waits = timeoutOf(q)
		then = c.null(nullArray)
	}
	if !waits || c.closed.Load() {
		return r, nil
	}
	w := &waiter{Client: c, call: q, timeout: timeout, reply: then, served: make(chan struct{})}
	s.waiters = append(s.waiters, w)
	return "", w
}

// timeoutOf reads the timeout of a command whose arguments are valid.
func timeoutOf(q call) (timeout time.Duration, waits bool) {
	at, unit := len(q.args)-1, time.Second
	switch q.Name {
	case "bzmpop", "blmpop":
		at = 0
	case "xread", "xreadgroup":
		at, unit = optionAt(q, "BLOCK")+1, time.Millisecond
		if at == 0 || at > optionAt(q, "STREAMS") {
			return 0, false
		}
	}
	n, _ := strconv.ParseFloat(q.args[at], 64)
	return time.Duration(min(n*float64(unit), float64(longest))), true
}

func optionAt(q call, option string) int {
	return slices.IndexFunc(q.args, func(a string) bool { return strings.EqualFold(a, option) })
}

// pinStreams replaces each $ of an XREAD by the stream's last ID, so that a later try
// finds the entries added since.
func (s *Server) pinStreams(c *Client, q call) {
	if q.Name != "xread" || optionAt(q, "STREAMS") < 0 {
		return
	}
	streams := q.args[optionAt(q, "STREAMS")+1:]
	ids := streams[len(streams)/2:]
	for i, id := range ids {
		if id != "$" {
			continue
		}
		ids[i] = "0-0"
		if entries, _ := s.Mini.DB(c.db).Stream(streams[i]); len(entries) > 0 {
			ids[i] = entries[len(entries)-1].ID
		}
	}
}

// wake serves the waiters of the keys that were written, and drops those that have hung up.
func (s *Server) wake() {
	s.release(func(w *waiter) bool { return w.closed.Load() })
	for i := 0; i < len(s.written); i++ {
		s.release(func(w *waiter) bool {
			if !slices.Contains(w.call.args, s.written[i]) {
				return false
			}
			r := s.try(w.Client, w.call)
			if r.isNull() || strings.HasPrefix(string(r), "-WRONGTYPE") {
				return false
			}
			w.reply = r
			s.written = append(s.written, w.call.args...) // BLMOVE fills another list
			return true
		})
	}
	s.written = nil
}

// release ends the wait of each waiter that is done, the oldest first.
func (s *Server) release(done func(*waiter) bool) {
	left := s.waiters[:0]
	for _, w := range s.waiters {
		if done(w) {
			close(w.served)
		} else {
			left = append(left, w)
		}
	}
	s.waiters = left
}

// unblock disconnects all waiters, as Redis does when it becomes a replica.
func (s *Server) unblock() {
	s.release(func(w *waiter) bool {
		w.reply = failure("UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)")
		w.closed.Store(true)
		return true
	})
}

// await waits for a waiter's reply. The mutex is not held.
func (s *Server) await(w *waiter) reply {
	if w.probe == nil { // a client that hangs up must not be served
		w.probe = make(chan struct{})
		go func() {
			defer close(w.probe)
			if !w.in.Await() {
				w.closed.Store(true)
			}
		}()
	}
	var timeout <-chan time.Time
	if w.timeout > 0 {
		timeout = time.After(w.Stretch(w.timeout))
	}
	select {
	case <-w.served:
		time.Sleep(w.Stretch(0)) // or its reply would race with the writer's
	case <-timeout:
	}
	s = w.server.Load() // a failover may have moved the waiter
	s.mu.Lock()
	defer s.mu.Unlock()
	s.release(func(o *waiter) bool { return o == w })
	return w.reply
}
