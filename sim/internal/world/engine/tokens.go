package engine

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/history"
)

// maxTokens bounds the tokens that a recorder remembers.
const maxTokens = 1 << 14

// tokens numbers the tokens of a run. A token is an argument that Redis has stored in the lock's key. Other
// commands of the same form have their token in the same place, even if Redis refuses them.
type tokens struct {
	numbers map[string]int
	places  map[commandForm]int // the index of the token among the arguments
	count   int
}

// commandForm is what two tries of one command have in common.
type commandForm struct {
	name string // of the command, or the text of its script
	args int
}

// find gives a request and its event the token among its arguments, if one is known.
func (t *tokens) find(q *Request, e *history.Event) {
	place, known := t.places[q.form]
	if !known {
		place = slices.IndexFunc(q.args, func(arg string) bool { return t.numbers[arg] > 0 })
	}
	if place >= 0 {
		e.Token = t.learn(q, place)
	}
}

// learn notes the place of the token among a request's arguments, and returns the token's number.
func (t *tokens) learn(q *Request, place int) int {
	if t.numbers == nil || len(t.numbers)+len(t.places) >= maxTokens {
		t.numbers, t.places = map[string]int{}, map[commandForm]int{}
	}
	t.places[q.form], q.token = place, q.args[place]
	if t.numbers[q.token] == 0 {
		t.count++
		t.numbers[q.token] = t.count
	}
	return t.numbers[q.token]
}

// otherForm finds an argument that differs from a token only at its ends, as by an encoding. It returns both with
// their common part masked, because that is random. They are empty if there is none, or if the token is sent too.
func otherForm(token string, args []string) (sent, stored string) {
	const shortest, mask, longest = 8, "<token>", 60
	if len(token) < shortest || slices.Contains(args, token) {
		return "", ""
	}
	for _, arg := range slices.Backward(args) {
		switch {
		case strings.Contains(arg, token):
			return limits.Cut(strings.Replace(arg, token, mask, 1), longest), mask
		case len(arg) >= max(shortest, len(token)/2) && strings.Contains(token, arg):
			return mask, limits.Cut(strings.Replace(token, arg, mask, 1), longest)
		}
	}
	return "", ""
}

// Stored gives a request without a token the one that it has stored. place finds that token among the
// request's arguments, or returns -1.
func (r *Recorder) Stored(q *Request, place func(args []string) int) {
	if q == nil || q.event == nil || q.token != "" { // only the server's goroutine writes these
		return
	}
	if i := place(q.args); i >= 0 {
		r.mu.Lock()
		defer r.mu.Unlock()
		if !r.closed {
			q.event.Token = r.tokens.learn(q, i)
		}
	}
}
