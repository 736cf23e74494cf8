package engine

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// This file recognizes the requests that ask for the lock. A history has no arguments, so there they look like
// renewals or clean-ups. The recorder's mutex guards all of it.

// winningTry is the latest request by which an acquire has created the key.
type winningTry struct {
	request *Request // nil until there is one
	args    []string
}

// noteGrant notes that a request has created the key. q may be nil.
func (l *links) noteGrant(q *Request) {
	if q != nil && q.args != nil && q.attempt != nil && q.attempt.entered == nil {
		l.won = winningTry{q, slices.Clone(q.args)}
	}
}

// kindOfTry returns the [history.Event].Try of a request that has arrived.
func (l *links) kindOfTry(q *Request, command string) string {
	won := l.won.request
	if won == nil || q.attempt == nil || q.attempt.entered != nil {
		return ""
	}
	isLate := q.origin.Call == history.InCleanUp
	hasKey := q.origin.Call == history.InAcquire && q.call == won.call && q.server == won.server && q.attempt.granted && won.answered
	switch {
	case !isLate && !hasKey, !l.won.resembles(q, command):
		return ""
	case isLate:
		return history.LateTry
	case q.origin.Site.Text() != won.origin.Site.Text(): // or else a loop has missed its grant
		return history.NestedTry
	}
	return ""
}

// resembles reports whether a request has the try's command and first key. Its other arguments may differ where
// they can hold a token or a time, but not in a word that tells a script what to do.
func (w winningTry) resembles(q *Request, command string) bool {
	key := 0
	if strings.HasPrefix(command, "eval") || command == "fcall" {
		key = 2 // after the script and the number of keys
	}
	if q.form != w.request.form || key >= len(w.args) || q.args[key] != w.args[key] {
		return false
	}
	const longestWord = 12
	return slices.EqualFunc(w.args[key:], q.args[key:], func(a, b string) bool {
		return a == b || a == w.request.token || len(a) > longestWord || strings.ContainsAny(a, "0123456789")
	})
}

// WasRefused reports whether Redis has answered a thread's present acquire without a grant, and no fault can have
// held up a later send.
func (r *Recorder) WasRefused(thread string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.attempts[thread]
	if t == nil || t.granted || t.lastReply == nil || t.lastReply.Reply == history.Error {
		return false
	}
	return t.lastReply.Sent == t.asked.Sent || t.asked.Faults == ""
}
